// Package socket implements a client connection: the framing on the websocket, the Noise handshake and the stanzas that
// follow. It keeps no state about the client's identity. Start with Conn.
package socket

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/coder/websocket"

	"session-manager/bench/emulator/noise"
	"session-manager/bench/emulator/stanza"
)

// MaxMessage is the maximum size of a websocket message.
const MaxMessage = maxFrame + 64

const (
	maxFrame       = 1 << 24 // the length prefix has three bytes
	lingerTimeout  = 500 * time.Millisecond
	restartTimeout = 20 * time.Second // time for a client to close the socket after Restart
	writeTimeout   = 90 * time.Second // a paused client's socket stays open until the client is replaced or killed
)

// Restart is the stream error code that asks a client to reconnect, as after pairing.
const Restart = "515"

var errHeader = errors.New("connection header")

// Websocket is the part of a websocket that a Conn uses.
type Websocket interface {
	Read(context.Context) (websocket.MessageType, []byte, error)
	Write(context.Context, websocket.MessageType, []byte) error
	CloseNow() error
}

// Host holds what a Conn needs from its server.
type Host struct {
	Go            func(func()) bool // starts a goroutine that the server waits for
	Log           *slog.Logger
	OnUnencodable func(tag string) // called for a stanza that was dropped because it can't be encoded

	NoLinger bool // Finish closes right after the last stanza, except after Restart
}

// Conn is a client connection. The HTTP handler's goroutine reads from it. A writer goroutine runs only while the queue
// isn't empty, so an idle connection costs one goroutine.
type Conn struct {
	host   Host
	ws     Websocket
	ctx    context.Context
	cancel context.CancelFunc
	rest   []byte // bytes read but not yet consumed

	receive, send *noise.Cipher // set once by the handshake, before any other use

	ended chan struct{} // closed when reading has ended

	mu      sync.Mutex // guards the fields below; a leaf lock
	queue   []outgoing
	writing bool
	closing bool // close after the queue is written
	abrupt  bool // see SkipLinger
	restart bool // Restart was queued
}

// New returns a connection over an open websocket. Canceling ctx ends it.
func New(ctx context.Context, ws Websocket, host Host) *Conn {
	c := &Conn{host: host, ws: ws, ended: make(chan struct{})}
	c.ctx, c.cancel = context.WithCancel(ctx)
	return c
}

// readFrame returns the next frame, which may span websocket messages.
func (c *Conn) readFrame(ctx context.Context) ([]byte, error) {
	header, err := c.readN(ctx, 3)
	if err != nil {
		return nil, err
	}
	return c.readN(ctx, int(header[0])<<16|int(header[1])<<8|int(header[2]))
}

func (c *Conn) readN(ctx context.Context, n int) ([]byte, error) {
	for len(c.rest) < n {
		kind, data, err := c.ws.Read(ctx)
		if err != nil {
			return nil, err
		}
		if kind != websocket.MessageBinary {
			return nil, fmt.Errorf("%w: a text message", errHeader)
		}
		c.rest = append(c.rest, data...)
	}
	out := c.rest[:n:n]
	c.rest = c.rest[n:]
	if len(c.rest) == 0 {
		c.rest = nil
	}
	return out, nil
}

// readHeader reads the connection header: "WA", magic 6, dictionary 3. It skips an optional routing prefix (45 44 00 01
// and a frame), which isn't part of the handshake.
func (c *Conn) readHeader(ctx context.Context) ([]byte, error) {
	header, err := c.readN(ctx, 4)
	if err != nil {
		return nil, err
	}
	if string(header) == "ED\x00\x01" {
		if _, err = c.readFrame(ctx); err != nil {
			return nil, err
		}
		if header, err = c.readN(ctx, 4); err != nil {
			return nil, err
		}
	}
	if string(header) != "WA\x06\x03" {
		return header, fmt.Errorf("%w % x: want 57 41 06 03 (another version has other token tables)", errHeader, header)
	}
	return header, nil
}

// Read returns the next stanza.
func (c *Conn) Read() (*stanza.Node, error) {
	frame, err := c.readFrame(c.ctx)
	if err != nil {
		return nil, err
	}
	plain, err := c.receive.Open(frame)
	if err != nil {
		return nil, err
	}
	return stanza.Decode(plain)
}

// End marks reading as ended. The reader calls it once.
func (c *Conn) End() { close(c.ended) }

// HasEnded reports whether reading has ended.
func (c *Conn) HasEnded() bool {
	select {
	case <-c.ended:
		return true
	default:
		return false
	}
}

// Done returns a channel that is closed when the connection closes.
func (c *Conn) Done() <-chan struct{} { return c.ctx.Done() }
