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
	"session-manager/node/lib/testwait"
	"session-manager/router/call"
)

// A malformed frame closes its stream and leaves the server running.
func TestMalformedFrameClosesStream(t *testing.T) {
	address := startServer(t, ServerConfig{Serve: func(*call.Request) call.Response { return okResponse("") }})
	p := newPool(&dialer{}, 1<<20)
	head := func(action, cliente, key, id, args byte) string {
		return "\x00\x00\x00\x11\x00\x00\x00\x01" + string([]byte{action, 0, 0, 0, 0, 0, 0, 0, cliente, 0, 0, 9, 9, key, id, 0, args})
	}
	for name, text := range map[string]string{
		"too long":               "\xff\xff\xff\xff\x00\x00\x00\x01",
		"too short":              "\x00\x00\x00\x01\x00\x00\x00\x01x",
		"invalid account":        head(3, 0, 0, 0, 0),
		"key beyond frame":       head(3, 51, 1, 0, 0),
		"ID beyond frame":        head(3, 51, 0, 1, 0),
		"arguments beyond frame": head(3, 51, 0, 0, 1),
	} {
		to, err := p.connect(address)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := to.conn.Write([]byte(text)); err != nil {
			t.Fatal(err)
		}
		_ = to.conn.SetReadDeadline(time.Now().Add(testwait.Timeout))
		if b, err := to.in.ReadByte(); err == nil || strings.Contains(err.Error(), "timeout") {
			t.Errorf("%s: %q, %v", name, b, err)
		}
		_ = to.conn.Close()
	}
	// An unknown action gets 404.
	to, err := p.connect(address)
	if err != nil {
		t.Fatal(err)
	}
	defer to.conn.Close()
	_ = to.conn.SetReadDeadline(time.Now().Add(testwait.Timeout))
	for action, status := range map[byte]uint16{199: 404, 3: 200} {
		if _, err := to.conn.Write([]byte(head(action, 51, 0, 0, 0))); err != nil {
			t.Fatal(err)
		}
		number, length, err := readHeader(to.in, 1<<20)
		if err != nil || number != 1 {
			t.Fatal(number, err)
		}
		response, err := readPayload(to.in, length, nil)
		if err != nil || binary.BigEndian.Uint16(response) != status {
			t.Errorf("action %d: %q, %v", action, response, err)
		}
	}
}

// When the connection closes, a queued request fails as unsent and a partly written one as lost.
func TestLostStream(t *testing.T) {
	near, far := net.Pipe()
	s := newStream(near, bufio.NewReader(near), 1000)
	running := make(chan struct{})
	go func() { defer close(running); s.run() }()
	results := make(chan error, 2)
	sendOne := func() {
		results <- s.roundTrip(newPending().(*pending), newRequest(testwait.Timeout), time.Second)
	}
	go sendOne()
	if _, err := far.Read(make([]byte, 1)); err != nil { // the first request is now stuck in its write
		t.Fatal(err)
	}
	go sendOne()
	testwait.Eventually(t, "the second request to be queued", func() bool {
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
	if err := s.roundTrip(newPending().(*pending), newRequest(time.Second), time.Second); err != errNoStream {
		t.Errorf("closed stream: got %v, want errNoStream", err)
	}
}

// Requests time out at their own deadlines, in whatever order they were sent.
func TestRequestsTimeOutAtTheirDeadlines(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		s := newStream(near, bufio.NewReader(near), 1000)
		var work, calls sync.WaitGroup
		work.Go(s.run)
		work.Go(func() { _, _ = io.Copy(io.Discard, far) })
		started := time.Now()
		for _, after := range []time.Duration{20, 50, 10, 10, 0, 30, -5} {
			calls.Go(func() {
				err := s.roundTrip(newPending().(*pending), newRequest(after*time.Second), time.Second)
				if took := time.Since(started); err != errOverdue || took != max(after, 0)*time.Second {
					t.Errorf("%v after %v, want %v after %d s", err, took, errOverdue, after)
				}
			})
		}
		calls.Wait()
		s.mu.Lock()
		if !s.due.IsZero() || len(s.waiting) > 0 {
			t.Errorf("%d requests still wait, timer due at %v", len(s.waiting), s.due)
		}
		s.mu.Unlock()
		_ = far.Close()
		work.Wait()
	})
}

func TestFullStreamRejectsRequests(t *testing.T) {
	near, far := net.Pipe()
	defer far.Close()
	defer near.Close()
	s := newStream(near, bufio.NewReader(near), 1000)
	defer s.end(0)
	for range maxInFlight {
		if _, _, ok := s.register(newPending().(*pending), time.Now().Add(time.Minute)); !ok {
			t.Fatal("the stream rejected a request below its limit")
		}
	}
	if _, _, ok := s.register(newPending().(*pending), time.Now().Add(time.Minute)); ok {
		t.Error("the stream accepted a request above its limit")
	}
	o := newBatcher(near)
	o.queued = make([]byte, maxQueued+1)
	if _, ok := o.add(true, func(b []byte) []byte { return b }); ok {
		t.Error("the batcher accepted a frame above its limit")
	}
}
