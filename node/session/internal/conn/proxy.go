package conn

import (
	"bufio"
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"time"

	"golang.org/x/net/proxy"

	"session-manager/node/account"
)

// dialFunc opens a connection, like net.Dialer.DialContext.
type dialFunc func(ctx context.Context, network, address string) (net.Conn, error)

// Dial implements proxy.Dialer. Package proxy calls DialContext instead wherever it has a context.
func (d dialFunc) Dial(network, address string) (net.Conn, error) {
	return d(context.Background(), network, address)
}

// DialContext implements proxy.ContextDialer.
func (d dialFunc) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	return d(ctx, network, address)
}

// viaProxy returns a dialFunc that connects through a proxy. The proxy resolves host names.
func (d dialFunc) viaProxy(p *url.URL) (dialFunc, error) {
	tunnel := dialFunc(func(ctx context.Context, _, address string) (net.Conn, error) { return d.connect(ctx, p, address) })
	if p.Scheme == "socks5" {
		var auth *proxy.Auth
		if p.User != nil {
			password, _ := p.User.Password()
			auth = &proxy.Auth{User: p.User.Username(), Password: password}
		}
		socks, err := proxy.SOCKS5("tcp", p.Host, auth, d)
		if err != nil {
			return nil, err
		}
		tunnel = socks.(proxy.ContextDialer).DialContext
	}
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, DialTimeout)
		defer cancel()
		conn, err := tunnel(ctx, network, address)
		if err != nil {
			return nil, fmt.Errorf("proxy %s://%s: %w", p.Scheme, p.Host, err) // omits the user name, which may be secret too
		}
		return conn, nil
	}, nil
}

// connect opens a tunnel through an HTTP proxy (RFC 9110, section 9.3.6).
func (d dialFunc) connect(ctx context.Context, p *url.URL, address string) (net.Conn, error) {
	conn, err := d(ctx, "tcp", p.Host)
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })
	req := &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: address}, Host: address, Header: make(http.Header)}
	req.Header.Set("User-Agent", account.UserAgent)
	if p.User != nil {
		password, _ := p.User.Password()
		req.Header.Set("Proxy-Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(p.User.Username()+":"+password)))
	}
	var resp *http.Response
	if err = req.Write(conn); err == nil {
		// The client speaks first in the tunnel, so buffering loses no data.
		resp, err = http.ReadResponse(bufio.NewReader(io.LimitReader(conn, maxConnectResponse)), req)
	}
	switch {
	case !stop():
		err = cmp.Or(context.Cause(ctx), err)
	case err == nil && resp.StatusCode != http.StatusOK:
		err = fmt.Errorf("the proxy returned %s", resp.Status)
	}
	if err != nil {
		_ = conn.Close()
		return nil, err
	}
	return conn, nil
}

// maxConnectResponse limits a proxy's response to CONNECT, in bytes.
const maxConnectResponse = 16 << 10
