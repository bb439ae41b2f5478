package listener

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.uber.org/goleak"

	"session-manager/node/lib/testwait"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// failingListener is a listener whose first accepts return the given errors.
type failingListener struct {
	net.Listener
	errs  []error
	calls atomic.Int32
}

func (f *failingListener) Accept() (net.Conn, error) {
	if n := int(f.calls.Add(1)) - 1; n < len(f.errs) {
		return nil, &net.OpError{Op: "accept", Net: "tcp", Err: f.errs[n]}
	}
	return f.Listener.Accept()
}

// listenEcho starts an echo server on a bounded loopback listener whose first accepts fail with errs.
func listenEcho(t *testing.T, b Limits, errs ...error) *Listener {
	t.Helper()
	tcp, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l := New(&failingListener{Listener: tcp, errs: errs}, "test", b, NewMetrics(prometheus.NewRegistry()), slog.New(slog.DiscardHandler))
	var serving sync.WaitGroup
	serving.Go(func() {
		for {
			c, err := l.Accept()
			if err != nil {
				if !errors.Is(err, net.ErrClosed) {
					t.Error(err)
				}
				return
			}
			serving.Go(func() {
				defer c.Close()
				_, _ = io.Copy(c, struct{ io.Reader }{c})
			})
		}
	})
	t.Cleanup(func() {
		_ = l.Close()
		l.mu.Lock()
		var left []*Conn
		for c := range l.conns {
			left = append(left, c)
		}
		l.mu.Unlock()
		for _, c := range left {
			_ = c.Close()
		}
		serving.Wait()
	})
	return l
}

// dialFrom connects to the listener from a loopback address.
func dialFrom(t *testing.T, l *Listener, from string) net.Conn {
	t.Helper()
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}, Timeout: testwait.Timeout}
	c, err := d.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	_ = c.SetDeadline(time.Now().Add(testwait.Timeout))
	return c
}

// checkEcho returns an error unless the connection is served. A 503 response doesn't count.
func checkEcho(c net.Conn) error {
	if _, err := c.Write([]byte("x")); err != nil {
		return err
	}
	response := make([]byte, 1)
	if _, err := io.ReadFull(c, response); err != nil {
		return err
	}
	if response[0] != 'x' {
		return errors.New("refused")
	}
	return nil
}

// Accept is retried after every kind of error.
func TestAcceptIsRetriedAfterErrors(t *testing.T) {
	l := listenEcho(t, Limits{}, syscall.EMFILE, syscall.ENFILE, syscall.ECONNABORTED, syscall.ENOBUFS, syscall.EPROTO)
	if err := checkEcho(dialFrom(t, l, "127.0.0.1")); err != nil {
		t.Error(err)
	}
}

// When the port is at its limit, whether through one source or several, the next connection waits. It is served once another is
// closed or has been quiet for too long.
func TestConnectionWaitsWhilePortIsFull(t *testing.T) {
	for name, sources := range map[string]int{"one source": 1, "separate sources": 5} {
		t.Run(name, func(t *testing.T) {
			l := listenEcho(t, Limits{Max: 3})
			dialed := 0
			next := func() net.Conn {
				dialed++
				return dialFrom(t, l, fmt.Sprintf("127.0.0.%d", 1+dialed%sources))
			}
			var first []net.Conn
			for range 3 {
				c := next()
				if err := checkEcho(c); err != nil {
					t.Fatal(err)
				}
				first = append(first, c)
			}
			waits := next()
			_ = first[1].Close()
			if err := checkEcho(waits); err != nil {
				t.Errorf("after a connection was closed: %v", err)
			}
			if err := checkEcho(next()); err != nil {
				t.Errorf("with quiet connections to evict: %v", err)
			}
			if err := errors.Join(checkEcho(first[0]), checkEcho(first[2]), checkEcho(waits)); err == nil {
				t.Error("no connection was evicted")
			}
			l.mu.Lock()
			defer l.mu.Unlock()
			if len(l.conns) > 3 {
				t.Errorf("%d connections", len(l.conns))
			}
		})
	}
}

// One source can't take the share of others, however many connections it opens and however busy they are.
func TestBusySourceDoesNotBlockOthers(t *testing.T) {
	const maxConns, perSource = 12, 8
	l := listenEcho(t, Limits{Max: maxConns, PerSource: perSource})
	stop := make(chan struct{})
	var talking sync.WaitGroup
	defer talking.Wait()
	defer close(stop)
	served := make(chan struct{}, 2*maxConns)
	for i := range 2 * maxConns { // none is ever quiet, so none is evicted
		c := dialFrom(t, l, "127.0.0.1")
		talking.Go(func() {
			for first := true; checkEcho(c) == nil; first = false {
				if first {
					served <- struct{}{}
				}
				select {
				case <-stop:
					return
				case <-time.After(20 * time.Millisecond):
				}
			}
		})
		if i < perSource {
			<-served // a connection that has sent nothing would be evicted for those that follow
		}
	}
	for range maxConns - perSource {
		c := dialFrom(t, l, "127.0.0.2")
		for range 3 {
			if err := checkEcho(c); err != nil {
				t.Fatalf("another source: %v", err)
			}
		}
	}
	if n := len(served); n > 0 {
		t.Errorf("%d connections of one source are served, want %d", perSource+n, perSource)
	}
}

