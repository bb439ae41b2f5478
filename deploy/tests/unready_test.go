package tests_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"session-manager/bench/testkit/ports"
	"session-manager/node/lib/testwait"
)

// failingNode is a node that can lose its database. It responds with its name, and holds requests with ?hold until release is closed.
type failingNode struct {
	fakeNode
	unready atomic.Bool
	dead    atomic.Bool
	probes  atomic.Int32 // failed ones
}

func newFailingNode(t *testing.T, name string) *failingNode {
	n := &failingNode{fakeNode: fakeNode{hung: make(chan string, 10), release: make(chan struct{})}}
	n.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if n.dead.Load() {
			panic(http.ErrAbortHandler)
		}
		if r.URL.Query().Has("hold") {
			n.hung <- r.Method
			select {
			case <-n.release:
			case <-r.Context().Done():
			}
		}

		if n.unready.Load() && r.URL.Path != "/livez" && r.URL.Path != "/" {
			if isProbe(r) {
				n.probes.Add(1)
			}
			w.Header().Set("Retry-After", "7")
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		fmt.Fprint(w, name)
	}))
	t.Cleanup(n.Close)
	return n
}

// loseDatabase makes the node fail /readyz, and waits until each of HAProxy's backends has had time to check it three times.
func (n *failingNode) loseDatabase(t *testing.T) {
	n.unready.Store(true)
	backends := strings.Count(read(t, "../haproxy.cfg"), "GET /readyz")
	testwait.Eventually(t, "failed health checks", func() bool { return int(n.probes.Load()) >= 3*backends })
}

// summarize sends a request such as "GET /status" for account 51, and returns the response's status, Retry-After and body.
func summarize(addr, request string) string { return summarizeWithBody(addr, request, "") }

func summarizeWithBody(addr, request, content string) string {
	method, path, _ := strings.Cut(request, " ")
	req, err := http.NewRequest(method, "http://"+addr+path, strings.NewReader(content))
	if err != nil {
		return err.Error()
	}
	req.Header.Set("X-Cliente-Id", "51")
	req.Close = true

	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err.Error()
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	return fmt.Sprintf("%d [%s] %s", resp.StatusCode, resp.Header.Get("Retry-After"), body)
}

// backendRequests has a request for each backend of haproxy.cfg that checks /readyz.
var backendRequests = []string{"GET /status", "GET /groups", "POST /send", "GET /events"}

func TestBalancersUseLiveNodesIfNoneIsReady(t *testing.T) {
	t.Parallel()
	n := newFailingNode(t, "a")
	haproxy := startBalancer(t, "haproxy", &n.fakeNode)
	nginx := startBalancer(t, "nginx", &n.fakeNode)
	n.loseDatabase(t)
	clusters := startClusterProxy(t, "51 a\n", haproxy, haproxy)

	for name, addr := range map[string]string{"haproxy.cfg": haproxy, "nginx.conf": nginx, "haproxy-clusters.cfg": clusters} {
		for _, request := range backendRequests {
			if got := summarize(addr, request); got != "503 [7] a" {
				t.Errorf("%s, %s: got %q, want the node's error", name, request, got)
			}
		}
		if got := summarize(addr, "GET /"); got != "200 [] a" {
			t.Errorf("%s: got %q, want the console", name, got)
		}
	}
}

func TestHAProxyRespondsWithJSONIfNoNodeRuns(t *testing.T) {
	t.Parallel()
	n := newFailingNode(t, "a")
	haproxy := startBalancer(t, "haproxy", &n.fakeNode)
	n.dead.Store(true)
	closed, err := ports.Reserve(ports.Loopback)
	must(t, err)
	t.Cleanup(closed.Close)

	for _, addr := range []string{startClusterProxy(t, "51 a\n", closed.Address(), closed.Address()), haproxy} {
		testwait.Eventually(t, "a JSON error", func() bool {
			return strings.HasPrefix(summarize(addr, "GET /status"), `503 [1] {"error":true,"code":"NOT_READY"`)
		})
	}
}

func TestHAProxyLetsUnreadyNodeFinishAllButEventStreams(t *testing.T) {
	t.Parallel()
	n := newFailingNode(t, "a")
	addr := startBalancer(t, "haproxy", &n.fakeNode)
	hold := func(request string) <-chan string {
		response := make(chan string, 1)
		go func() { response <- summarize(addr, request+"?hold") }()
		testwait.Eventually(t, request+" to arrive", func() bool { return len(n.hung) > 0 })
		<-n.hung
		return response
	}
	writes := []<-chan string{hold("POST /send"), hold("POST /session/start")}
	stream := hold("GET /events")

	n.loseDatabase(t)
	if got := <-stream; strings.HasPrefix(got, "504") {
		t.Errorf("the stream stayed open until its timeout: %q", got)
	}

	close(n.release)
	for _, write := range writes {
		if got := <-write; got != "503 [7] a" {
			t.Errorf("got %q, want the node's response", got)
		}
	}
}

func TestHAProxyPrefersReadyNodes(t *testing.T) {
	t.Parallel()
	a := newFailingNode(t, "a")
	b := newFailingNode(t, "b")
	addr := startBalancer(t, "haproxy", &a.fakeNode, &b.fakeNode)
	waitOnly := func(want string) {
		for _, request := range backendRequests {
			testwait.Eventually(t, request+" to get only "+want, func() bool {
				first := summarize(addr, request)
				return first == want && summarize(addr, request) == want
			})
		}
	}

	a.unready.Store(true)
	waitOnly("200 [] b")

	a.unready.Store(false)
	b.unready.Store(true)
	waitOnly("200 [] a")
}
