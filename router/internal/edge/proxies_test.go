package edge

import (
	"net"
	"net/netip"
	"testing"

	"github.com/valyala/fasthttp"
)

func TestOnlyATrustedProxyNamesTheCaller(t *testing.T) {
	t.Parallel()
	proxies := []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}
	for _, c := range []struct {
		peer    string
		headers []string
		want    string
	}{
		{"10.0.0.2", []string{"192.0.2.1"}, "192.0.2.1"},
		{"10.0.0.2", []string{"192.0.2.1", "192.0.2.2, 192.0.2.3"}, "192.0.2.3"},
		{"10.0.0.2", []string{"2001:db8::1%text"}, "2001:db8::1"},
		{"10.0.0.2", []string{"192.0.2.1, unknown"}, "10.0.0.2:7"},
		{"10.0.0.2", nil, "10.0.0.2:7"},
		{"192.0.2.9", []string{"192.0.2.1"}, "192.0.2.9:7"},
	} {
		var ctx fasthttp.RequestCtx
		ctx.SetRemoteAddr(&net.TCPAddr{IP: net.ParseIP(c.peer), Port: 7})
		for _, value := range c.headers {
			ctx.Request.Header.Add("X-Forwarded-For", value)
		}

		if got := callerAddress(&ctx, proxies); got != c.want {
			t.Errorf("%q from %s: got %s, want %s", c.headers, c.peer, got, c.want)
		}
	}
}
