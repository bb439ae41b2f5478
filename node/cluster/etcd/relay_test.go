package etcd

import (
	"net"
	"strings"
	"sync"
	"testing"
	"time"
)

// relay is a TCP proxy that can cut connections, stall them, or drop responses.
type relay struct {
	listener net.Listener
	gate     sync.RWMutex // held for writing to stall all traffic; guards lose
	lose     bool

	mu     sync.Mutex // guards the fields below
	target string     // "": close new connections
	conns  []net.Conn
	work   sync.WaitGroup
}

func newRelay(t *testing.T, target string) *relay {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	r := &relay{listener: l}
	r.to(target)
	r.work.Go(r.accept)
	t.Cleanup(func() {
		_ = l.Close()
		r.cut()
		r.work.Wait()
	})
	return r
}

func (r *relay) address() string { return "http://" + r.listener.Addr().String() }

func (r *relay) to(target string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.target = strings.TrimPrefix(target, "http://")
}

func (r *relay) loseReplies() { r.setLose(true) }

func (r *relay) setLose(lose bool) {
	r.gate.Lock()
	defer r.gate.Unlock()
	r.lose = lose
}

// stall blocks all traffic while f runs and for the given time afterwards.
func (r *relay) stall(f func(), after time.Duration) {
	r.gate.Lock()
	defer r.gate.Unlock()
	f()
	time.Sleep(after)
}

// heal stops dropping responses. It cuts the existing connections, which have lost data.
func (r *relay) heal(target string) {
	r.cut()
	r.setLose(false)
	r.to(target)
}

func (r *relay) cut() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.target = ""
	for _, c := range r.conns {
		_ = c.Close()
	}
	r.conns = nil
}

func (r *relay) accept() {
	for {
		near, err := r.listener.Accept()
		if err != nil {
			return
		}
		r.mu.Lock()
		target := r.target
		far, err := net.Dial("tcp", target)
		if target == "" || err != nil {
			r.mu.Unlock()
			_ = near.Close()
			continue
		}
		r.conns = append(r.conns, near, far)
		r.mu.Unlock()
		r.work.Go(func() { r.pass(far, near, false) })
		r.work.Go(func() { r.pass(near, far, true) })
	}
}

// pass copies from one connection to the other until either fails.
func (r *relay) pass(to, from net.Conn, replies bool) {
	defer to.Close()
	buf := make([]byte, 32<<10)
	for {
		n, err := from.Read(buf)
		if err != nil {
			return
		}
		r.gate.RLock()
		lost := r.lose && replies
		r.gate.RUnlock()
		if lost {
			continue
		}
		if _, err := to.Write(buf[:n]); err != nil {
			return
		}
	}
}
