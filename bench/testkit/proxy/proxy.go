// Package proxy provides proxy servers for tests. A [Proxy] speaks SOCKS5 (RFC 1928 and 1929) and HTTP CONNECT on one
// loopback port. A [Relay] makes a server seem far away.
package proxy

import (
	"bufio"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
)

// Proxy is a running proxy that requires a user name and a password.
type Proxy struct {
	listener net.Listener
	user     string
	password string
	opened   atomic.Int64
	wg       sync.WaitGroup

	mu     sync.Mutex // guards the fields below
	conns  map[net.Conn]struct{}
	closed bool
}

// Start starts a proxy at address, or on a free port if address is empty.
func Start(address, user, password string) (*Proxy, error) {
	if address == "" {
		address = "127.0.0.1:0"
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	p := &Proxy{listener: l, user: user, password: password, conns: make(map[net.Conn]struct{})}
	p.wg.Go(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			p.wg.Go(func() { p.serve(conn) })
		}
	})
	return p, nil
}

// Addr returns the address of the proxy as host:port.
func (p *Proxy) Addr() string { return p.listener.Addr().String() }

// Opened returns the number of tunnels that the proxy has opened.
func (p *Proxy) Opened() int { return int(p.opened.Load()) }

// Close stops the proxy and closes all its connections.
func (p *Proxy) Close() {
	_ = p.listener.Close()
	p.mu.Lock()
	p.closed = true
	for c := range p.conns {
		_ = c.Close()
	}
	p.mu.Unlock()
	p.wg.Wait()
}

// track registers a connection for Close. The returned function closes and unregisters it.
func (p *Proxy) track(c net.Conn) (release func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		_ = c.Close()
	}
	p.conns[c] = struct{}{}
	return func() {
		_ = c.Close()
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.conns, c)
	}
}

func (p *Proxy) serve(c net.Conn) {
	defer p.track(c)()
	in := bufio.NewReader(c)
	first, err := in.Peek(1)
	if err != nil {
		return
	}
	open := p.connect
	if first[0] == 5 {
		open = p.socks
	}
	to, err := open(in, c)
	if err != nil {
		return
	}
	defer p.track(to)()
	p.opened.Add(1)
	p.wg.Go(func() {
		_, _ = io.Copy(to, in)
		_ = to.Close()
	})
	_, _ = io.Copy(c, to)
}

// connect handles an HTTP CONNECT request and returns the upstream connection.
func (p *Proxy) connect(in *bufio.Reader, out io.Writer) (net.Conn, error) {
	r, err := http.ReadRequest(in)
	if err != nil {
		return nil, err
	}
	respond := func(status string) { _, _ = fmt.Fprintf(out, "HTTP/1.1 %s\r\n\r\n", status) }
	want := "Basic " + base64.StdEncoding.EncodeToString([]byte(p.user+":"+p.password))
	if r.Header.Get("Proxy-Authorization") != want {
		respond("407 Proxy Authentication Required")
		return nil, errRejected
	}
	if r.Method != http.MethodConnect {
		respond("405 Method Not Allowed")
		return nil, errRejected
	}
	to, err := net.Dial("tcp", r.Host)
	if err != nil {
		respond("502 Bad Gateway")
		return nil, err
	}
	respond("200 Connection established")
	return to, nil
}

var errRejected = errors.New("refused")

// socks performs a SOCKS5 handshake and returns the upstream connection.
func (p *Proxy) socks(in *bufio.Reader, out io.Writer) (net.Conn, error) {
	read := func(n int) []byte {
		b := make([]byte, n)
		if _, err := io.ReadFull(in, b); err != nil {
			return make([]byte, n) // zeros fail the authentication
		}
		return b
	}
	field := func() string { return string(read(int(read(1)[0]))) }
	read(1)
	field() // the client's authentication methods
	_, _ = out.Write([]byte{5, 2})
	if read(1); field() != p.user || field() != p.password {
		_, _ = out.Write([]byte{1, 1})
		return nil, errRejected
	}
	_, _ = out.Write([]byte{1, 0})
	head := read(4)
	host := ""
	switch head[3] {
	case 1:
		host = net.IP(read(4)).String()
	case 3:
		host = field()
	case 4:
		host = net.IP(read(16)).String()
	}
	to, err := net.Dial("tcp", net.JoinHostPort(host, strconv.Itoa(int(binary.BigEndian.Uint16(read(2))))))
	code := byte(0)
	if err != nil {
		code = 5 // connection refused
	}
	_, _ = out.Write([]byte{5, code, 0, 1, 0, 0, 0, 0, 0, 0})
	return to, err
}
