package store

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// staleOwner is the environment variable that makes the test binary act as an owner that is about to be paused. Its
// value is the URL of the store. The owner has cliente 5 under token 1.10, by a clock that never expires. On command,
// it makes all kinds of writes.
const staleOwner = "SESSION_MANAGER_TEST_STALE_OWNER"

// runStaleOwner is the main function of that process. It prints "ready", waits for a line of input, and then prints
// whether each write was fenced.
func runStaleOwner(url string) int {
	ctx := context.Background()
	s, err := Open(ctx, Config{URL: url, Process: ownership.Process{Node: "n1", Incarnation: "of-n1"}, Log: quiet})
	if err != nil {
		fmt.Println(err)
		return 1
	}
	defer s.Close()
	pruneAlways(s)
	// Each write gets its own ownership, because the first fenced write ends it.
	newOwnership := func() (*Account, *wastore.Device, error) {
		a, _ := ownWithoutRaise(s, 5, 10)
		device, err := a.Container.Device(ctx)
		return a, device, err
	}
	first, device, err := newOwnership()
	if err != nil {
		fmt.Println(err)
		return 1
	}
	fmt.Println("ready")
	if _, err := bufio.NewReader(os.Stdin).ReadString('\n'); err != nil {
		return 1
	}
	for name := range writes(first, device) {
		each, device, err := newOwnership()
		if err != nil {
			fmt.Println(err)
			return 1
		}
		err = writes(each, device)[name](ctx)
		if name == "ClearBufferedEventPlaintext" { // it is written later, so the test compares the rows
			each.Guard.Quiesce()
			continue
		}
		if !errors.Is(err, ownership.ErrFenced) {
			fmt.Println(name, "was not fenced:", err)
		}
	}
	fmt.Println("done")
	return 0
}

// TestAPausedProcessChangesNothing checks invariant B across processes. An owner is paused (SIGSTOP), and another takes
// over. Then the first continues (SIGCONT) and writes, convinced that its lease is valid. No stored row changes. On
// SQLite it is paused outside of a transaction, because inside one it would block all other processes.
func TestAPausedProcessChangesNothing(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s := open(t, url, "n1")
		a, own, _ := paired(t, s, 5, 10, "5491100000001")
		seed(t, a, own)

		cmd := exec.CommandContext(deadline(t), os.Args[0], "-test.run=^$")
		cmd.Env = append(os.Environ(), staleOwner+"="+url)
		stdin, err := cmd.StdinPipe()
		if err != nil {
			t.Fatal(err)
		}
		stdout, err := cmd.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		lines := bufio.NewReader(stdout)
		if line, err := lines.ReadString('\n'); line != "ready\n" {
			t.Fatalf("%q, %v", line, err)
		}
		if err := cmd.Process.Signal(syscall.SIGSTOP); err != nil {
			t.Fatal(err)
		}

		successor := open(t, url, "n2")
		b, device, _ := paired(t, successor, 5, 20, "")
		if err := device.Sessions.PutSession(deadline(t), "them:1", []byte("the successor's")); err != nil {
			t.Fatal(err)
		}
		if _, err := reserve(deadline(t), b, stores(device), account.Send{Key: "after", MessageID: "A"}); err != nil {
			t.Fatal(err)
		}
		before := dumpTables(t, successor)

		if err := cmd.Process.Signal(syscall.SIGCONT); err != nil {
			t.Fatal(err)
		}
		if _, err := io.WriteString(stdin, "go\n"); err != nil {
			t.Fatal(err)
		}
		rest, err := io.ReadAll(lines)
		if err := errors.Join(err, cmd.Wait()); err != nil {
			t.Fatal(err)
		}
		if said := strings.TrimSpace(string(rest)); said != "done" {
			t.Errorf("the stale owner: %s", said)
		}
		if after := dumpTables(t, successor); after != before {
			t.Errorf("rows changed:\n%s\nwere:\n%s", after, before)
		}
	})
}
