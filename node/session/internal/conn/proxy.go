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

// dial opens a connection, like net.Dialer.DialContext.
type dial func(ctx context.Context, network, address string) (net.Conn, error)

// Dial implements proxy.Dialer. Package proxy calls DialContext instead wherever it has a context.
func (d dial) Dial(network, address string) (net.Conn, error) {
	return d(context.Background(), network, address)
}

// DialContext implements proxy.ContextDialer.
func (d dial) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	return d(ctx, network, address)
}

// through returns a dial that connects through a proxy. The proxy resolves host names.
func (d dial) through(p *url.URL) (dial, error) {
	tunnel := dial(func(ctx context.Context, _, address string) (net.Conn, error) { return d.connect(ctx, p, address) })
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
			return nil, fmt.Errorf("proxy %s://%s: %w", p.Scheme, p.Host, err) // without the user name, which may be a secret too
		}
		return conn, nil
	}, nil
}

// connect opens a tunnel through an HTTP proxy (RFC 9110, section 9.3.6).
func (d dial) connect(ctx context.Context, p *url.URL, address string) (net.Conn, error) {
	conn, err := d(ctx, "tcp", p.Host)
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })
	ask := &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: address}, Host: address, Header: make(http.Header)}
	ask.Header.Set("User-Agent", account.UserAgent)
	if p.User != nil {
		password, _ := p.User.Password()
		ask.Header.Set("Proxy-Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(p.User.Username()+":"+password)))
	}
	var answer *http.Response
	if err = ask.Write(conn); err == nil {
		answer, err = http.ReadResponse(bufio.NewReader(io.LimitReader(conn, maxConnectAnswer)), ask) // the proxy speaks second
	}
	switch {
	case !stop():
		err = cmp.Or(context.Cause(ctx), err)
	case err == nil && answer.StatusCode != http.StatusOK:
		err = fmt.Errorf("it answers %s", answer.Status)
	}
	if err != nil {
		_ = conn.Close()
		return nil, err
	}
	return conn, nil
}

// maxConnectAnswer limits a proxy's answer to CONNECT, in bytes.
const maxConnectAnswer = 16 << 10
