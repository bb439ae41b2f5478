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

// stream is a connection to another node that carries many calls at once. Each is answered as soon as the
// other node has its answer; a slow one keeps no other waiting.
//
// Half of what a hop costs are system calls, which the calls of a stream share. Where a stream is full, calls go by HTTP.
type stream struct {
	conn  net.Conn
	in    *bufio.Reader
	out   *batcher
	limit int // bytes of an answer

	mu      sync.Mutex // guards what follows
	last    uint32     // number of the last call
	waiting map[uint32]*pending
	ended   bool
	unbegun int         // number of the first batch of which nothing was written; known once the stream has ended
	alarm   *time.Timer // runs expire
	due     time.Time   // when alarm fires: at the first deadline of a call or before it; zero: it does not
}

// pending is a call in flight. They are pooled.
type pending struct {
	done     chan struct{} // capacity 1
	deadline time.Time
	answer   []byte // frame without its head
	err      error  // errLost, errOverdue
}

const (
	mostCalls    = 4096     // in flight on one stream
	streamBuffer = 16 << 10 // bytes that are read at once
)

var (
	errNoStream = errors.New("no stream")                       // nothing was done
	errUnsent   = errors.New("connection lost before the send") // nothing was done
	errLost     = errors.New("connection lost")                 // the request may have been carried out
	errOverdue  = errors.New("no answer in time")               // the request may have been carried out
)

func newPending() any { return &pending{done: make(chan struct{}, 1)} }

func newStream(conn net.Conn, in *bufio.Reader, limit int) *stream {
	s := &stream{conn: conn, in: in, out: newBatcher(conn), limit: limit, waiting: make(map[uint32]*pending)}
	s.alarm = time.AfterFunc(time.Hour, s.expire)
	s.alarm.Stop()
	return s
}

// ask sends a call and waits for its answer, until the call's deadline. p.answer is valid where it returns nil. The other node learns
// that so much time is left.
func (s *stream) ask(p *pending, q *call.Call, left time.Duration) error {
	number, alone, ok := s.book(p, q.Deadline)
	if !ok {
		return errNoStream
	}
	batch, ok := s.out.add(alone, func(b []byte) []byte { return appendCall(b, number, q, left) })
	if !ok {
		if s.take(number) == nil { // it was ended meanwhile: pending is pooled, so done must be empty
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

// book gives a call its number; ok is false if the stream has ended or is full. alone tells that no other call
// is in flight.
func (s *stream) book(c *pending, deadline time.Time) (number uint32, alone, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended || len(s.waiting) >= mostCalls {
		return 0, false, false
	}
	s.last++
	s.waiting[s.last], c.deadline, c.err = c, deadline, nil
	if s.due.IsZero() || deadline.Before(s.due) {
		s.wakeAt(deadline)
	}
	return s.last, len(s.waiting) == 1, true
}

// expire ends the calls whose time is up. All calls share one timer: nearly each is answered long before its
// deadline, and a timer for each would cost more than the rest of its bookkeeping.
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
		s.alarm.Reset(time.Until(t))
	}
}

// take removes the call of a number and returns it; nil if it is in flight no more.
func (s *stream) take(number uint32) *pending {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.waiting[number]
	delete(s.waiting, number)
	return c
}

// sent reports whether anything of a batch may have been written before the stream ended.
func (s *stream) sent(batch int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return batch < s.unbegun
}

// run carries calls and answers until the connection ends.
func (s *stream) run() {
	var writing sync.WaitGroup
	writing.Go(func() {
		if s.out.run() != nil {
			_ = s.conn.Close() // ends the reading
		}
	})
	for s.readAnswer() == nil {
	}
	_ = s.conn.Close() // nothing is written after this
	s.end(s.out.close())
	writing.Wait()
}

func (s *stream) readAnswer() error {
	number, length, err := readHead(s.in, s.limit)
	if err != nil {
		return err
	}
	c := s.take(number)
	if c == nil {
		_, err := s.in.Discard(length)
		return err
	}
	c.answer, err = readRest(s.in, length, c.answer)
	if err != nil {
		c.err = errLost
	}
	c.done <- struct{}{}
	return err
}

// end ends all calls in flight.
func (s *stream) end(unbegun int) {
	s.mu.Lock()
	s.ended, s.unbegun = true, unbegun
	lost := s.waiting
	s.waiting = nil
	s.alarm.Stop()
	s.mu.Unlock()
	for _, c := range lost {
		c.err = errLost
		c.done <- struct{}{}
	}
}

// batcher writes frames to a connection, and all that have gathered meanwhile in one system call: that is what
// makes a stream cheaper than a connection for each request. A frame that is alone is written by the goroutine
// that adds it, since waking another one would cost more than the write.
//
// Invariants:
//   - one goroutine writes at a time: the one that has set busy, and clears it;
//   - a goroutine that clears busy while frames are queued wakes run.
type batcher struct {
	conn net.Conn
	wake chan struct{} // capacity 1: there is something for run to do

	mu     sync.Mutex // guards what follows
	queued []byte     // frames
	spare  []byte     // the buffer of the last batch, once that is written
	batch  int        // number of the batch that is being queued
	busy   bool
	closed bool
	failed error // of a write; nothing is written after it
}

const (
	writeTime  = 25 * time.Second // for one batch: no caller waits longer for an answer
	mostQueued = 4 << 20          // bytes that may wait to be written
	mostSpare  = 64 << 10         // bytes of a buffer that is kept for the next use
)

func newBatcher(conn net.Conn) *batcher { return &batcher{conn: conn, wake: make(chan struct{}, 1)} }

// add queues the frame that write appends, and returns the number of its batch; ok is false if the batcher is
// closed or full. alone tells that no other frame is to be expected now.
func (w *batcher) add(alone bool, write func(b []byte) []byte) (batch int, ok bool) {
	w.mu.Lock()
	if w.closed || len(w.queued) > mostQueued {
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
	_ = w.conn.SetWriteDeadline(time.Now().Add(writeTime)) // where it fails, so does the write
	_, err := w.conn.Write(frames)
	w.mu.Lock()
	if w.spare = frames; cap(frames) > mostSpare {
		w.spare = nil
	}
	w.busy, w.failed = false, err
	again := len(w.queued) > 0 || w.closed || err != nil
	w.mu.Unlock()
	if again {
		w.notify()
	}
}

// run writes what is queued until close, when all is written, or until a write fails.
func (w *batcher) run() error {
	for range w.wake {
		runtime.Gosched() // goroutines that are ready to add a frame do so first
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

// close has add refuse all further frames; what is queued is still written. It returns the number of the first
// batch of which nothing has been written yet.
func (w *batcher) close() (batch int) {
	w.mu.Lock()
	w.closed = true
	batch = w.batch
	w.mu.Unlock()
	w.notify()
	return batch
}
