package main

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// A local cluster needs the other programs next to this one, and at least one node.
func TestClusterCommandRejectsBadSetup(t *testing.T) {
	for want, row := range map[string]struct {
		args []string
		code int
	}{
		"make build": {[]string{"cluster", "--emulator"}, 1}, // the test binary has no programs next to it
		"--nodes":    {[]string{"cluster", "--emulator", "--nodes", "0"}, 2},
		"--store":    {[]string{"cluster", "--emulator", "--store", "mysql"}, 2},
	} {
		var out, errOut bytes.Buffer
		if code := run(row.args, &out, &errOut); code != row.code || strings.Count(errOut.String(), "\n") != 1 ||
			!strings.Contains(errOut.String(), want) {
			t.Errorf("%v: exit %d, %q; want %d and one line with %s", row.args, code, errOut.String(), row.code, want)
		}
	}
}

// TestClusterCommand runs the real programs. The cluster starts, prints its addresses and example commands, serves
// requests, and cleans up after SIGINT.
func TestClusterCommand(t *testing.T) {
	testbin.Require(t, "curl", "curl")
	t.Parallel()
	dir := t.TempDir()
	if err := testbin.Build(dir, "bench"); err != nil {
		t.Fatal(err)
	}
	// On timeout the program is killed, which also ends its cluster.
	ctx, cancel := context.WithTimeout(context.Background(), 5*testwait.Timeout)
	defer cancel()
	command := exec.CommandContext(ctx, filepath.Join(dir, "session-manager"), "cluster", "--nodes", "2", "--emulator")
	var errOut bytes.Buffer
	command.Stderr = &errOut
	stdout, err := command.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(stdout)
	waitForLine := func(expression string) []string {
		t.Helper()
		for lines.Scan() {
			if match := regexp.MustCompile(expression).FindStringSubmatch(lines.Text()); match != nil {
				return match
			}
		}
		t.Fatalf("no line matches %q; stderr: %s", expression, errOut.String())
		return nil
	}
	url := waitForLine(`node1 +(http://\S+)`)[1]
	waitForLine(`node2 +http://\S+`)
	emulator := waitForLine(`emulator +(http://\S+)`)[1]
	logs := waitForLine(`logs +(\S+)`)[1]
	for _, address := range []string{url + "/readyz", emulator + "/stats"} {
		resp, err := http.Get(address)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			t.Errorf("%s: %s", address, resp.Status)
		}
	}
	// Every example command must work verbatim, in the printed order.
	waitForLine("^Check an account")
	delivered := make(chan struct{})
	signalDelivery := sync.OnceFunc(func() { close(delivered) })
	webhook := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { signalDelivery() }))
	defer webhook.Close()
	responses := ""
	for lines.Scan() {
		if !strings.HasPrefix(lines.Text(), "    ") {
			continue // a heading
		}
		line := strings.ReplaceAll(lines.Text(), "http://127.0.0.1:8080", webhook.URL)
		if strings.Contains(line, "/chats/") {
			select { // the message is in the chat once the webhook has received it
			case <-delivered:
			case <-ctx.Done():
				t.Fatalf("the webhook was not called; %s", responses)
			}
		}
		resp, err := exec.CommandContext(ctx, "sh", "-c", line).Output()
		if err != nil || bytes.Contains(resp, []byte(`"error"`)) {
			t.Errorf("%s: %v, %s", line, err, resp)
		}
		responses += string(resp)
		if strings.HasSuffix(lines.Text(), "/calls") {
			break
		}
	}
	for _, want := range []string{
		`"message_id":`, `"secret":"whsec_`, `"from_me":false`, `"device":"`, "2 nodes", "POST /phones/{n}/messages",
	} {
		if !strings.Contains(responses, want) {
			t.Errorf("the responses lack %s:\n%s", want, responses)
		}
	}
	var table, problems bytes.Buffer
	if code := run([]string{"status", "--url", url}, &table, &problems); code != 0 || !strings.Contains(table.String(), "2 nodes") {
		t.Errorf("status: %d, %s%s", code, table.String(), problems.String())
	}
	if err := command.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	_, _ = io.Copy(io.Discard, stdout)
	if err := command.Wait(); err != nil {
		t.Errorf("after SIGINT: %v, %s", err, errOut.String())
	}
	if _, err := os.Stat(logs); !os.IsNotExist(err) {
		t.Errorf("%s was not removed: %v", logs, err)
	}
	if _, err := http.Get(url + "/livez"); err == nil {
		t.Error("node1 is still serving")
	}
}
