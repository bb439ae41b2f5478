package sse

import (
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"sync"
	"time"
)

const (
	// StallTimeout is how long a write may block before the client is disconnected.
	StallTimeout = 30 * time.Second
	// finalWriteTimeout is how long the last write may take when a stream is being ended.
	finalWriteTimeout = time.Second
)

var errEnded = errors.New("the stream has ended")

// Receivers holds the connections over which this node streams events.
type Receivers struct {
	onPanic func(any)
	work    sync.WaitGroup

	mu     sync.Mutex // guards the fields below
	open   map[*receiver]struct{}
	byKey  map[string]int
	closed bool
}

// Credential is the API key that authorizes a stream.
type Credential struct {
	Key     string           // name of the key; "": no key is required
	Expires func() time.Time // returns when the presented secret ends, which a rotation changes; nil or zero: never
	Valid   func() bool      // reports whether the key still allows the stream
}

// NewReceivers returns an empty set. onPanic is called with the value of a panic, which ends only the stream concerned.
func NewReceivers(onPanic func(any)) *Receivers {
	return &Receivers{onPanic: onPanic, open: make(map[*receiver]struct{}), byKey: make(map[string]int)}
}

// receiver is a connection taken over from the HTTP server.
type receiver struct {
	conn       net.Conn
	credential Credential
	end        context.CancelFunc

	mu      sync.Mutex // guards the fields below and the order of write deadlines
	stopped bool
	expiry  *time.Timer // nil if the secret has no end
}

// Serve takes over a connection and returns immediately. It writes the response header and then the source's stream,
// until the source or the client ends it, the key expires, or Recheck finds that the key was revoked.
func (r *Receivers) Serve(conn net.Conn, head []byte, credential Credential, source Source) {
	ctx, end := context.WithCancel(context.Background())
	to := &receiver{conn: conn, credential: credential, end: end}
	if !r.add(to) {
		end()
		_ = conn.Close()
		return
	}
	to.check()  // the key may have changed before Recheck could see this stream
	go func() { // ends when the connection closes
		defer r.work.Done()
		to.listen()
	}()
	go func() {
		defer r.work.Done()
		defer r.remove(to)
		defer conn.Close()
		defer to.stop()
		defer func() {
			if p := recover(); p != nil {
				r.onPanic(p)
			}
		}()
		if _, err := to.Write(head); err == nil {
			_ = source(ctx, to) // the error is that of the connection
		}
	}()
}

func (r *Receivers) add(to *receiver) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return false
	}
	r.open[to] = struct{}{}
	r.byKey[to.credential.Key]++
	r.work.Add(2)
	return true
}

func (r *Receivers) remove(to *receiver) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.open, to)
	if r.byKey[to.credential.Key]--; r.byKey[to.credential.Key] == 0 {
		delete(r.byKey, to.credential.Key)
	}
}

// CountFor returns the number of streams of a key.
func (r *Receivers) CountFor(key string) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.byKey[key]
}

// Len returns the number of open streams.
func (r *Receivers) Len() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.open)
}

// Recheck ends the streams whose keys no longer allow them.
func (r *Receivers) Recheck() {
	for _, to := range r.all() {
		to.check()
	}
}

func (r *Receivers) all() []*receiver {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Collect(maps.Keys(r.open))
}

// Close ends all streams and waits for them, for finalWriteTimeout at most.
func (r *Receivers) Close() {
	r.mu.Lock()
	r.closed = true
	r.mu.Unlock()
	for _, to := range r.all() {
		to.stop()
	}
	r.work.Wait()
}

// check ends the stream if its key no longer allows it, and otherwise schedules its end.
func (c *receiver) check() {
	c.scheduleEnd() // first, because Expires doesn't know a secret that has just ended
	if !c.credential.Valid() {
		c.stop()
	}
}

func (c *receiver) scheduleEnd() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stopped || c.credential.Expires == nil {
		return
	}

	switch ends := c.credential.Expires(); {
	case ends.IsZero():
	case c.expiry == nil:
		c.expiry = time.AfterFunc(time.Until(ends), c.stop)
	default:
		c.expiry.Reset(time.Until(ends))
	}
}

// listen detects that the client has disconnected. It discards incoming data.
func (c *receiver) listen() {
	var b [64]byte
	for {
		if _, err := c.conn.Read(b[:]); err != nil {
			c.stop()
			return
		}
	}
}

// stop ends the stream after the event that is being written.
func (c *receiver) stop() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.stopped {
		c.stopped = true
		_ = c.conn.SetWriteDeadline(time.Now().Add(finalWriteTimeout)) // if this fails, so does the write
	}
	if c.expiry != nil {
		c.expiry.Stop()
	}
	c.end()
}

// Write writes b. It fails if the client doesn't read for longer than StallTimeout.
func (c *receiver) Write(b []byte) (int, error) {
	if err := c.extendDeadline(); err != nil {
		return 0, err
	}
	return c.conn.Write(b)
}

func (c *receiver) extendDeadline() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stopped {
		return errEnded
	}
	return c.conn.SetWriteDeadline(time.Now().Add(StallTimeout))
}
