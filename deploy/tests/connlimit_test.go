package tests_test

import (
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/node/lib/testwait"
)

// getFrom sends a request on a new connection from the loopback address source, and returns the raw response or the
// dial error.
func getFrom(t *testing.T, source, addr string) (response string) {
	t.Helper()
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(source)}, Timeout: 20 * time.Second}
	c, err := d.Dial("tcp", addr)
	if err != nil {
		return err.Error()
	}
	defer c.Close()
	_ = c.SetDeadline(time.Now().Add(20 * time.Second))
	_, _ = io.WriteString(c, "GET /status HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n") // a failed write shows as an empty response
	text, _ := io.ReadAll(c)
	return string(text)
}

// One address may use a quarter of the connections, 25 of 100 in this test. HAProxy rejects the excess and still serves
// other addresses.
func TestHAProxyLimitsConnectionsPerAddress(t *testing.T) {
	config := strings.NewReplacer("maxconn 8000", "maxconn 100", "gt 2000", "gt 25", "gt 4000", "gt 50").Replace(read(t, "../haproxy.cfg"))
	addr := startBalancerWith(t, "haproxy", config, newFakeNode(t, false))
	for range 120 {
		if c, err := net.DialTimeout("tcp", addr, 20*time.Second); err == nil { // excess connections may already fail here
			defer c.Close()
		}
	}
	if got := getFrom(t, "127.0.0.2", addr); !strings.HasPrefix(got, "HTTP/1.1 200") {
		t.Errorf("response to another address = %q, want 200", got)
	}
	if got := getFrom(t, "127.0.0.1", addr); strings.HasPrefix(got, "HTTP/1.1 200") {
		t.Error("an address over its connection limit was served")
	}
}

// A burst that exceeds a proxy's limit gets an error that says that nothing was done. The requests within the limit are served.
func TestProxiesAnswerRequestsAboveTheirLimit(t *testing.T) {
	t.Parallel()
	const limit = 20
	const burst = 26
	lowerLimit := strings.NewReplacer(" 2000", " 20", " 4000", " 40").Replace

	for _, proxy := range shippedProxies() {
		for _, route := range []string{"POST /send", "POST /51/messages", "GET /chats"} {
			t.Run(proxy+" "+route, func(t *testing.T) {
				t.Parallel()
				var held, rejected atomic.Int32
				holding, release := context.WithCancel(t.Context())
				addr := startProxy(t, proxy, serveNode(t, func(_ http.ResponseWriter, r *http.Request) {
					if !isProbe(r) {
						held.Add(1)
						<-holding.Done()
					}
				}), lowerLimit)

				var callers sync.WaitGroup
				defer callers.Wait()
				defer release()
				for range burst {
					callers.Go(func() {
						switch got := summarizeWithBody(addr, route, ""); {
						case strings.HasPrefix(got, "503 [1]") && strings.Contains(got, `"retryable":true`):
							rejected.Add(1)
						case !strings.HasPrefix(got, "200"):
							t.Errorf("got %s", got)
						}
					})
				}
				testwait.Eventually(t, "each request to be held or rejected", func() bool { return held.Load()+rejected.Load() == burst })

				// Caddy has no limit. HAProxy's threads may count a few connections that are about to be rejected.
				if hasLimit := proxy != "caddy"; held.Load() < limit/2 || (held.Load() <= limit) != hasLimit {
					t.Errorf("the node got %d of %d requests, with a limit of %d", held.Load(), burst, limit)
				}
			})
		}
	}
}
