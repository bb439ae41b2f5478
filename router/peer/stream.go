package peer

import (
	"bufio"
	"errors"
	"net"
	"runtime"
	"sync"
	"time"

	"session-manager/router/call"
)

// stream is a connection that multiplexes requests to another node. Responses arrive in any order, so a slow request
// doesn't delay others.
//
// System calls are half the cost of forwarding, and requests on a stream share them. When a stream is full, requests
// use exchanges.
type stream struct {
	conn  net.Conn
	in    *bufio.Reader
	out   *batcher
	limit int // maximum response size in bytes

	mu          sync.Mutex // guards the fields below
	last        uint32     // last request number used
	waiting     map[uint32]*pending
	ended       bool
	firstUnsent int         // first batch of which nothing was written; set when the stream ends
	timer       *time.Timer // runs expire
	due         time.Time   // when timer fires, no later than the earliest deadline; zero if it is stopped
}

// pending is a request in flight. Values are pooled.
type pending struct {
	done     chan struct{} // capacity 1
	deadline time.Time
	response []byte // frame payload
	err      error  // errLost or errOverdue
}

const (
	maxInFlight  = 4096     // per stream
	streamBuffer = 16 << 10 // read buffer size
)

var (
	errNoStream = errors.New("no stream")                        // the request was not sent
	errUnsent   = errors.New("connection lost before the send")  // the request was not sent
	errLost     = errors.New("connection lost")                  // the request may have run
	errOverdue  = errors.New("timed out waiting for a response") // the request may have run
)

func newPending() any { return &pending{done: make(chan struct{}, 1)} }

func newStream(conn net.Conn, in *bufio.Reader, limit int) *stream {
	s := &stream{conn: conn, in: in, out: newBatcher(conn), limit: limit, waiting: make(map[uint32]*pending)}
	s.timer = time.AfterFunc(time.Hour, s.expire)
	s.timer.Stop()
	return s
}

// roundTrip sends a request and waits for the response until the request's deadline. On success, p.response holds the
// payload. left is the timeout that is passed to the other node.
func (s *stream) roundTrip(p *pending, req *call.Request, left time.Duration) error {
	number, alone, ok := s.register(p, req.Deadline)
	if !ok {
		return errNoStream
	}
	batch, ok := s.out.add(alone, func(b []byte) []byte { return appendRequest(b, number, req, left) })
	if !ok {
		if s.take(number) == nil { // completed concurrently; drain done, because p will be reused
			<-p.done
		}
		return errNoStream
	}
	<-p.done
	if p.err == errLost && !s.sent(batch) {
		return errUnsent
	}
	return p.err
}

// register assigns a number to a request. ok is false if the stream has ended or is full, and alone is true if no other
// request is in flight.
func (s *stream) register(c *pending, deadline time.Time) (number uint32, alone, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended || len(s.waiting) >= maxInFlight {
		return 0, false, false
	}
	s.last++
	s.waiting[s.last], c.deadline, c.err = c, deadline, nil
	if s.due.IsZero() || deadline.Before(s.due) {
		s.wakeAt(deadline)
	}
	return s.last, len(s.waiting) == 1, true
}

// expire fails the requests that are past their deadlines. All requests share one timer, because nearly all finish
// early and a timer each would cost more than the rest of the bookkeeping.
func (s *stream) expire() {
	s.mu.Lock()
	defer s.mu.Unlock()
	now, next := time.Now(), time.Time{}
	for number, c := range s.waiting {
		switch {
		case !now.Before(c.deadline):
			delete(s.waiting, number)
			c.err = errOverdue
			c.done <- struct{}{}
		case next.IsZero() || c.deadline.Before(next):
			next = c.deadline
		}
	}
	s.wakeAt(next)
}

func (s *stream) wakeAt(t time.Time) {
	if s.due = t; !t.IsZero() {
		s.timer.Reset(time.Until(t))
	}
}

// take removes and returns the request with the given number, or nil if it is no longer in flight.
func (s *stream) take(number uint32) *pending {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.waiting[number]
	delete(s.waiting, number)
	return c
}

// sent reports whether any part of a batch may have been written before the stream ended.
func (s *stream) sent(batch int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return batch < s.firstUnsent
}

