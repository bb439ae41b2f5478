package whatsmeowdb

import (
	"bufio"
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"go.uber.org/goleak"

	"session-manager/bench/testkit/postgres"
)

// holding is the variable that makes this program hold a SQLite file open, as a gateway does, until its input ends.
const holding = "WHATSMEOWDB_HOLD"

var servers = postgres.Tests{}

func TestMain(m *testing.M) {
	if url := os.Getenv(holding); url != "" {
		hold(url)
		return
	}
	code := servers.Run(m)
	if code == 0 {
		if err := goleak.Find(
			goleak.IgnoreAnyFunction("go.mau.fi/whatsmeow/socket.(*FrameSocket).frameComplete"), // whatsmeow's own, after a disconnect
			goleak.IgnoreAnyFunction("go.mau.fi/whatsmeow.(*Client).doHandshake")); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 1
		}
	}
	os.Exit(code)
}

func hold(url string) {
	db, err := sql.Open("sqlite", url)
	if err == nil {
		_, err = db.Exec("UPDATE whatsmeow_version SET version = version")
	}
	fmt.Println("open", err)
	_, _ = bufio.NewReader(os.Stdin).ReadString('\n')
}

// holdOpen has another process use a file. The function that it returns kills it.
func holdOpen(t *testing.T, file, settings string) (process int, kill func()) {
	t.Helper()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	c := exec.Command(program)
	c.Env = append(os.Environ(), holding+"=file:"+file+settings)
	in, err := c.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := c.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	kill = func() {
		_ = c.Process.Kill()
		_ = c.Wait()
		_ = in.Close()
	}
	t.Cleanup(kill)
	if line, err := bufio.NewReader(out).ReadString('\n'); err != nil || line != "open <nil>\n" {
		t.Fatalf("%s: %q, %v", filepath.Base(file), line, err)
	}
	return c.Process.Pid, kill
}
