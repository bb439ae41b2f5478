// Package deploy_test tests the files and guides in deploy: load balancer configurations, the systemd unit, Kubernetes
// and Compose settings, alerts and scripts. Where possible, the tests run the real programs with the shipped files.
package tests_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/ports"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/platform"
)

// fakeNode is an HTTP server that can hang like a paused process.
type fakeNode struct {
	*httptest.Server
	hangs   atomic.Bool
	hung    chan string // methods of the requests that hung
	release chan struct{}
}

// newFakeNode starts a node that responds with 200. If hanging is set, it hangs from its first API request on,
// including on health checks.
func newFakeNode(t *testing.T, hanging bool) *fakeNode {
	n := &fakeNode{hung: make(chan string, 10), release: make(chan struct{})}
	n.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !isProbe(r) && hanging {
			n.hangs.Store(true)
			n.hung <- r.Method
		}
		if n.hangs.Load() {
			<-n.release
			return
		}
		fmt.Fprint(w, "answered")
	}))
	t.Cleanup(func() { close(n.release); n.Server.CloseClientConnections(); n.Server.Close() })
	return n
}

// serveNode starts a node with its own handler.
func serveNode(t *testing.T, handler http.HandlerFunc) *fakeNode {
	n := &fakeNode{Server: httptest.NewServer(handler)}
	t.Cleanup(n.Close)
	return n
}

func isProbe(r *http.Request) bool { return r.URL.Path == "/readyz" || r.URL.Path == "/livez" }

func (n *fakeNode) address() string { return strings.TrimPrefix(n.URL, "http://") }

// shippedConfigs has each program's configuration file.
var shippedConfigs = map[string]string{"haproxy": "../haproxy.cfg", "nginx": "../nginx.conf", "caddy": "../caddy/Caddyfile"}

// startBalancer runs a program with the shipped configuration in front of nodes, and returns its address.
func startBalancer(t *testing.T, program string, nodes ...*fakeNode) string {
	t.Helper()
	return startBalancerWith(t, program, read(t, shippedConfigs[program]), nodes...)
}

// startBalancerWith is like startBalancer, but takes the text of the configuration.
func startBalancerWith(t *testing.T, program, text string, nodes ...*fakeNode) string {
	t.Helper()
	path := testbin.Require(t, program, program)
	dir := t.TempDir()
	port, err := ports.Reserve("127.0.0.1") // reserved, but the balancer can still bind it
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(port.Close)
	addr := port.Address()
	file := filepath.Join(dir, "config")
	var command *exec.Cmd
	switch program {
	case "haproxy":
		text = regexp.MustCompile(`(?s)resolvers docker\n.*?\n\n`).ReplaceAllString(text, "")
		text = strings.NewReplacer(" resolvers docker resolve-prefer ipv4 init-addr none", "", "bind :3001", "bind "+addr,
			"maxconn 8000", "maxconn 400").Replace(text)
		servers := ""
		for i, n := range nodes {
			servers += fmt.Sprintf("    server node%d %s\n", i, n.address())
		}
		text = strings.ReplaceAll(text, "    server-template node 16 node:3001\n", servers)
		write(t, file, text)
		command = exec.Command(path, "-db", "-f", file)
	case "nginx":
		text = strings.Replace(text, "listen 3001", "listen "+addr, 1)
		servers := ""
		for _, n := range nodes {
			servers += "server " + n.address() + " max_fails=1 fail_timeout=2s;\n"
		}
		text = regexp.MustCompile(`(?m)^ *server node[1-3].*\n`).ReplaceAllString(text, "")
		text = strings.Replace(text, "upstream session_manager {\n", "upstream session_manager {\n"+servers, 1)
		write(t, file, "daemon off; pid "+dir+"/pid; error_log stderr; events {}\nhttp { access_log "+dir+"/access.log;\n"+
			"client_body_temp_path "+dir+"/b; proxy_temp_path "+dir+"/p; fastcgi_temp_path "+dir+"/f; uwsgi_temp_path "+dir+"/u; "+
			"scgi_temp_path "+dir+"/s;\n"+text+"}\n")
		command = exec.Command(path, "-c", file, "-e", "stderr")
	case "caddy":
		write(t, file, strings.Replace(text, "session-manager:3001", nodes[0].address()+"\nbind "+ports.Loopback, 1))
		command = exec.Command(path, "run", "--adapter", "caddyfile", "--config", file)
		command.Env = []string{"HOME=" + dir, "DOMAIN=http://" + addr}
	}
	runBalancer(t, command, addr)

	// Without these directories, a request fails if NGINX writes its body or its response to disk.
	must(t, os.RemoveAll(dir+"/b"))
	must(t, os.RemoveAll(dir+"/p"))
	return addr
}

// runBalancer runs a balancer until the test ends, and waits until it is ready at addr.
func runBalancer(t *testing.T, command *exec.Cmd, addr string) {
	t.Helper()
	command.SysProcAttr = platform.EndWithParent(syscall.SIGKILL)
	var stderr strings.Builder
	command.Stderr = &stderr
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	exited := make(chan error, 1)
	go func() { exited <- command.Wait() }()
	t.Cleanup(func() { _ = command.Process.Signal(syscall.SIGTERM); <-exited })
	for deadline := time.Now().Add(20 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		if code, _ := roundTrip(addr, http.MethodGet, "/readyz"); code == http.StatusOK {
			return
		}
		if time.Now().After(deadline) {
			_ = command.Process.Kill()
			t.Fatal(command.Path, "did not become ready")
		}
	}
}