// run writes requests and reads responses until the connection closes.
func (s *stream) run() {
	var writing sync.WaitGroup
	writing.Go(func() {
		if s.out.run() != nil {
			_ = s.conn.Close() // stops the read loop
		}
	})
	for s.readResponse() == nil {
	}
	_ = s.conn.Close() // nothing is written after this
	s.end(s.out.close())
	writing.Wait()
}

func (s *stream) readResponse() error {
	number, length, err := readHeader(s.in, s.limit)
	if err != nil {
		return err
	}
	c := s.take(number)
	if c == nil {
		_, err := s.in.Discard(length)
		return err
	}
	c.response, err = readPayload(s.in, length, c.response)
	if err != nil {
		c.err = errLost
	}
	c.done <- struct{}{}
	return err
}

// end fails all requests in flight.
func (s *stream) end(firstUnsent int) {
	s.mu.Lock()
	s.ended, s.firstUnsent = true, firstUnsent
	lost := s.waiting
	s.waiting = nil
	s.timer.Stop()
	s.mu.Unlock()
	for _, c := range lost {
		c.err = errLost
		c.done <- struct{}{}
	}
}

// batcher writes all queued frames to a connection in one system call, which makes a stream cheaper than a connection
// per request. A lone frame is written by the goroutine that adds it, because waking another goroutine would cost more
// than the write.
//
// Invariants:
//   - Only the goroutine that set busy writes, and it clears busy afterwards.
//   - A goroutine that clears busy while frames are queued wakes run.
type batcher struct {
	conn net.Conn
	wake chan struct{} // capacity 1; wakes run

	mu     sync.Mutex // guards the fields below
	queued []byte     // frames
	spare  []byte     // buffer of the last written batch, for reuse
	batch  int        // number of the batch being queued
	busy   bool
	closed bool
	failed error // first write error; stops all writing
}

const (
	writeTimeout  = 25 * time.Second // per batch; no request has a longer timeout
	maxQueued     = 4 << 20          // bytes waiting to be written
	maxBufferSize = 64 << 10         // largest buffer kept for reuse, and largest body in a request frame
)

func newBatcher(conn net.Conn) *batcher { return &batcher{conn: conn, wake: make(chan struct{}, 1)} }

// add queues the frame that write appends, and returns its batch number. ok is false if the batcher is closed or full.
// The caller sets alone if it expects no other frame soon.
func (w *batcher) add(alone bool, write func(b []byte) []byte) (batch int, ok bool) {
	w.mu.Lock()
	if w.closed || len(w.queued) > maxQueued {
		w.mu.Unlock()
		return 0, false
	}
	w.queued = write(w.queued)
	batch = w.batch
	alone = alone && !w.busy
	w.mu.Unlock()
	if alone {
		w.flush()
	} else {
		w.notify()
	}
	return batch, true
}

func (w *batcher) notify() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// flush writes what is queued, unless another goroutine is writing.
func (w *batcher) flush() {
	w.mu.Lock()
	if w.busy || w.failed != nil || len(w.queued) == 0 {
		w.mu.Unlock()
		return
	}
	frames := w.queued
	w.queued, w.busy = w.spare[:0], true
	w.batch++
	w.mu.Unlock()
	_ = w.conn.SetWriteDeadline(time.Now().Add(writeTimeout)) // if this fails, so does the write
	_, err := w.conn.Write(frames)
	w.mu.Lock()
	if w.spare = frames; cap(frames) > maxBufferSize {
		w.spare = nil
	}
	w.busy, w.failed = false, err
	again := len(w.queued) > 0 || w.closed || err != nil
	w.mu.Unlock()
	if again {
		w.notify()
	}
}

// run writes queued frames until a write fails, or until the batcher is closed and the queue is empty.
func (w *batcher) run() error {
	for range w.wake {
		runtime.Gosched() // let runnable goroutines add their frames first
		w.flush()
		if ended, err := w.end(); ended {
			return err
		}
	}
	return nil
}

func (w *batcher) end() (ended bool, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.failed != nil || w.closed && !w.busy && len(w.queued) == 0, w.failed
}

// close rejects further frames; queued frames are still written. It returns the number of the first batch of which
// nothing has been written.
func (w *batcher) close() (batch int) {
	w.mu.Lock()
	w.closed = true
	batch = w.batch
	w.mu.Unlock()
	w.notify()
	return batch
}
