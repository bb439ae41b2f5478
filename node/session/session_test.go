package session

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/lifecycle"
)

func TestPairSendReceive(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	if phone := s.Snapshot().Phone; phone != "+"+mine {
		t.Errorf("phone %q", phone)
	}
	sent, err := s.Send(context.Background(), message("k1", "hola"))
	if err != nil {
		t.Fatal(err)
	}
	again, err := s.Send(context.Background(), message("k1", "hola"))
	if err != nil || again.MessageID != sent.MessageID {
		t.Errorf("the same key again: %+v, %v", again, err)
	}
	if _, err := s.Send(context.Background(), message("k1", "other")); !errors.Is(err, account.ErrKeyReused) {
		t.Errorf("the same key for another body: %v", err)
	}
	w.eventually("the friend's phone to get it once", func() bool {
		inbox := w.inbox(friend)
		return len(inbox) == 1 && inbox[0].Text == "hola" && inbox[0].ID == sent.MessageID && inbox[0].Copies == 1
	})
	id, err := w.emu.SendMessage(friend, mine, "¿qué tal?")
	if err != nil {
		t.Fatal(err)
	}
	w.eventually("the incoming message to be stored", func() bool {
		m.mu.Lock()
		defer m.mu.Unlock()
		return m.incoming[id].Kind == "text"
	})
}

func TestRestartNeedsNoQR(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	s.Stop(ownership.ErrReleased)
	<-s.Done()
	if !errors.Is(s.Err(), ownership.ErrReleased) {
		t.Errorf("ended with %v", s.Err())
	}
	if _, err := w.emu.SendMessage(friend, mine, "while away"); err != nil {
		t.Fatal(err)
	}
	second := w.start(m)
	w.waitFor(second, account.Ready)
	w.eventually("the offline message", func() bool {
		m.mu.Lock()
		defer m.mu.Unlock()
		return len(m.incoming) == 1
	})
	if stats := w.emu.Stats(); stats.Overlaps != 0 || stats.RatchetForks != 0 || stats.Undecryptable != 0 {
		t.Errorf("referee: %+v", stats)
	}
}

func TestUnstoredIncomingComesAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	m.mu.Lock()
	m.failPuts = 1
	m.mu.Unlock()
	id, err := w.emu.SendMessage(friend, mine, "important")
	if err != nil {
		t.Fatal(err)
	}
	w.eventually("the first attempt", func() bool { m.mu.Lock(); defer m.mu.Unlock(); return m.puts >= 1 })
	s.Stop(ownership.ErrReleased)
	<-s.Done()
	w.waitFor(w.start(m), account.Ready)
	w.eventually("the message to come again", func() bool {
		m.mu.Lock()
		defer m.mu.Unlock()
		_, ok := m.incoming[id]
		return ok
	})
}

// A store failure ends the connection before WhatsApp gets an acknowledgement, and no login is tried until the store is
// back. Then WhatsApp delivers the message again.
func TestNoLoginWhileTheStoreIsAway(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	away := func(is bool) { m.mu.Lock(); defer m.mu.Unlock(); m.away = is }
	away(true)
	logins := w.emu.Devices()[0].Logins
	id, err := w.emu.SendMessage(friend, mine, "important")
	if err != nil {
		t.Fatal(err)
	}
	if now := w.waitFor(s, account.DisconnectedRecoverable); now.LastError.Code != account.CodeStoreUnavailable {
		t.Errorf("last error %+v", now.LastError)
	}
	w.eventually("a few looks at the store", func() bool { return s.Snapshot().Attempts >= 3 })
	if now := w.emu.Devices()[0].Logins; now != logins {
		t.Errorf("%d logins while the store is away", now-logins)
	}
	away(false)
	w.waitFor(s, account.Ready)
	w.eventually("the message to come again", func() bool {
		m.mu.Lock()
		defer m.mu.Unlock()
		_, ok := m.incoming[id]
		return ok
	})
}

// The first session that finds the store back wakes all others that wait for it.
func TestAStoreThatReturnsEndsTheWait(t *testing.T) {
	t.Parallel()
	returned := make(chan struct{})
	hold := newHold(51)
	defer hold.End(ownership.ErrReleased)
	s := &Session{conn: conn.New(new(conn.Node), hold, nil, slog.Default()), state: new(stateTracker), returned: returned}
	close(returned)
	forever := lifecycle.Span{Least: time.Hour, Most: time.Hour}
	if event := s.wait(lifecycle.Wait{For: forever, Store: true}); event != (lifecycle.Returned{}) {
		t.Errorf("the wait ended with %T", event)
	}
	if event := s.wait(lifecycle.Wait{For: lifecycle.Span{Least: 1, Most: 1}}); event != (lifecycle.Elapsed{}) {
		t.Errorf("a wait for something else ended with %T", event)
	}
}
