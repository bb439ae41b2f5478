package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"session-manager/bench/testkit/ports"
	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/cluster/etcd/etcdtest"
	"session-manager/node/lib/platform"
	"session-manager/node/lib/syncbuffer"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store/storetest"
)

// top is the top of the repository.
const top = "../.."

// startNode runs a node with the given flags until the test ends, and returns its addresses once it is ready.
func startNode(t *testing.T, args ...string) app.Addresses {
	t.Helper()
	return startNodeWith(t, func(*app.Options) {}, args...)
}

// startNodeWith is like startNode, but lets change set options that have no flag.
func startNodeWith(t *testing.T, change func(*app.Options), args ...string) app.Addresses {
	t.Helper()
	o := parseOptions(t, nodeArgs(t, args...)...)
	change(&o)
	ready, done := make(chan app.Addresses, 1), make(chan error, 1)
	o.Ready = func(a app.Addresses) { ready <- a }
	ctx, cancel := context.WithCancel(context.Background())
	go func() { done <- app.Run(ctx, o) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	select {
	case a := <-ready:
		return a
	case err := <-done:
		done <- err
		t.Fatal(err)
	case <-time.After(testwait.Timeout):
		t.Fatal("the node did not become ready")
	}
	return app.Addresses{}
}

// nodeArgs returns the flags of a test node that can't reach WhatsApp, followed by args.
func nodeArgs(t *testing.T, args ...string) []string {
	data := filepath.Dir(strings.TrimPrefix(storetest.NewSQLite(t), "sqlite:")) // migrations take longer than the rest of a start
	basic := []string{"--listen", "127.0.0.1:0", "--data", data, "--node-name", "n1"}
	patient := []string{"--drain-timeout", testwait.Timeout.String(), "--lease-ttl", maxLeaseTTL.String()}
	return slices.Concat(basic, patient, noWhatsApp(t), args)
}

// patientTiming is for a test's own etcd client. A busy machine doesn't exceed its request timeout.
func patientTiming() ownership.Timing {
	timing := ownership.DefaultTiming()
	timing.RenewTimeout = testwait.Timeout
	timing.Renew = 2 * testwait.Timeout
	timing.HeartbeatLead = 2 * testwait.Timeout
	timing.TTL = 5 * testwait.Timeout
	return timing
}

// noWhatsApp returns flags that point a node at a port that the test has reserved, and that refuses connections.
func noWhatsApp(t *testing.T) []string {
	t.Helper()
	port, err := ports.Reserve(ports.Loopback)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(port.Close)
	return []string{"--whatsapp-endpoint", "ws://" + port.Address() + "/ws/chat", "--whatsapp-root-key", strings.Repeat("a", 64)}
}

// startNodeProcess is like startNode, but runs the node in a child process. Parallel tests must use it, because a node sets
// whatsmeow's global variables. When the test ends, the node must exit successfully on SIGTERM.
func startNodeProcess(t *testing.T, args ...string) (*os.Process, app.Addresses) {
	t.Helper()
	var stdout, stderr syncbuffer.Buffer
	command := programCommand(t, "node", append([]string{"serve"}, nodeArgs(t, args...)...)...)
	command.Stdout, command.Stderr = &stdout, &stderr
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	exited := make(chan error, 1)
	go func() { exited <- command.Wait() }()
	t.Cleanup(func() {
		_ = command.Process.Signal(syscall.SIGTERM)
		if err := <-exited; err != nil || t.Failed() {
			t.Errorf("the node exited with error %v and this log:\n%s", err, stderr.String())
		}
	})
	testwait.Eventually(t, "the node to become ready", func() bool { return len(exited) > 0 || strings.Contains(stdout.String(), "\n") })
	var a app.Addresses
	if _, err := fmt.Sscanf(stdout.String(), "ready listen=%s peer=%s gossip=%s node=%s", &a.Public, &a.Peer, &a.Gossip, &a.Node); err != nil {
		t.Fatalf("got output %q, want the ready line: %v", stdout.String(), err)
	}
	return command.Process, a
}

// freeAddress reserves an unused loopback address for the test.
func freeAddress(t *testing.T) string {
	t.Helper()
	port, err := ports.Reserve("127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(port.Close)
	return port.Address()
}

// programCommand returns a command that runs the test binary as the program.
func programCommand(t *testing.T, mode string, args ...string) *exec.Cmd {
	t.Helper()
	command := exec.Command(os.Args[0], args...)
	command.Env = append(os.Environ(), runAsProgramEnv+"="+mode)
	command.SysProcAttr = platform.EndWithParent(syscall.SIGKILL)
	return command
}

// getBody returns the response body if the status is 200, and "" otherwise.
func getBody(t *testing.T, url string) string {
	t.Helper()
	client := &http.Client{Timeout: testwait.Timeout, Transport: &http.Transport{DisableKeepAlives: true}}
	resp, err := client.Get(url)
	if err != nil {
		return ""
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		return ""
	}
	return string(body)
}

// startEtcd starts an external etcd server for the duration of the test.
func startEtcd(t *testing.T) (endpoint string) {
	t.Helper()
	e, err := etcdtest.Start(context.Background(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(e.Close)
	return e.Endpoint()
}
