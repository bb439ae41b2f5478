package peer

import (
	"bufio"
	"encoding/binary"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
	"session-manager/router/call"
)

// Nonsense ends a stream, and nothing else.
func TestHostileStream(t *testing.T) {
	address := port(t, ServerConfig{Serve: func(*call.Call) call.Answer { return answering("") }})
	p := newPool(&dialer{}, 1<<20)
	head := func(action, cliente, key, id, args byte) string {
		return "\x00\x00\x00\x11\x00\x00\x00\x01" + string([]byte{action, 0, 0, 0, 0, 0, 0, 0, cliente, 0, 0, 9, 9, key, id, 0, args})
	}
	for name, text := range map[string]string{
		"too long":         "\xff\xff\xff\xff\x00\x00\x00\x01",
		"too short":        "\x00\x00\x00\x01\x00\x00\x00\x01x",
		"no such cliente":  head(3, 0, 0, 0, 0),
		"key beyond frame": head(3, 51, 1, 0, 0),
		"ID beyond frame":  head(3, 51, 0, 1, 0),
		"arguments beyond": head(3, 51, 0, 0, 1),
	} {
		to, err := p.connect(address)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := to.conn.Write([]byte(text)); err != nil {
			t.Fatal(err)
		}
		_ = to.conn.SetReadDeadline(time.Now().Add(20 * time.Second))
		if b, err := to.in.ReadByte(); err == nil || strings.Contains(err.Error(), "timeout") {
			t.Errorf("%s: %q, %v", name, b, err)
		}
		_ = to.conn.Close()
	}
	// An action of a later release is answered 404.
	to, err := p.connect(address)
	if err != nil {
		t.Fatal(err)
	}
	defer to.conn.Close()
	_ = to.conn.SetReadDeadline(time.Now().Add(20 * time.Second))
	for action, status := range map[byte]uint16{199: 404, 3: 200} {
		if _, err := to.conn.Write([]byte(head(action, 51, 0, 0, 0))); err != nil {
			t.Fatal(err)
		}
		number, length, err := readHead(to.in, 1<<20)
		if err != nil || number != 1 {
			t.Fatal(number, err)
		}
		answer, err := readRest(to.in, length, nil)
		if err != nil || binary.BigEndian.Uint16(answer) != status {
			t.Errorf("action %d: %q, %v", action, answer, err)
		}
	}
}

// What was not written when the connection ended was not sent; what was, may have been.
func TestLostStream(t *testing.T) {
	near, far := net.Pipe()
	s := newStream(near, bufio.NewReader(near), 1000)
	running := make(chan struct{})
	go func() { defer close(running); s.run() }()
	results := make(chan error, 2)
	askOne := func() {
		results <- s.ask(newPending().(*pending), asking(5*time.Second), time.Second)
	}
	go askOne()
	if _, err := far.Read(make([]byte, 1)); err != nil { // the first is being written, and goes no further
		t.Fatal(err)
	}
	go askOne()
	eventually(t, "the second is queued", func() bool {
		s.out.mu.Lock()
		defer s.out.mu.Unlock()
		return len(s.out.queued) > 0
	})
	_ = far.Close()
	got := map[error]int{}
	got[<-results]++
	got[<-results]++
	if got[errLost] != 1 || got[errUnsent] != 1 {
		t.Errorf("%v", got)
	}
	<-running
	if err := s.ask(newPending().(*pending), asking(time.Second), time.Second); err != errNoStream {
		t.Errorf("after the end: %v", err)
	}
}

// A call that nobody answers ends at its deadline, in whatever order they have them.
func TestCallsEndAtTheirDeadlines(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		s := newStream(near, bufio.NewReader(near), 1000)
		var work, calls sync.WaitGroup
		work.Go(s.run)
		work.Go(func() { _, _ = io.Copy(io.Discard, far) })
		begun := time.Now()
		for _, after := range []time.Duration{20, 50, 10, 10, 0, 30, -5} {
			calls.Go(func() {
				err := s.ask(newPending().(*pending), asking(after*time.Second), time.Second)
				if took := time.Since(begun); err != errOverdue || took != max(after, 0)*time.Second {
					t.Errorf("%v after %v, want %v after %d s", err, took, errOverdue, after)
				}
			})
		}
		calls.Wait()
		s.mu.Lock()
		if !s.due.IsZero() || len(s.waiting) > 0 {
			t.Errorf("%d calls wait until %v", len(s.waiting), s.due)
		}
		s.mu.Unlock()
		_ = far.Close()
		work.Wait()
	})
}

// A stream takes so many calls and no more.
func TestFullStream(t *testing.T) {
	near, far := net.Pipe()
	defer far.Close()
	defer near.Close()
	s := newStream(near, bufio.NewReader(near), 1000)
	defer s.end(0)
	for range mostCalls {
		if _, _, ok := s.book(newPending().(*pending), time.Now().Add(time.Minute)); !ok {
			t.Fatal("it is full too early")
		}
	}
	if _, _, ok := s.book(newPending().(*pending), time.Now().Add(time.Minute)); ok {
		t.Error("it takes one too many")
	}
	o := newBatcher(near)
	o.queued = make([]byte, mostQueued+1)
	if _, ok := o.add(true, func(b []byte) []byte { return b }); ok {
		t.Error("more bytes are queued than may be")
	}
}
