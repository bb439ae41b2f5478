package conn

import (
	"context"
	"net"
	"net/http"
	"sync"
	"time"

	"session-manager/node/account"
)

// DialTimeout bounds the time to connect to WhatsApp.
const DialTimeout = 10 * time.Second

// MaxUploads is how many files a node uploads concurrently, and so how many idle connections to a media host a transport keeps.
const MaxUploads = 32

// uploadTimeout is how long a media host may take to respond after a file's last byte.
const uploadTimeout = time.Minute

// Transport returns a transport to WhatsApp or the emulator. It connects through proxyURL unless that is empty. If
// isTrusted is set, the proxy may have any address.
func (n *Node) Transport(proxyURL string, isTrusted bool) (http.RoundTripper, error) {
	t := http.DefaultTransport.(*http.Transport).Clone()
	t.ResponseHeaderTimeout = DialTimeout                     // a proxy may keep a connection open after the far end has gone
	t.HTTP2 = &http.HTTP2Config{SendPingTimeout: DialTimeout} // all transfers share a connection, which may have died silently
	dialer := net.Dialer{Timeout: DialTimeout, KeepAlive: 30 * time.Second}
	dial := dialFunc(dialer.DialContext)
	if !isTrusted {
		dial = n.Guard.Dialer(dialer)
	}
	if proxyURL != "" {
		p, err := account.ParseProxy(proxyURL)
		if err != nil {
			return nil, err
		}
		if dial, err = dial.viaProxy(p); err != nil {
			return nil, err
		}
		t.Proxy = nil // ignore the environment's proxy
	}
	t.DialContext = dial
	if n.Emulator != "" {
		t.Proxy = nil
		t.DialTLSContext = func(ctx context.Context, network, _ string) (net.Conn, error) {
			return dial(ctx, network, n.Emulator) // the emulator has no TLS
		}
	}
	uploads := t.Clone()
	uploads.ResponseHeaderTimeout, uploads.MaxIdleConnsPerHost = uploadTimeout, MaxUploads
	return uncompressed{t, uploads}, nil
}

// uncompressed is a transport that offers no compression. Deflate costs 1.35 MB per client, and encrypted frames don't
// shrink.
type uncompressed struct {
	next    http.RoundTripper
	uploads http.RoundTripper // for requests with a body
}

func (u uncompressed) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Header.Get("Sec-WebSocket-Extensions") != "" {
		r = r.Clone(r.Context())
		r.Header.Del("Sec-WebSocket-Extensions")
	}
	if r.Method == http.MethodPost {
		return u.uploads.RoundTrip(r)
	}
	return u.next.RoundTrip(r)
}

func (u uncompressed) CloseIdleConnections() {
	for _, t := range []http.RoundTripper{u.next, u.uploads} {
		if c, ok := t.(interface{ CloseIdleConnections() }); ok {
			c.CloseIdleConnections()
		}
	}
}

// proxyTransport is an account's HTTP transport to WhatsApp. It follows the proxy setting as it changes.
type proxyTransport struct {
	node    *Node
	account SettingsStore

	mu        sync.Mutex // guards the fields below
	proxy     string
	isTrusted bool
	transport http.RoundTripper // connects through proxy; created on first use
}

// RoundTrip sends a request through the account's current proxy.
func (p *proxyTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	t, err := p.current()
	if err != nil {
		return nil, err
	}
	return t.RoundTrip(r)
}

func (p *proxyTransport) current() (http.RoundTripper, error) {
	settings := p.account.Settings()
	if settings.Proxy == "" {
		return p.node.HTTP.Transport, nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.transport == nil || p.proxy != settings.Proxy || p.isTrusted != settings.ProxyTrusted {
		transport, err := p.node.Transport(settings.Proxy, settings.ProxyTrusted)
		if err != nil {
			return nil, err
		}
		p.transport, p.proxy, p.isTrusted = transport, settings.Proxy, settings.ProxyTrusted
	}
	return p.transport, nil
}
