package media

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"io"
	"math/big"
	"net"
	"net/http"
	"sync/atomic"
	"syscall"
	"time"
)

// Clients always use https URLs for media. A client whose connections are redirected to the emulator may skip TLS, and
// others trust the emulator's CA. Both connect to the same port.

// certificate is a self-signed certificate that serves as both the CA and the server certificate.
type certificate struct {
	tls.Certificate
	pem []byte
}

func newCertificate() (certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return certificate{}, err
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "WhatsApp emulator"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature,
		DNSNames: []string{"localhost", Primary, Fallback}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback},
	}
	raw, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return certificate{}, err
	}
	return certificate{
		Certificate: tls.Certificate{Certificate: [][]byte{raw}, PrivateKey: key},
		pem:         pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: raw}),
	}, nil
}

// CA returns the PEM certificate that TLS clients must trust.
func (h *Hosts) CA() ([]byte, error) {
	c, err := h.certificate()
	return c.pem, err
}

func (h *Hosts) serveCA(w http.ResponseWriter, _ *http.Request) {
	ca, err := h.CA()
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/x-pem-file")
	_, _ = w.Write(ca)
}

// Listener wraps l to accept both TLS and plain connections.
func (h *Hosts) Listener(l net.Listener) net.Listener {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.address = l.Addr().String()
	return sniffListener{l, h}
}

type sniffListener struct {
	net.Listener
	hosts *Hosts
}

func (e sniffListener) Accept() (net.Conn, error) {
	c, err := e.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &conn{Conn: c, hosts: e.hosts}, nil
}

// conn is a connection that detects TLS from its first byte. Its first Read must precede all Writes.
type conn struct {
	net.Conn
	hosts   *Hosts
	sniffed bool
	tls     atomic.Pointer[tls.Conn] // nil for a plain connection
}

// helloByte is the first byte of a TLS connection.
const helloByte = 22

func (c *conn) Read(b []byte) (int, error) {
	if secure := c.tls.Load(); secure != nil {
		return secure.Read(b)
	}
	n, err := c.Conn.Read(b)
	if c.sniffed || n == 0 {
		return n, err
	}
	c.sniffed = true
	if b[0] != helloByte {
		return n, err
	}
	cert, err := c.hosts.certificate()
	if err != nil {
		return 0, err
	}
	replay := replayConn{c.Conn, io.MultiReader(bytes.NewReader(bytes.Clone(b[:n])), c.Conn)}
	secure := tls.Server(replay, &tls.Config{Certificates: []tls.Certificate{cert.Certificate}})
	c.tls.Store(secure)
	return secure.Read(b)
}

func (c *conn) Write(b []byte) (int, error) {
	if secure := c.tls.Load(); secure != nil {
		return secure.Write(b)
	}
	return c.Conn.Write(b)
}

func (c *conn) Close() error {
	if secure := c.tls.Load(); secure != nil {
		return secure.Close()
	}
	return c.Conn.Close()
}

// SyscallConn lets the referee peek at the socket.
func (c *conn) SyscallConn() (syscall.RawConn, error) {
	if s, ok := c.Conn.(syscall.Conn); ok {
		return s.SyscallConn()
	}
	return nil, syscall.EINVAL
}

// replayConn is a connection that replays bytes that were already read.
type replayConn struct {
	net.Conn
	from io.Reader
}

func (r replayConn) Read(b []byte) (int, error) { return r.from.Read(b) }
