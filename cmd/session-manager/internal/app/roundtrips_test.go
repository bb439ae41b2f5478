package app

import (
	"bytes"
	"context"
	"crypto/sha256"
	"io"
	"log/slog"
	"net"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/fault"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/session"
	"session-manager/node/store"
)

// roundTripProxy is a database proxy that counts round trips. A round trip starts with the first request after a
// response. The pool's ping of a connection that has been idle for a second doesn't count, because it depends on timing.
type roundTripProxy struct {
	listener net.Listener
	target   string
	wg       sync.WaitGroup

	mu       sync.Mutex // guards the fields below
	conns    []net.Conn
	requests []string // the printable part of each round trip's first request
}

func newRoundTripProxy(t *testing.T, target string) *roundTripProxy {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	p := &roundTripProxy{listener: l, target: target}
	p.wg.Go(func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			p.wg.Go(func() { p.serve(c) })
		}
	})
	t.Cleanup(func() {
		_ = l.Close()
		p.mu.Lock()
		for _, c := range p.conns {
			_ = c.Close()
		}
		p.mu.Unlock()
		p.wg.Wait()
	})
	return p
}

func (p *roundTripProxy) serve(c net.Conn) {
	defer c.Close()
	server, err := net.Dial("tcp", p.target)
	if err != nil {
		return
	}
	defer server.Close()
	p.mu.Lock()
	p.conns = append(p.conns, c, server)
	p.mu.Unlock()
	var idleMu sync.Mutex
	idle := true // no request since the last response
	p.wg.Go(func() {
		defer c.Close()
		for buffer := make([]byte, 64<<10); ; {
			n, err := server.Read(buffer)
			if err != nil {
				return
			}
			idleMu.Lock()
			idle = true
			idleMu.Unlock()
			if _, err := c.Write(buffer[:n]); err != nil {
				return
			}
		}
	})
	for buffer := make([]byte, 64<<10); ; {
		n, err := c.Read(buffer)
		if err != nil {
			return
		}
		idleMu.Lock()
		first := idle
		idle = false
		idleMu.Unlock()
		if first && !bytes.Contains(buffer[:n], []byte("-- ping")) {
			p.mu.Lock()
			p.requests = append(p.requests, printable(buffer[:n]))
			p.mu.Unlock()
		}
		if _, err := io.Copy(server, bytes.NewReader(buffer[:n])); err != nil {
			return
		}
	}
}

// printable returns the readable start of a request.
func printable(request []byte) string {
	return strings.Join(strings.Fields(strings.Map(func(r rune) rune {
		if r < ' ' || r > '~' {
			return ' '
		}
		return r
	}, string(request[:min(len(request), 300)]))), " ")
}

func (p *roundTripProxy) since(n int) []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return append([]string(nil), p.requests[n:]...)
}

// These limits count all round trips, including concurrent ones.
const (
	maxTripsToReady     = 4
	maxTripsOfFirstSend = 5 // the LID, the ratchets and related state, and the send; the acknowledgment is recorded concurrently
)

// Few round trips keep a session's start and first message fast when the database is far away.
func TestStartAndFirstSendNeedFewRoundTrips(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*testwait.Timeout)
	defer cancel()
	address, err := url.Parse(databases.URL(t))
	if err != nil {
		t.Fatal(err)
	}
	p := newRoundTripProxy(t, address.Host)
	address.Host = p.listener.Addr().String()
	discard := slog.New(slog.DiscardHandler)
	emu, err := emulator.New(emulator.Options{RootKeySeed: []byte("trips"), FewPrekeys: true})
	if err == nil {
		err = emu.Start("127.0.0.1:0")
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = emu.Close() })
	key := emu.RootKey()
	engine, err := session.NewEngine(session.Config{
		Endpoint: emu.About().Endpoint, RootKey: key[:], Timing: ownership.DefaultTiming(), Log: discard,
		Registerer: prometheus.NewRegistry()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(engine.Close)
	for _, number := range []string{"5491100000001", "5491100000002"} {
		if _, err := emu.AddPhone(number, "phone"); err != nil {
			t.Fatal(err)
		}
	}
	// The recipient sends no receipts, whose handling would add round trips at arbitrary times.
	if err := emu.SetFault(fault.Fault{Kind: fault.Away, Number: "5491100000002"}); err != nil {
		t.Fatal(err)
	}
	revision := int64(0)
	beforeStart := 0 // the number of round trips before the latest session started
	start := func() (*session.Session, func()) {
		s, err := store.Open(ctx, store.Config{URL: address.String(), Process: ownership.Process{Node: "n", Incarnation: "i"}, Log: discard})
		if err != nil {
			t.Fatal(err)
		}
		revision++
		token := ownership.Token{Generation: 1, Revision: revision}
		if _, _, err := s.Fences.Raise(ctx, 51, token, nil); err != nil {
			t.Fatal(err)
		}
		hold := ownership.NewHold(context.Background(), 51, token, ownership.NewLease(1, time.Now(), time.Hour, time.Second))
		beforeStart = len(p.since(0))
		sess := engine.Start(hold, unlimitedStore(s, hold))
		return sess, func() {
			sess.Stop(ownership.ErrReleased)
			<-sess.Done()
			hold.End(ownership.ErrReleased)
			_ = s.Close()
		}
	}
	waitForState := func(s *session.Session, state account.State) account.Snapshot {
		for {
			changed := s.Changed()
			if snapshot := s.Snapshot(); snapshot.State == state {
				return snapshot
			}
			select {
			case <-changed:
			case <-ctx.Done():
				t.Fatalf("timed out waiting for %s: %+v", state, s.Snapshot())
			}
		}
	}
	send := func(s *session.Session, text string) {
		t.Helper()
		if _, err := s.Send(ctx, account.Message{
			To: "5491100000002", Text: text, Key: "key-" + text, BodyHash: sha256.Sum256([]byte(text))}); err != nil {
			t.Fatal(err)
		}
	}
	first, stop := start()
	if _, err := emu.Scan(ctx, "5491100000001", waitForState(first, account.QRRequired).QR); err != nil {
		t.Fatal(err)
	}
	waitForState(first, account.Ready)
	send(first, "one")
	stop()

	second, stop := start()
	defer stop()
	waitForState(second, account.Ready)
	beforeSend := len(p.since(0))
	send(second, "two")
	requests := p.since(beforeSend)
	if beforeSend-beforeStart > maxTripsToReady || len(requests) > maxTripsOfFirstSend {
		t.Errorf("got %d round trips to READY and %d for the first send, want at most %d and %d:\n%s",
			beforeSend-beforeStart, len(requests), maxTripsToReady, maxTripsOfFirstSend, strings.Join(p.since(beforeStart), "\n"))
	}
}
