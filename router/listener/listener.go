package listener

import (
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"
)

// Limits holds the limits of one port.
type Limits struct {
	Max       int  // connections at a time; 0: no limit
	PerSource int  // connections from one address; 0: same as Max
	TLS       bool // the port uses TLS, so a plain-text rejection would be unreadable
}

const (
	// Quiet is how long a connection must have been silent before it can be closed to make room.
	Quiet = time.Second
	// MaxWait is how long a connection waits while its source is at its limit.
	MaxWait = 2 * time.Second

	interval      = 100 * time.Millisecond // length of a round
	quietRounds   = uint32(Quiet / interval)
	unreadRounds  = 1
	maxWaitRounds = uint32(MaxWait / interval)

	firstPause = 5 * time.Millisecond // first pause after a failed accept
	maxPause   = time.Second
	logEvery   = 10 * time.Second
)

// Listener accepts the connections of one port, within its limits.
//
// Invariants:
//   - A Conn is in conns from its accept to its Close.
//   - A Conn waits in source.waiting until it is admitted; from then on it counts for its source.
//   - Rounds advance only while a connection waits. Otherwise the timer is stopped.
type Listener struct {
	net.Listener
	port    string
	limits  Limits
	log     *slog.Logger
	metrics *Metrics

	closed   chan struct{}
	once     sync.Once
	work     sync.WaitGroup
	queued   chan struct{} // capacity 1: signals that queue isn't empty
	freed    chan struct{} // capacity 1: signals that a connection has been closed
	round    atomic.Uint32
	warnedAt time.Time // used only by run
	backoff  time.Duration

	mu      sync.Mutex // guards the fields below
	conns   map[*Conn]bool
	sources map[netip.Addr]*source
	queue   []*Conn // admitted connections that Accept hasn't returned yet
	full    bool    // a connection waits because the port is at its limit
	timer   *time.Timer
}

// New wraps a listener with limits. TCP connections that it accepts are of type *Conn. m may be nil.
func New(l net.Listener, port string, limits Limits, m *Metrics, log *slog.Logger) *Listener {
	if limits.PerSource == 0 || limits.Max > 0 && limits.PerSource > limits.Max {
		limits.PerSource = limits.Max
	}
	wrapped := &Listener{
		Listener: l, port: port, limits: limits, log: log, metrics: m, closed: make(chan struct{}),
		queued: make(chan struct{}, 1), freed: make(chan struct{}, 1),
		conns: make(map[*Conn]bool), sources: make(map[netip.Addr]*source),
	}
	wrapped.timer = time.AfterFunc(time.Hour, wrapped.nextRound)
	wrapped.timer.Stop()
	m.watch(wrapped)
	wrapped.work.Go(wrapped.run)
	return wrapped
}

// Accept returns the next admitted connection.
func (l *Listener) Accept() (net.Conn, error) {
	for {
		l.mu.Lock()
		if len(l.queue) > 0 {
			c := l.queue[0]
			l.queue = l.queue[1:]
			if len(l.queue) > 0 {
				notify(l.queued)
			}
			l.mu.Unlock()
			return c, nil
		}
		l.mu.Unlock()
		select {
		case <-l.queued:
		case <-l.closed:
			return nil, net.ErrClosed
		}
	}
}

// Close stops accepting and closes the connections that Accept hasn't returned.
func (l *Listener) Close() error {
	err := net.ErrClosed
	l.once.Do(func() {
		close(l.closed)
		err = l.Listener.Close()
		l.work.Wait()
		l.mu.Lock()
		l.timer.Stop()
		left := l.queue
		for _, s := range l.sources {
			left = append(left, s.waiting...)
		}
		l.queue = nil
		l.mu.Unlock()
		for _, c := range left {
			_ = c.Close()
		}
	})
	return err
}

func notify(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// run accepts connections until Close. It retries after any error, even a permanent one: a node with a broken port is still more
// useful than no node.
func (l *Listener) run() {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			if l.isClosed() {
				return
			}
			l.failed(err)
			continue
		}
		l.backoff = 0
		tcp, ok := c.(*net.TCPConn)
		if !ok {
			_ = c.Close() // only TCP is supported
			continue
		}
		l.admit(&Conn{TCPConn: tcp, listener: l, source: sourceOf(tcp)})
	}
}

func (l *Listener) isClosed() bool {
	select {
	case <-l.closed:
		return true
	default:
		return false
	}
}

// failed pauses after a failed accept. The pause doubles each time, and ends early when a connection is closed.
func (l *Listener) failed(err error) {
	l.metrics.failed(l.port)
	l.warn("accepting connections failed; retrying (check ulimit -n)", "err", err)
	l.backoff = min(max(2*l.backoff, firstPause), maxPause)
	l.wait(l.backoff)
}

func (l *Listener) wait(timeout time.Duration) {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-l.freed:
	case <-l.closed:
	}
}

// warn logs a warning at most once per logEvery.
func (l *Listener) warn(msg string, args ...any) {
	if now := time.Now(); now.Sub(l.warnedAt) >= logEvery {
		l.warnedAt = now
		l.log.Warn(msg, append(args, "port", l.port, "listen", l.Addr().String())...)
	}
}
