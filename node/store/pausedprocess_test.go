package store_test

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
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// staleOwnerEnv is the environment variable that makes the test binary act as an owner that is about to be paused. Its
// value is the URL of the store. That owner holds account 5 with token 1.10 and a lease that outlasts the test.
const staleOwnerEnv = "SESSION_MANAGER_TEST_STALE_OWNER"

// runStaleOwner is the main function of that process. It prints "ready", waits for a line of input, attempts every
// write, and prints those that weren't fenced.
func runStaleOwner(url string) int {
	ctx := context.Background()
	s, err := store.Open(ctx, store.Config{URL: url, Process: storetest.Process(url, "n1"), Log: storetest.DiscardLogger})
	if err != nil {
		fmt.Println(err)
		return 1
	}
	defer s.Close()
	pruneAlways(s)
	// Each write gets its own hold, because the first fenced write ends a hold.
	newAccount := func() (*store.Account, *wastore.Device, error) {
		a, _ := storetest.AcquireWithoutRaise(s, 5, 10)
		device, err := a.Container.Device(ctx)
		return a, device, err
	}
	first, device, err := newAccount()
	if err != nil {
		fmt.Println(err)
		return 1
	}
	fmt.Println("ready")
	if _, err := bufio.NewReader(os.Stdin).ReadString('\n'); err != nil {
		return 1
	}
	for name := range accountWrites(first, device) {
		a, device, err := newAccount()
		if err != nil {
			fmt.Println(err)
			return 1
		}
		err = accountWrites(a, device)[name](ctx)
		if name == "ClearBufferedEventPlaintext" { // it is written later, so the test compares the rows
			a.Guard.Quiesce()
			continue
		}
		if !errors.Is(err, ownership.ErrFenced) {
			fmt.Println(name, "was not fenced:", err)
		}
	}
	fmt.Println("done")
	return 0
}

// TestPausedProcessChangesNothing checks invariant B across processes. An owner is paused (SIGSTOP), and another takes
// over. Then the first continues (SIGCONT) and writes, convinced that its lease is valid. No stored row changes. On
// SQLite it is paused outside of a transaction, because inside one it would block all other processes.
func TestPausedProcessChangesNothing(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		a, oldDevice, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		seed(t, a, oldDevice)

		cmd := exec.CommandContext(storetest.Context(t), os.Args[0], "-test.run=^$")
		cmd.Env = append(os.Environ(), staleOwnerEnv+"="+url)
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

		successor := storetest.Open(t, url, "n2")
		b, device, _ := storetest.PairedAccount(t, successor, 5, 20, "")
		if err := device.Sessions.PutSession(storetest.Context(t), "them:1", []byte("the successor's")); err != nil {
			t.Fatal(err)
		}
		if _, err := storetest.Reserve(storetest.Context(t), b, storetest.Stores(device),
			account.Send{Key: "after", MessageID: "A"}); err != nil {
			t.Fatal(err)
		}
		before := storetest.DumpTables(t, successor)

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
		if output := strings.TrimSpace(string(rest)); output != "done" {
			t.Errorf("the stale owner printed: %s", output)
		}
		if after := storetest.DumpTables(t, successor); after != before {
			t.Errorf("rows changed:\n%s\nwere:\n%s", after, before)
		}
	})
}
