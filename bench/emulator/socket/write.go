package socket

import (
	"context"
	"fmt"
	"time"

	"github.com/coder/websocket"
	waBinary "go.mau.fi/whatsmeow/binary"

	"session-manager/bench/emulator/stanza"
)

// outgoing is a queued frame.
type outgoing struct {
	node stanza.Node
	raw  []byte    // an unencrypted handshake frame
	due  time.Time // earliest time to write it
}

// Put queues a stanza without blocking. Stanzas are written in order, and none before its due time.
func (c *Conn) Put(n stanza.Node, due time.Time) { c.enqueue(outgoing{node: n, due: due}) }

func (c *Conn) putRaw(frame []byte) { c.enqueue(outgoing{raw: frame}) }

func (c *Conn) enqueue(o outgoing) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closing {
		return
	}
	c.queue = append(c.queue, o)
	c.restart = c.restart || o.node.Tag == "stream:error" && stanza.Text(&o.node, "code") == Restart
	c.startLocked()
}

// Finish closes the connection once the queue is written.
func (c *Conn) Finish() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closing = true
	c.startLocked()
}

// SkipLinger makes Finish close the socket directly behind the last stanza.
func (c *Conn) SkipLinger() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.abrupt = true
}

func (c *Conn) startLocked() {
	if !c.writing {
		c.writing = true
		c.host.Go(c.drain)
	}
}

func (c *Conn) drain() {
	for {
		c.mu.Lock()
		if len(c.queue) == 0 {
			c.queue = nil
			c.writing = false
			closing, timeout := c.closing, lingerTimeout
			if c.restart && !c.abrupt {
				timeout = restartTimeout
			} else if c.host.NoLinger || c.abrupt {
				timeout = 0
			}
			c.mu.Unlock()
			if closing {
				c.linger(timeout)
			}
			return
		}
		next := c.queue[0]
		c.queue = c.queue[1:]
		c.mu.Unlock()
		if err := c.write(next); err != nil {
			c.host.Log.Debug("write failed", "err", err)
			c.Close()
			c.mu.Lock()
			c.queue, c.closing = nil, true
			c.mu.Unlock()
		}
	}
}

func (c *Conn) write(o outgoing) error {
	if wait := time.Until(o.due); !o.due.IsZero() && wait > 0 {
		select {
		case <-time.After(wait):
		case <-c.ctx.Done():
			return c.ctx.Err()
		}
	}
	frame := o.raw
	if frame == nil {
		if !stanza.Encodable(&o.node) {
			c.host.OnUnencodable(o.node.Tag)
			return nil
		}
		plain, err := waBinary.Marshal(o.node)
		if err != nil {
			return err
		}
		frame = c.send.Seal(make([]byte, 3, 3+len(plain)+16), plain)
	} else {
		frame = append(make([]byte, 3, 3+len(frame)), frame...)
	}
	size := len(frame) - 3
	if size >= maxFrame {
		return fmt.Errorf("stanza of %d bytes", size)
	}
	frame[0], frame[1], frame[2] = byte(size>>16), byte(size>>8), byte(size)
	ctx, cancel := context.WithTimeout(c.ctx, writeTimeout)
	defer cancel()
	return c.ws.Write(ctx, websocket.MessageBinary, frame)
}

// linger gives the client time to read the last stanza and close the socket itself. Closing with unread data from the
// client would reset the connection and lose the stanza. whatsmeow also discards unprocessed stanzas when its socket
// closes, so it would miss a Restart.
func (c *Conn) linger(timeout time.Duration) {
	end := time.NewTimer(timeout)
	defer end.Stop()
	select {
	case <-c.ended:
	case <-c.ctx.Done():
	case <-end.C:
	}
	c.Close()
}

// Close closes the connection immediately. Unregister it first, or the close is attributed to the peer.
func (c *Conn) Close() {
	c.cancel()
	_ = c.ws.CloseNow()
}
