package tests_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"testing"

	"session-manager/bench/testkit/ports"
	"session-manager/bench/testkit/testbin"
)

// startClusterProxy runs haproxy-clusters.cfg with a map in front of the clusters at two URLs, and returns its address.
func startClusterProxy(t *testing.T, accounts, a, b string) string {
	t.Helper()
	return startClusterProxyWith(t, read(t, "../haproxy-clusters.cfg"), accounts, a, b)
}

// startClusterProxyWith is like startClusterProxy, but takes the text of the configuration.
func startClusterProxyWith(t *testing.T, text, accounts, a, b string) string {
	t.Helper()
	port, err := ports.Reserve(ports.Loopback)
	must(t, err)
	t.Cleanup(port.Close)
	dir, addr := t.TempDir(), port.Address()
	write(t, dir+"/clusters.map", accounts)
	write(t, dir+"/config", strings.NewReplacer("bind :3001", "bind "+addr, "maxconn 8000", "maxconn 400", "/etc/haproxy", dir,
		"a.whatsapp.example:3001", strings.TrimPrefix(a, "http://"), "b.whatsapp.example:3001", strings.TrimPrefix(b, "http://"),
		" check inter 500ms", " check inter 1m", // a busy machine must not fail a health check
	).Replace(text))
	runBalancer(t, exec.Command(testbin.Require(t, "haproxy", "haproxy"), "-db", "-f", dir+"/config"), addr)
	return addr
}

// getVerbatim sends a GET without changing its path, and returns the status and the body.
func getVerbatim(t *testing.T, addr, path, account string) (int, string) {
	t.Helper()
	conn, err := net.Dial("tcp", addr)
	must(t, err)
	defer conn.Close()
	if account != "" {
		account = "X-Cliente-Id: " + account + "\r\n"
	}
	_, err = fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: localhost\r\n%s\r\n", path, account)
	must(t, err)
	resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
	must(t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	must(t, err)
	return resp.StatusCode, string(body)
}

func TestClusterProxyFindsTheAccountAsNodesDo(t *testing.T) {
	t.Parallel()
	named := func(name string) string {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "cluster ", name) }))
		t.Cleanup(s.Close)
		return s.URL
	}
	addr := startClusterProxy(t, read(t, "../clusters.map")+"54 misspelled\n9007199254740991 b\n", named("a"), named("b"))
	const a, b, unmapped, noAccount = "cluster a", "cluster b", "SESSION_NOT_FOUND", "MISSING_HEADER"
	for _, c := range []struct {
		path, header string
		status       int
		body         string
	}{
		{"/status", "51", 200, a},
		{"/status", "52", 200, b},
		{"/status", "0052", 200, b},
		{"/status", "9007199254740991", 200, b},
		{"/contacts/52?cliente=52", "51", 200, a},
		{"/contacts/%2B54%20911/", "51", 200, a},
		{"/status", "53", 503, `"retryable":true`},
		{"/status", "54", 404, unmapped},
		{"/status", "510", 404, unmapped},
		{"/status", "5", 404, unmapped},
		{"/status", "51, 52", 404, unmapped},
		{"/status", "+51", 404, unmapped},
		{"/status", "", 400, noAccount},
		{"/", "", 400, noAccount},
		{"/cluster", "", 400, noAccount},
		{"/v22.0/debug_token", "", 400, noAccount},
		{"/52?access_token=key", "", 200, b},
		{"/9007199254740991/phone_numbers", "", 200, b},
		{"/v22.0/052/phone_numbers", "51", 200, b},
		{"/v22.0/52900000000000000007/content", "", 200, b},
		{"/51000000000000000007", "52", 200, a},
		{"/%35%32/phone_numbers", "51", 200, b},
		{"/99/phone_numbers", "51", 404, unmapped},
		{"/api/whatsapp/52/status", "51", 200, b},
		{"/api/session-manager/sessions/sender_052", "51", 200, b},
		{"//52", "51", 400, ""},
		{"/status/../52", "51", 400, ""},
		{"/status/%2e%2e/52", "51", 400, ""},
		{"/%zz/../52", "51", 400, ""},
		{"/a%00/../52", "51", 400, ""},
	} {
		if status, body := getVerbatim(t, addr, c.path, c.header); status != c.status || !strings.Contains(body, c.body) {
			t.Errorf("%s with X-Cliente-Id %q: got %d %s, want %d %s", c.path, c.header, status, body, c.status, c.body)
		}
	}
}
