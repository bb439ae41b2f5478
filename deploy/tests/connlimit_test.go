package tests_test

import (
	"io"
	"net"
	"strings"
	"testing"
	"time"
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
	config := strings.NewReplacer("maxconn 8000", "maxconn 100", "gt 2000", "gt 25").Replace(read(t, "../haproxy.cfg"))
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
