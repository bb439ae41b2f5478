package whatsmeowdb

import (
	"bufio"
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"go.uber.org/goleak"

	"session-manager/bench/testkit/leaks"
	"session-manager/bench/testkit/postgres"
)

// holdEnv is the environment variable that makes the test binary hold a SQLite file open, like a gateway, until its
// input ends.
const holdEnv = "WHATSMEOWDB_HOLD"

var servers = postgres.Tests{}

var startPostgres sync.Once

// parallel marks a test as parallel. It starts Postgres first, while tests still run one at a time: between fork and exec, a child
// process has the SQLite files of all running tests open, and would look like a running gateway. For the same reason, tests that start
// processes must not be parallel.
func parallel(t *testing.T) {
	t.Helper()
	startPostgres.Do(func() { servers.URL(t) })
	t.Parallel()
}

func TestMain(m *testing.M) {
	if url := os.Getenv(holdEnv); url != "" {
		hold(url)
		return
	}
	code := servers.Run(m)
	if code == 0 {
		if err := goleak.Find(leaks.Whatsmeow()...); err != nil {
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

// holdOpen starts a process that keeps a file open. The returned function kills it.
func holdOpen(t *testing.T, file, settings string) (process int, kill func()) {
	t.Helper()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	c := exec.Command(program)
	c.Env = append(os.Environ(), holdEnv+"=file:"+file+settings)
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
