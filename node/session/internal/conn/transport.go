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

// uploadTimeout is how long a media host may take from a file's last byte to its answer.
const uploadTimeout = time.Minute

// Transport returns a transport to WhatsApp or the emulator, through a proxy unless that is "". isTrusted allows the
// proxy any address.
func (n *Node) Transport(through string, isTrusted bool) (http.RoundTripper, error) {
	t := http.DefaultTransport.(*http.Transport).Clone()
	t.ResponseHeaderTimeout = DialTimeout // a proxy may keep a connection whose other end is gone
	dialer := net.Dialer{Timeout: DialTimeout, KeepAlive: 30 * time.Second}
	open := dial(dialer.DialContext)
	if !isTrusted {
		open = n.Gate.Dialer(dialer)
	}
	if through != "" {
		p, err := account.ParseProxy(through)
		if err != nil {
			return nil, err
		}
		if open, err = open.through(p); err != nil {
			return nil, err
		}
		t.Proxy = nil // ignore the environment's proxy
	}
	t.DialContext = open
	if n.Emulator != "" {
		t.Proxy = nil
		t.DialTLSContext = func(ctx context.Context, network, _ string) (net.Conn, error) {
			return open(ctx, network, n.Emulator) // the emulator has no TLS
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

func (p uncompressed) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Header.Get("Sec-WebSocket-Extensions") != "" {
		r = r.Clone(r.Context())
		r.Header.Del("Sec-WebSocket-Extensions")
	}
	if r.Method == http.MethodPost {
		return p.uploads.RoundTrip(r)
	}
	return p.next.RoundTrip(r)
}

func (p uncompressed) CloseIdleConnections() {
	for _, t := range []http.RoundTripper{p.next, p.uploads} {
		if c, ok := t.(interface{ CloseIdleConnections() }); ok {
			c.CloseIdleConnections()
		}
	}
}

// limitBody limits the answers of media hosts, because whatsmeow reads the files that it downloads itself into memory.
type limitBody struct{ http.RoundTripper }

// maxBlob is the size of the largest app state file that whatsmeow may download, in bytes.
const maxBlob = 4 << 20

// RoundTrip sends a request and limits the size of the answer.
func (b limitBody) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := b.RoundTripper.RoundTrip(r)
	if err == nil {
		answer.Body = http.MaxBytesReader(nil, answer.Body, maxBlob+1024) // the file is encrypted and has a MAC
	}
	return answer, err
}

// proxyTransport is an account's HTTP transport to WhatsApp. It follows the proxy setting as it changes.
type proxyTransport struct {
	node    *Node
	account SettingsStore

	mu        sync.Mutex // guards what follows
	proxy     string
	isTrusted bool
	own       http.RoundTripper // through proxy; nil: not needed yet
}

// RoundTrip sends a request through the account's present proxy.
func (w *proxyTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	t, err := w.present()
	if err != nil {
		return nil, err
	}
	return t.RoundTrip(r)
}

func (w *proxyTransport) present() (http.RoundTripper, error) {
	set := w.account.Settings()
	if set.Proxy == "" {
		return w.node.HTTP.Transport, nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.own == nil || w.proxy != set.Proxy || w.isTrusted != set.ProxyTrusted {
		own, err := w.node.Transport(set.Proxy, set.ProxyTrusted)
		if err != nil {
			return nil, err
		}
		w.own, w.proxy, w.isTrusted = own, set.Proxy, set.ProxyTrusted
	}
	return w.own, nil
}
