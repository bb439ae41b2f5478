package peer

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"strings"
	"time"
)

const (
	// alivePath opens a keep-alive connection. The connection lasts as long as this process, so its closing is evidence
	// that the process has exited.
	alivePath = "/standing"

	// probeSize is the size of a jumbo frame, in bytes.
	probeSize = 9000

	// HeaderIncarnation is the response header that identifies the process.
	HeaderIncarnation = "X-Session-Incarnation"
)

// Watcher opens keep-alive connections to other nodes.
type Watcher struct {
	Auth *Authenticator // nil skips the handshake
	TLS  *tls.Config    // nil means unencrypted

	// IsProbe makes the request fill a packet, as forwarded requests can. With a wrong MTU, only smaller packets arrive.
	IsProbe bool
}

// Open returns a keep-alive connection to the given incarnation of another node. No data arrives on it; a read returns
// only when the connection closes. Open gives up when ctx is done.
func (w Watcher) Open(ctx context.Context, to Node, incarnation string) (net.Conn, error) {
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", to.Address)
	if err != nil {
		return nil, err
	}
	if conn, err = startTLS(ctx, conn, w.TLS); err != nil {
		return nil, err
	}
	if w.Auth != nil {
		if err := w.Auth.Handshake(ctx, conn, to); err != nil {
			return nil, err
		}
	}
	if err := w.request(ctx, conn, to, incarnation); err != nil {
		_ = conn.Close()
		return nil, err
	}
	return conn, nil
}

func (w Watcher) request(ctx context.Context, conn net.Conn, to Node, incarnation string) error {
	deadline, _ := ctx.Deadline()
	_ = conn.SetDeadline(deadline) // if this fails, so does the next write
	request := "GET " + alivePath + " HTTP/1.1\r\nHost: " + to.Address + "\r\n"
	if w.IsProbe {
		request += "X-Padding: " + strings.Repeat("x", probeSize) + "\r\n"
	}
	if _, err := conn.Write([]byte(request + "\r\n")); err != nil {
		return err
	}
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK || response.Header.Get(HeaderIncarnation) != incarnation {
		return fmt.Errorf("%s returned %s, so it is a different process", to.Address, response.Status)
	}
	return conn.SetDeadline(time.Time{})
}
