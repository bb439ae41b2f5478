package edge

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"session-manager/bench/testkit/ca"
	"session-manager/node/lib/testwait"
)

// An event client that stops reading is disconnected, even if no write is blocked.
func TestStalledClientIsDisconnected(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	silent, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	conn, err := listener{Listener: l}.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if err := conn.(*plainConn).setStallTimeout(300 * time.Millisecond); err != nil {
		t.Fatal(err)
	}
	const chunk = 1 << 20
	// Fill the other side's buffer and part of ours.
	for n := chunk; n == chunk || n == 0 && errors.Is(err, os.ErrDeadlineExceeded); {
		_ = conn.SetWriteDeadline(time.Now().Add(100 * time.Millisecond))
		n, err = conn.Write(make([]byte, chunk))
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		_ = conn.SetReadDeadline(time.Now().Add(testwait.Timeout))
		_, err = conn.Read(make([]byte, 1))
	}
	if !errors.Is(err, unix.ETIMEDOUT) {
		t.Errorf("%v", err)
	}
}

// A caller that sends plain HTTP to a TLS port is told to use HTTPS.
func TestPlainHTTPAtATLSPort(t *testing.T) {
	dir := t.TempDir()
	cert, key := filepath.Join(dir, "cert"), filepath.Join(dir, "key")
	ca.New(t).Issue(cert, key, time.Hour)
	pair, err := tls.LoadX509KeyPair(cert, key)
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		c, err := listener{Listener: tls.NewListener(l, &tls.Config{Certificates: []tls.Certificate{pair}})}.Accept()
		if err == nil {
			_, _ = c.Read(make([]byte, 1))
			_ = c.Close()
		}
	}()
	conn, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := io.WriteString(conn, "GET / HT"); err != nil { // unread data would cause a reset that loses the response
		t.Fatal(err)
	}
	response := make([]byte, 400)
	n, err := conn.Read(response)
	if got := string(response[:n]); !strings.HasPrefix(got, "HTTP/1.1 400 ") || !strings.Contains(got, "https://") {
		t.Errorf("%q, %v", got, err)
	}
}
