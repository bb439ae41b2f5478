// Package offline runs a program in a network namespace that has only a loopback interface, so that neither the program nor its children
// can reach another machine.
package offline

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"session-manager/bench/testkit/testbin"
)

// marker is set in the environment of a process that Command has started.
const marker = "BENCH_OFFLINE"

// Command returns a command that runs the current program again, with the given arguments, in a new network namespace. The child must
// call Enter. Unless the caller is root, the command needs a kernel that allows user namespaces.
func Command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "/proc/self/exe", args...)
	cmd.Env = append(os.Environ(), marker+"=1")
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) } // lets the child stop its own children
	isolate(cmd)
	return cmd
}

// Inside reports whether Command started this process.
func Inside() bool { return os.Getenv(marker) != "" }

// Enter brings up the loopback interface. It fails if any other interface is up.
func Enter() error {
	interfaces, err := net.Interfaces()
	if err != nil {
		return err
	}
	for _, i := range interfaces {
		if i.Flags&net.FlagUp != 0 && i.Flags&net.FlagLoopback == 0 {
			return fmt.Errorf("this process can reach the network through %s", i.Name)
		}
	}
	return raiseLoopback()
}

// Require puts a test into the full tier, and fails it if this user can't create a network namespace.
func Require(t testing.TB) {
	t.Helper()
	testbin.Full(t)

	probe := exec.Command("unshare", "--net", "true") // Ubuntu grants a user namespace, but not the privileges in it
	isolate(probe)
	if probe.Run() != nil {
		t.Fatal("needs root, or a kernel that allows user namespaces")
	}
}