// Waiting connections use file descriptors, too. One source can't block others with any number of them.
func TestWaitingConnectionsDoNotBlockOthers(t *testing.T) {
	const maxConns, perSource = 12, 8
	l := listenEcho(t, Limits{Max: maxConns, PerSource: perSource})
	for range perSource {
		if err := checkEcho(dialFrom(t, l, "127.0.0.1")); err != nil {
			t.Fatal(err)
		}
	}
	for range 10 * maxConns {
		dialFrom(t, l, "127.0.0.1")
	}
	for rejections(t, l) < 10*maxConns-l.maxWaiting() {
		l.mu.Lock()
		n := len(l.conns)
		l.mu.Unlock()
		if n > perSource+l.maxWaiting() {
			t.Fatalf("one source has %d open connections; the port's limit is %d", n, maxConns)
		}
		time.Sleep(time.Millisecond)
	}
	if err := checkEcho(dialFrom(t, l, "127.0.0.2")); err != nil {
		t.Errorf("another source: %v", err)
	}
}

// rejections returns the number of rejected connections so far.
func rejections(t *testing.T, l *Listener) (n int) {
	t.Helper()
	families, err := l.metrics.registry.(*prometheus.Registry).Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() == "session_manager_connections_refused_total" {
			n = int(f.GetMetric()[0].GetCounter().GetValue())
		}
	}
	return n
}

// A connection gets a 503 response if its source is at its limit and has no quiet connection to evict.
func TestRejectedConnectionGets503(t *testing.T) {
	l := listenEcho(t, Limits{Max: 4, PerSource: 1})
	busy := dialFrom(t, l, "127.0.0.1")
	if err := checkEcho(busy); err != nil {
		t.Fatal(err)
	}
	stop := make(chan struct{})
	var talking sync.WaitGroup
	talking.Go(func() {
		for {
			select {
			case <-stop:
				return
			case <-time.After(20 * time.Millisecond):
				_ = checkEcho(busy)
			}
		}
	})
	defer talking.Wait()
	defer close(stop)
	second := dialFrom(t, l, "127.0.0.1")
	if _, err := io.WriteString(second, "GET /status HTTP/1.1\r\n\r\n"); err != nil {
		t.Fatal(err)
	}
	response, err := io.ReadAll(second)
	if err != nil || !strings.HasPrefix(string(response), "HTTP/1.1 503 ") || !strings.Contains(string(response), "Retry-After: 1\r\n") {
		t.Errorf("%q, %v", response, err)
	}
	if err := checkEcho(dialFrom(t, l, "127.0.0.2")); err != nil {
		t.Errorf("another source: %v", err)
	}
	_, text, _ := strings.Cut(tooBusy, "\r\n\r\n")
	if !strings.Contains(tooBusy, "Content-Length: "+strconv.Itoa(len(text))+"\r\n") ||
		!strings.HasSuffix(text, `,"retryable":true,"request_id":""}`) {
		t.Errorf("got %q, want the standard error and its length", tooBusy)
	}
}

// A hijacked connection, such as one from another node, is never evicted.
func TestHijackedConnectionIsNotEvicted(t *testing.T) {
	l := listenEcho(t, Limits{Max: 2})
	a, b := dialFrom(t, l, "127.0.0.1"), dialFrom(t, l, "127.0.0.1")
	if err := errors.Join(checkEcho(a), checkEcho(b)); err != nil {
		t.Fatal(err)
	}
	l.mu.Lock()
	for c := range l.conns {
		if c.RemoteAddr().String() == a.LocalAddr().String() {
			_ = c.SetDeadline(time.Time{})
		}
	}
	l.mu.Unlock()
	if err := checkEcho(dialFrom(t, l, "127.0.0.1")); err != nil {
		t.Fatal(err)
	}
	if err := checkEcho(a); err != nil {
		t.Errorf("hijacked connection: %v", err)
	}
	if err := checkEcho(b); err == nil {
		t.Error("the ordinary connection was not evicted")
	}
}

// All connections may end while another waits for room. Then there is none to evict.
func TestRoundWithNoConnectionsLeft(t *testing.T) {
	l := listenEcho(t, Limits{Max: 1})
	l.mu.Lock()
	l.full = true // as admit leaves it until it notices that they have ended
	l.mu.Unlock()
	done := make(chan struct{})
	go func() { // as the timer does: a panic would end the process
		defer close(done)
		l.nextRound()
	}()
	<-done
}

// A connection that was quiet when it was chosen for eviction, but has become busy since, is served.
func TestConnectionThatBecomesBusyIsNotEvicted(t *testing.T) {
	l := listenEcho(t, Limits{Max: 2})
	c := dialFrom(t, l, "127.0.0.1")
	if err := checkEcho(c); err != nil {
		t.Fatal(err)
	}
	l.mu.Lock()
	for conn := range l.conns {
		for conn.since.Load() == 0 {
			runtime.Gosched() // the echo was written, and the next Read is about to start
		}
	}
	l.round.Add(quietRounds + 1)
	chosen := l.evictable(l.largest(), 1, 1)
	l.mu.Unlock()
	if len(chosen) != 1 {
		t.Fatalf("%d connections were chosen", len(chosen))
	}
	if err := checkEcho(c); err != nil {
		t.Fatal(err)
	}
	if chosen[0].conn.evictIfQuiet(chosen[0].since) {
		t.Error("a busy connection was evicted")
	}
	if err := checkEcho(c); err != nil {
		t.Errorf("afterwards: %v", err)
	}
}
