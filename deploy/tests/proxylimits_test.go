package tests_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/bench/testkit/testbin"
	"session-manager/router"
	"session-manager/router/admin"
	"session-manager/router/api"
	"session-manager/router/call"
)

// Only the node limits sizes and times. Each route that may be slow or large reaches it once and whole, and gets its response.
func TestProxiesLeaveLimitsToTheNode(t *testing.T) {
	t.Parallel()
	var requests sync.WaitGroup
	defer requests.Wait()
	for _, kind := range []struct {
		flag  call.Flags
		limit time.Duration
		body  string
	}{
		{call.Slow, 25 * time.Second, ""},
		{call.AcceptsFile, 5 * time.Minute, strings.Repeat("a", 2<<20)},
		{call.AcceptsFile, 5 * time.Minute, `{"file":{"url":"https://files.example/a"}}`},
	} {
		routes := routesWith(t, kind.flag)
		for _, proxy := range shippedProxies() {
			addr := startImpatientProxy(t, proxy, kind.limit, newSlowNode(t, proxy))
			for _, route := range routes {
				requests.Go(func() {
					want := fmt.Sprintf("200 [] %s %d", route, len(kind.body))
					if got := summarizeWithBody(addr, route, kind.body); got != want {
						t.Errorf("%s: got %.60q, want %q", proxy, got, want)
					}
				})
			}
		}
	}
}

// routesWith returns a request such as "GET /groups/51" for each of the router's routes that has one of these flags.
func routesWith(t *testing.T, flags call.Flags) []string {
	r, err := router.New(router.Config{
		Operator:  struct{ router.Operator }{},
		Placement: struct{ admin.Placement }{},
		Webhooks:  func() (admin.Webhooks, admin.Deliveries) { return nil, nil },
		Sessions:  func() api.Sessions { return nil },
		Stores:    func() router.Stores { return router.Stores{} },
		Events:    func() router.Events { return nil },
		Registry:  prometheus.NewRegistry(),
		Log:       slog.New(slog.DiscardHandler),
		Emulator:  "http://emulator.invalid", // adds the emulator's routes
	})
	must(t, err)
	defer r.Shutdown(context.Background())

	var routes []string
	wildcard := regexp.MustCompile(`{[\w.]+}`)
	for _, a := range r.Actions() {
		if a.Route != "" && a.Flags&flags != 0 {
			routes = append(routes, wildcard.ReplaceAllString(a.Route, "51"))
		}
	}
	if len(routes) == 0 {
		t.Fatalf("no route has the flags %b", flags)
	}
	return routes
}

// newSlowNode starts a node that responds after 7 s with the request's route and size. A repeated request fails the test.
func newSlowNode(t *testing.T, proxy string) *fakeNode {
	var seen sync.Map
	return serveNode(t, func(w http.ResponseWriter, r *http.Request) {
		if isProbe(r) {
			return
		}

		route := r.Method + " " + r.RequestURI
		if _, isRepeated := seen.LoadOrStore(route, true); isRepeated {
			t.Errorf("%s repeated %s", proxy, route)
		}

		size, _ := io.Copy(io.Discard, r.Body)
		time.Sleep(7 * time.Second)
		fmt.Fprint(w, route, " ", size)
	})
}

var responseTimeout = regexp.MustCompile(`(timeout server|proxy_read_timeout|response_header_timeout) (\w+)`)

// startImpatientProxy starts a shipped proxy, and returns its address. Each response timeout that doesn't exceed limit is cut to 1 s, so
// that a test needn't wait for minutes to notice it.
func startImpatientProxy(t *testing.T, proxy string, limit time.Duration, n *fakeNode) string {
	return startProxy(t, proxy, n, func(config string) string {
		return responseTimeout.ReplaceAllStringFunc(config, func(setting string) string {
			parts := responseTimeout.FindStringSubmatch(setting)
			timeout, err := time.ParseDuration(parts[2])
			must(t, err)
			if timeout > limit {
				return setting
			}
			return parts[1] + " 1s"
		})
	})
}

// startProxy starts one of shippedProxies with an edited configuration, and returns its address.
func startProxy(t *testing.T, proxy string, n *fakeNode, edit func(config string) string) string {
	if proxy == "haproxy-clusters" {
		return startClusterProxyWith(t, edit(read(t, "../haproxy-clusters.cfg")), "51 a\n", n.URL, n.URL)
	}
	return startBalancerWith(t, proxy, edit(read(t, shippedConfigs[proxy])), n)
}

// shippedProxies returns the proxies that this test tier has.
func shippedProxies() []string {
	proxies := []string{"haproxy", "haproxy-clusters", "nginx"}
	if testbin.All() {
		proxies = append(proxies, "caddy")
	}
	return proxies
}

// A node rejects a stranger or a stalled upload without waiting for the rest of the body, and a proxy must not wait either. Caddy does
// wait. Its enable_full_duplex would prevent that, but sometimes breaks the next request on the connection.
func TestProxiesForwardRejectionDuringUpload(t *testing.T) {
	t.Parallel()
	for _, proxy := range []string{"haproxy", "haproxy-clusters", "nginx"} {
		t.Run(proxy, func(t *testing.T) {
			t.Parallel()
			n := serveNode(t, func(w http.ResponseWriter, r *http.Request) {
				if !isProbe(r) {
					w.Header().Set("Connection", "close")
					w.WriteHeader(http.StatusUnauthorized)
				}
			})

			conn, err := net.Dial("tcp", startImpatientProxy(t, proxy, 0, n))
			must(t, err)
			defer conn.Close()
			must(t, conn.SetDeadline(time.Now().Add(30*time.Second)))

			_, err = fmt.Fprint(conn, "PUT /profile/picture HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\nContent-Length: 100000\r\n\r\n{")
			must(t, err)
			resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
			must(t, err)
			defer resp.Body.Close()
			if resp.StatusCode != http.StatusUnauthorized {
				t.Errorf("got %s, want the node's 401", resp.Status)
			}
		})
	}
}

func TestNGINXDoesNotSpoolDownloads(t *testing.T) {
	t.Parallel()
	const size = 20 << 20 // more than the sockets' buffers hold
	addr := startBalancer(t, "nginx", serveNode(t, func(w http.ResponseWriter, r *http.Request) {
		if !isProbe(r) {
			_, _ = w.Write(make([]byte, size))
		}
	}))

	resp, err := http.Get("http://" + addr + "/messages/1/media")
	must(t, err)
	defer resp.Body.Close()

	time.Sleep(time.Second) // a slow client
	if got, err := io.Copy(io.Discard, resp.Body); got != size {
		t.Errorf("got %d of %d bytes: %v", got, size, err)
	}
}
