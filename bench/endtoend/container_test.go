package endtoend_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// startAsProcess1 starts a cluster in which each node is process 1 of its own PID namespace, and finds no shell, as in the minimal image.
func startAsProcess1(t *testing.T, accounts int, o cluster.Options) *fixture {
	t.Helper()
	testbin.RequireRoot(t)

	enter := []string{"unshare", "--pid", "--kill-child", "--mount-proc", "env", "PATH="}
	if exec.Command(enter[0], enter[1:]...).Run() != nil {
		testbin.Unsupported(t, "PID namespaces")
	}

	o.Place = func(name string) (cluster.Place, error) {
		if strings.HasPrefix(name, "node") {
			return cluster.Place{Enter: enter}, nil
		}
		return cluster.Place{}, nil
	}
	return startCluster(t, accounts, o)
}

// wantExit waits for a node to exit, and checks its exit code.
func (f *fixture) wantExit(n *cluster.Node, want int) {
	f.t.Helper()
	if code, err := n.Wait(waitCtx(f.t)); code != want || err != nil {
		f.t.Fatalf("%s exited with %d (%v), want %d", n.Name(), code, err, want)
	}
}

func TestCrashingStanzaEndsOneContainer(t *testing.T) {
	f := startAsProcess1(t, 3, cluster.Options{Nodes: 3, Store: cluster.Postgres})
	victim := f.accounts[0]
	owner := f.owner(victim)
	others := slices.DeleteFunc(f.Nodes(), func(n *cluster.Node) bool { return n == owner })

	// The others are paused until the container has ended, so that a busy machine can't make the watcher lose its race with them.
	for _, n := range others {
		n.SignalTree(syscall.SIGSTOP, "")
	}
	f.poison(victim)
	f.wantExit(owner, 2)
	for _, n := range others {
		n.SignalTree(syscall.SIGCONT, "")
	}

	f.must(testkit.Await(waitCtx(t), "the account to be quarantined", func(ctx context.Context) (bool, string, error) {
		for _, n := range others {
			if !n.Running() {
				return false, "", fmt.Errorf("%s died too", n.Name())
			}
		}

		status, err := f.Client().Status(ctx, victim)
		return err == nil && status.State == "ERROR", fmt.Sprint(status.State, err), nil
	}))

	for _, c := range f.accounts[1:] {
		_, err := f.Client().WaitReady(waitCtx(t), c)
		f.must(err)
	}
}

func TestProcess1ActsAsInit(t *testing.T) {
	f := startAsProcess1(t, 0, cluster.Options{Nodes: 1, Embedded: true})
	n := f.Nodes()[0]
	processes := func() (node, parent int) {
		pids := n.SignalTree(0, " serve ")
		if len(pids) != 3 {
			t.Fatalf("got processes %v, want the node, process 1 and unshare", pids)
		}
		return pids[0], pids[1]
	}
	node, parent := processes()

	if group, err := syscall.Getpgid(node); group == n.PID() || err != nil {
		t.Errorf("the node shares its parent's process group (%v), so Ctrl-C would arrive twice", err)
	}

	orphan, err := exec.Command("nsenter", "--pid", "--target", strconv.Itoa(parent), "sh", "-c", "sleep 0.1 & printf $!").Output()
	f.must(err)
	testwait.Eventually(t, "the orphan to be reaped", func() bool {
		_, err := os.Stat(fmt.Sprintf("/proc/%d/root/proc/%s", parent, orphan))
		return os.IsNotExist(err)
	})

	f.must(syscall.Kill(parent, syscall.SIGHUP))
	testwait.Eventually(t, "the node to reload", func() bool { return strings.Contains(n.Tail(), "reload") })

	f.must(syscall.Kill(node, syscall.SIGKILL))
	f.wantExit(n, 128+int(syscall.SIGKILL))

	for _, stop := range []syscall.Signal{syscall.SIGTERM, syscall.SIGINT} {
		f.must(n.Start(waitCtx(t)))
		_, parent = processes()
		f.must(syscall.Kill(parent, stop))
		f.wantExit(n, 0)
	}
}