// roundTrip sends a request on a new connection and returns the status and body, or 0 and the error text.
func roundTrip(addr, method, path string) (int, string) {
	request, err := http.NewRequest(method, "http://"+addr+path, strings.NewReader(""))
	if err != nil {
		return 0, err.Error()
	}
	resp, err := (&http.Client{Timeout: 28 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}).Do(request)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	return resp.StatusCode, string(body)
}

// Cloud API clients may pass their key in the query string, which NGINX logs for other routes.
func TestKeysInQueriesAreNotLogged(t *testing.T) {
	t.Parallel()
	addr := startBalancer(t, "nginx", newFakeNode(t, false))
	for _, request := range []string{"GET /51?access_token=SECRET", "GET /v22.0/51/message_templates?access_token=SECRET",
		"POST /51/messages?access_token=SECRET", "DELETE /51/subscribed_apps?access_token=SECRET",
		"GET /v22.0/debug_token?input_token=SECRET", "GET /sessions?limit=7"} {
		method, path, _ := strings.Cut(request, " ")
		if code, body := roundTrip(addr, method, path); code != http.StatusOK || body != "answered" {
			t.Errorf("%s: %d %s", path, code, body)
		}
	}
	logs, err := filepath.Glob(filepath.Join(filepath.Dir(t.TempDir()), "*", "access.log"))
	if err != nil || len(logs) != 1 {
		t.Fatalf("%q, %v", logs, err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	var text string
	err = testkit.Await(ctx, "the last request is logged", func(context.Context) (bool, string, error) {
		text = read(t, logs[0])
		return strings.Contains(text, "/sessions?limit=7"), text, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(text, "SECRET") {
		t.Error(text)
	}
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func write(t *testing.T, file, text string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestBalancersRetryReadsFromHungNode(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"haproxy /status", "haproxy /groups", "nginx /status"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			program, path, _ := strings.Cut(name, " ")
			bad, good := newFakeNode(t, true), newFakeNode(t, false)
			addr := startBalancer(t, program, bad, good)
			for range 4 { // round-robin sends at least one to the hanging node
				if code, body := roundTrip(addr, http.MethodGet, path); code != http.StatusOK || body != "answered" {
					t.Errorf("%d %s", code, body)
				}
			}
			if len(bad.hung) == 0 {
				t.Error("the hanging node received no request")
			}
		})
	}
}

func TestNGINXRetriesSlowReadFromHungNode(t *testing.T) {
	t.Parallel()
	hung := newFakeNode(t, true)
	impatient := strings.NewReplacer(" 30s;", " 2s;", " 35s;", " 7s;").Replace(read(t, "../nginx.conf"))
	addr := startBalancerWith(t, "nginx", impatient, hung, newFakeNode(t, false))

	for len(hung.hung) == 0 {
		if code, body := roundTrip(addr, http.MethodGet, "/groups"); code != http.StatusOK {
			t.Fatalf("%d %s", code, body)
		}
	}
}

// A read whose connection breaks is retried, and so is a status request that stalls, although the node passes its health checks.
func TestBalancersRetryReadsFromHealthyNode(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"haproxy /status", "haproxy /groups", "nginx /status", "nginx /groups"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			program, path, _ := strings.Cut(name, " ")
			var sent atomic.Int32
			failFirst := func(_ http.ResponseWriter, r *http.Request) {
				if isProbe(r) || sent.Add(1) > 1 {
					return
				}
				if path == "/status" {
					<-r.Context().Done()
				}
				panic(http.ErrAbortHandler)
			}

			addr := startBalancer(t, program, serveNode(t, failFirst), serveNode(t, failFirst))
			if code, body := roundTrip(addr, http.MethodGet, path); code != http.StatusOK {
				t.Errorf("%d %s", code, body)
			}
		})
	}
}

// A send to a hung node fails as soon as the node is marked down, well before the client's timeout, and is not retried.
func TestHAProxyAbortsSendsToHungNode(t *testing.T) {
	t.Parallel()
	bad, other := newFakeNode(t, true), newFakeNode(t, true)
	addr := startBalancer(t, "haproxy", bad, other)
	code, body := roundTrip(addr, http.MethodPost, "/send")
	if code != http.StatusBadGateway { // a 503 would say that the request had no effect
		t.Errorf("%d %s", code, body)
	}
	if n := len(bad.hung) + len(other.hung); n != 1 {
		t.Errorf("nodes received the request %d times, want 1", n)
	}
}

// A write that reached a node may have taken effect even if the connection broke, so a balancer must not retry it.
func TestBalancersDoNotRetryWrites(t *testing.T) {
	t.Parallel()
	for _, program := range []string{"haproxy", "nginx"} {
		for _, request := range []string{"POST /chats/1/presence", "PUT /chats/1/presence", "PATCH /chats/1/presence", "DELETE /chats/1/presence",
			"POST /51/messages", "DELETE /v22.0/51/subscribed_apps", "POST /outbox", "DELETE /outbox?tag=a"} {
			t.Run(program+" "+request, func(t *testing.T) {
				t.Parallel()
				var sent atomic.Int32
				var nodes []*fakeNode
				for range 2 {
					n := &fakeNode{Server: httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
						if !isProbe(r) {
							sent.Add(1)
							panic(http.ErrAbortHandler) // closes the connection
						}
					}))}
					t.Cleanup(n.Server.Close)
					nodes = append(nodes, n)
				}
				method, path, _ := strings.Cut(request, " ")
				code, _ := roundTrip(startBalancer(t, program, nodes...), method, path)
				if n := sent.Load(); n != 1 || code == http.StatusOK {
					t.Errorf("nodes received the request %d times and the status is %d, want 1 time and an error", n, code)
				}
			})
		}
	}
}
