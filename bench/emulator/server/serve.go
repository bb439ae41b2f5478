package server

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"strconv"
	"syscall"
	"time"

	"github.com/coder/websocket"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/socket"
	"session-manager/bench/emulator/stanza"
)

// closeDelay is the delay between a client's stanza and the end of the stream that it causes. A remote server is never
// faster, and clients misbehave if the emulator is.
const closeDelay = 150 * time.Millisecond

// closeTime returns the earliest time for such an end of the stream.
func closeTime() time.Time { return time.Now().Add(closeDelay) }

// ServeSocket upgrades the request to a websocket and serves it until it closes.
func (s *Server) ServeSocket(w http.ResponseWriter, r *http.Request) {
	if status := s.upgradeFault(r); status != 0 {
		http.Error(w, http.StatusText(status)+" (fault)", status)
		return
	}
	// Skip the origin check, because clients send https://web.whatsapp.com for any host. Disable compression, because
	// encrypted frames don't compress and the context costs 1 MB per connection.
	ws, err := websocket.Accept(w, r, &websocket.AcceptOptions{InsecureSkipVerify: true, CompressionMode: websocket.CompressionDisabled})
	if err != nil {
		return // Accept has written the response
	}
	ws.SetReadLimit(socket.MaxMessage)
	s.serve(ws, r.Host, referee.SocketOf(r))
}

// serve runs a connection from the handshake until it closes. host is the request's Host header.
func (s *Server) serve(ws socket.Websocket, host string, peer *referee.Socket) {
	c := &conn{peer: peer, host: host}
	c.Conn = socket.New(s.ctx, ws, socket.Host{
		Go: s.Go, Log: s.log, OnUnencodable: func(tag string) { s.recordUnencodable(c, tag) }, NoLinger: s.options.NoLinger,
	})
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		c.Close()
		return
	}
	s.wg.Add(1)
	s.conns[c] = struct{}{}
	s.mu.Unlock()
	defer s.wg.Done()

	err := s.runConn(c)
	c.End()
	s.unregister(c, err)
	c.Close()
}

// recordUnencodable records that the server built a stanza that no client could decode.
func (s *Server) recordUnencodable(c *conn, tag string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	ev := referee.Event{Kind: referee.KindFault, Detail: "emulator: unsound stanza not sent: " + tag}
	if c.device != nil {
		ev.Device = c.device.pn.String()
	}
	s.referee.Record(ev)
}

func (s *Server) runConn(c *conn) error {
	payload, static, err := c.Handshake(s.identity)
	if err != nil {
		if !isClosed(err) {
			s.referee.Record(referee.Event{Kind: referee.KindRefused, Detail: "handshake: " + err.Error()})
			s.log.Warn("handshake rejected", "err", err)
		}
		return err
	}
	if s.rejectedByFault(c, payload) {
		return s.waitEnd(c)
	}
	if payload.DevicePairingData != nil {
		err = s.startPairing(c, payload, static)
	} else {
		err = s.login(c, payload, static)
	}
	if err != nil {
		return err
	}
	s.startInitialSync(c)
	for {
		n, err := c.Read()
		if err != nil {
			return err
		}
		s.receive(c, n)
	}
}

// unregister cleans up after a connection has closed.
func (s *Server) unregister(c *conn, cause error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.conns, c)
	if c.pairing != nil {
		s.endPairingLocked(c.pairing)
	}
	d := c.device
	if d == nil {
		return
	}
	if d.conn == c {
		d.conn = nil
		reason := ""
		if !isClosed(cause) {
			reason = cause.Error()
		}
		d.record.Logout(c.login, reason)
	}
	if c.available {
		s.updatePresenceLocked(d.account)
	}
}

// hangUp closes a connection immediately. It unregisters the connection first, so that a quick reconnect doesn't count
// as an overlap.
func (s *Server) hangUp(c *conn) {
	s.mu.Lock()
	s.dropLocked(c, "closed by the server")
	s.mu.Unlock()
	c.Close()
}

func (s *Server) dropLocked(c *conn, reason string) {
	if d := c.device; d != nil && d.conn == c {
		d.conn = nil
		d.record.Logout(c.login, reason)
	}
	c.replaced = true
}

// fail sends a <failure> and closes the connection.
func (s *Server) fail(c *conn, code int, extra attrs) {
	c.Put(stanza.With(node{Tag: "failure", Attrs: attrs{"reason": strconv.Itoa(code), "location": "emu"}}, extra), closeTime())
	c.Finish()
}

// streamError sends a stream error no earlier than due, then closes the connection.
func streamError(c *conn, due time.Time, code string, content ...node) {
	n := node{Tag: "stream:error", Attrs: attrs{}}
	if code != "" {
		n.Attrs["code"] = code
	}
	if len(content) > 0 {
		n.Content = content
	}
	c.Put(n, due)
	c.Finish()
}

// streamEnd ends the stream without an error, as a server does when it shuts down.
func streamEnd(c *conn) {
	c.Put(node{Tag: "xmlstreamend"}, closeTime())
	c.Finish()
}

// isClosed reports whether err is the normal end of a connection.
func isClosed(err error) bool {
	if err == nil || errors.Is(err, context.Canceled) {
		return true
	}
	return websocket.CloseStatus(err) != -1 || isNetClosed(err)
}

func isNetClosed(err error) bool {
	for _, closed := range []error{io.EOF, io.ErrUnexpectedEOF, net.ErrClosed, syscall.ECONNRESET, syscall.EPIPE} {
		if errors.Is(err, closed) {
			return true
		}
	}
	return false
}
