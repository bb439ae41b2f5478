package cluster_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/process"
	"session-manager/node/lib/testwait"
)

func withTimeout(t *testing.T, d time.Duration) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeoutCause(context.Background(), d, errors.New("waited "+d.String()))
	t.Cleanup(cancel)
	return ctx
}

// startFakes starts a cluster of fake nodes with the given faults (see fakeNode).
func startFakes(t *testing.T, nodes int, faults ...string) (*cluster.Cluster, error) {
	t.Helper()
	dir := t.TempDir()
	for _, what := range faults {
		if err := os.WriteFile(filepath.Join(dir, what), nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	c, err := cluster.Start(withTimeout(t, testwait.Timeout), cluster.Options{
		Nodes: nodes, Embedded: true, BinDir: fakeDir(t), Dir: dir,
	})
	if c != nil {
		t.Cleanup(func() {
			if err := c.Close(); err != nil {
				t.Error(err)
			}
		})
	}
	return c, err
}

func startFakeNode(t *testing.T, faults ...string) *cluster.Node {
	t.Helper()
	c, err := startFakes(t, 1, faults...)
	if err != nil {
		t.Fatal(err)
	}
	return c.Nodes()[0]
}

func TestTerminateReturnsTheExitCode(t *testing.T) {
	n := startFakeNode(t)
	if !n.Running() || n.URL() == "http://" || n.PeerURL() == "http://" || n.GossipAddr() == "" {
		t.Fatalf("running %v, url %s, peer %s, gossip %s", n.Running(), n.URL(), n.PeerURL(), n.GossipAddr())
	}
	code, err := n.Terminate(withTimeout(t, testwait.Timeout))
	if code != 0 || err != nil || n.Running() {
		t.Fatalf("code %d, %v, running %v", code, err, n.Running())
	}
	if err := n.Signal(syscall.SIGTERM); !errors.Is(err, cluster.ErrNotRunning) {
		t.Fatalf("Signal after exit: got %v, want ErrNotRunning", err)
	}
}

func TestTerminateTimeoutNamesProcess(t *testing.T) {
	n := startFakeNode(t, "deaf")
	_, err := n.Terminate(withTimeout(t, 300*time.Millisecond))
	if err == nil || !strings.Contains(err.Error(), "node1 did not exit") || !strings.Contains(err.Error(), "not ready yet") {
		t.Fatalf("want an error with the node's name and its log, got %v", err)
	}
	if !n.Running() {
		t.Fatal("the node exited, want it to keep running")
	}
}

func TestKillGivesExitCode137(t *testing.T) {
	n := startFakeNode(t, "deaf")
	n.Kill()
	if code, err := n.Wait(withTimeout(t, testwait.Timeout)); code != 128+int(syscall.SIGKILL) || err != nil {
		t.Fatalf("code %d, %v", code, err)
	}
}

func TestRestartKeepsAddresses(t *testing.T) {
	n := startFakeNode(t)
	url, pid := n.URL(), n.PID()
	for range 3 {
		if err := n.Restart(withTimeout(t, testwait.Timeout)); err != nil {
			t.Fatal(err)
		}
	}
	if n.URL() != url || n.PID() == pid {
		t.Fatalf("url %s, was %s; pid %d, was %d", n.URL(), url, n.PID(), pid)
	}
	if err := n.Start(withTimeout(t, testwait.Timeout)); err == nil {
		t.Fatal("Start of a running node succeeded")
	}
}

func TestPauseAndResume(t *testing.T) {
	n := startFakeNode(t)
	if err := n.Pause(); err != nil {
		t.Fatal(err)
	}
	testwait.Eventually(t, "stopped", func() bool { return state(t, n.PID()) == "T" })
	if err := n.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if _, err := n.Wait(withTimeout(t, 100*time.Millisecond)); err == nil {
		t.Fatal("a paused process exited on SIGTERM")
	}
	if err := n.Resume(); err != nil {
		t.Fatal(err)
	}
	if code, err := n.Wait(withTimeout(t, testwait.Timeout)); code != 0 || err != nil {
		t.Fatalf("code %d, %v", code, err)
	}
}

// state returns the state letter from /proc. T means stopped.
func state(t *testing.T, pid int) string {
	t.Helper()
	p, err := procfs.NewProc(pid)
	if err != nil {
		t.Fatal(err)
	}
	s, err := p.Stat()
	if err != nil {
		t.Fatal(err)
	}
	return s.State
}

func TestStartReportsEarlyExitWithLog(t *testing.T) {
	_, err := startFakes(t, 1, "end")
	if err == nil || !strings.Contains(err.Error(), "code 7") || !strings.Contains(err.Error(), "told to end") {
		t.Fatalf("want code and log, got %v", err)
	}
}

func TestStartStopsWaitingWhenContextEnds(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "mute"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	ctx, end := context.WithCancelCause(withTimeout(t, testwait.Timeout))
	go func() {
		defer end(errors.New("waited long enough"))
		for ctx.Err() == nil {
			if raw, _ := os.ReadFile(filepath.Join(dir, "node1.log")); strings.Contains(string(raw), "not ready yet") {
				return
			}
			time.Sleep(time.Millisecond)
		}
	}()
	_, err := cluster.Start(ctx, cluster.Options{Nodes: 1, Embedded: true, BinDir: fakeDir(t), Dir: dir})
	if err == nil || !strings.Contains(err.Error(), "node1: waiting until ready: waited long enough") {
		t.Fatalf("got %v", err)
	}
}

func TestStartNamesMissingPrograms(t *testing.T) {
	_, err := cluster.Start(withTimeout(t, testwait.Timeout), cluster.Options{Nodes: 1, BinDir: t.TempDir()})
	if !errors.Is(err, cluster.ErrNotBuilt) {
		t.Fatalf("got %v", err)
	}
}

// A node's children are in its process group, so Close kills them too.
func TestCloseLeavesNothing(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "parent"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	c, err := cluster.Start(withTimeout(t, testwait.Timeout), cluster.Options{Nodes: 1, Embedded: true, BinDir: fakeDir(t), Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	raw, err := os.ReadFile(c.Nodes()[0].LogPath())
	if err != nil {
		t.Fatal(err)
	}
	child := 0
	for line := range strings.Lines(string(raw)) {
		if text, ok := strings.CutPrefix(strings.TrimSpace(line), "child "); ok {
			if child, err = strconv.Atoi(text); err != nil {
				t.Fatal(err)
			}
		}
	}
	if child == 0 || len(c.PIDs()) != 1 {
		t.Fatalf("child %d, PIDs %v, log %q", child, c.PIDs(), raw)
	}
	pid := c.PIDs()[0]
	if err := c.Close(); err != nil {
		t.Error(err)
	}
	testwait.Eventually(t, "the node and its child to exit", func() bool { return process.Gone(child) && process.Gone(pid) })
	if len(c.PIDs()) != 0 {
		t.Errorf("PIDs after Close: %v", c.PIDs())
	}
	if _, err := c.AddNode(withTimeout(t, testwait.Timeout)); err == nil {
		t.Error("a node was added to a closed cluster")
	}
}
