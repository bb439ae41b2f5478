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
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	if phone := s.Snapshot().Phone; phone != "+"+mine {
		t.Errorf("phone %q", phone)
	}
	sent, err := s.Send(context.Background(), keyedText("k1", "hola"))
	if err != nil {
		t.Fatal(err)
	}
	again, err := s.Send(context.Background(), keyedText("k1", "hola"))
	if err != nil || again.MessageID != sent.MessageID {
		t.Errorf("the same key again: %+v, %v", again, err)
	}
	if _, err := s.Send(context.Background(), keyedText("k1", "other")); !errors.Is(err, account.ErrKeyReused) {
		t.Errorf("the same key for another body: %v", err)
	}
	fx.eventually("the friend's phone to get it once", func() bool {
		inbox := fx.inbox(friend)
		return len(inbox) == 1 && inbox[0].Text == "hola" && inbox[0].ID == sent.MessageID && inbox[0].Copies == 1
	})
	id, err := fx.emu.SendMessage(friend, mine, "¿qué tal?")
	if err != nil {
		t.Fatal(err)
	}
	fx.eventually("the incoming message to be stored", func() bool {
		acct.mu.Lock()
		defer acct.mu.Unlock()
		return acct.incoming[id].Kind == "text"
	})
}

func TestRestartNeedsNoQR(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	s.Stop(ownership.ErrReleased)
	<-s.Done()
	if !errors.Is(s.Err(), ownership.ErrReleased) {
		t.Errorf("Err() = %v, want ErrReleased", s.Err())
	}
	if _, err := fx.emu.SendMessage(friend, mine, "while away"); err != nil {
		t.Fatal(err)
	}
	second := fx.start(acct)
	fx.waitState(second, account.Ready)
	fx.eventually("the offline message", func() bool {
		acct.mu.Lock()
		defer acct.mu.Unlock()
		return len(acct.incoming) == 1
	})
	if stats := fx.emu.Stats(); stats.Overlaps != 0 || stats.RatchetForks != 0 || stats.Undecryptable != 0 {
		t.Errorf("referee: %+v", stats)
	}
}

func TestUnstoredMessageIsRedelivered(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	acct.mu.Lock()
	acct.failPuts = 1
	acct.mu.Unlock()
	id, err := fx.emu.SendMessage(friend, mine, "important")
	if err != nil {
		t.Fatal(err)
	}
	fx.eventually("the first attempt", func() bool { acct.mu.Lock(); defer acct.mu.Unlock(); return acct.puts >= 1 })
	s.Stop(ownership.ErrReleased)
	<-s.Done()
	fx.waitState(fx.start(acct), account.Ready)
	fx.eventually("the redelivery", func() bool {
		acct.mu.Lock()
		defer acct.mu.Unlock()
		_, ok := acct.incoming[id]
		return ok
	})
}

// A store failure ends the connection before WhatsApp gets an acknowledgement, and the session doesn't log in until the
// store recovers. WhatsApp then redelivers the message.
func TestNoLoginWhileStoreIsUnavailable(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	setUnavailable := func(is bool) { acct.mu.Lock(); defer acct.mu.Unlock(); acct.unavailable = is }
	setUnavailable(true)
	logins := fx.emu.Devices()[0].Logins
	id, err := fx.emu.SendMessage(friend, mine, "important")
	if err != nil {
		t.Fatal(err)
	}
	if now := fx.waitState(s, account.DisconnectedRecoverable); now.LastError.Code != account.CodeStoreUnavailable {
		t.Errorf("last error %+v", now.LastError)
	}
	fx.eventually("several checks of the store", func() bool { return s.Snapshot().Attempts >= 3 })
	if now := fx.emu.Devices()[0].Logins; now != logins {
		t.Errorf("got %d logins while the store was unavailable, want 0", now-logins)
	}
	setUnavailable(false)
	fx.waitState(s, account.Ready)
	fx.eventually("the redelivery", func() bool {
		acct.mu.Lock()
		defer acct.mu.Unlock()
		_, ok := acct.incoming[id]
		return ok
	})
}

// The first session that sees the store recover wakes all others that are waiting for it.
func TestStoreRecoveryEndsWait(t *testing.T) {
	t.Parallel()
	recovered := make(chan struct{})
	hold := newHold(51)
	defer hold.End(ownership.ErrReleased)
	s := &Session{conn: conn.New(new(conn.Node), hold, nil, slog.Default()), state: new(stateTracker), recovered: recovered}
	close(recovered)
	forever := lifecycle.Span{Min: time.Hour, Max: time.Hour}
	if event := s.wait(lifecycle.Wait{For: forever, Store: true}); event != (lifecycle.StoreRecovered{}) {
		t.Errorf("got %T, want Returned", event)
	}
	if event := s.wait(lifecycle.Wait{For: lifecycle.Span{Min: 1, Max: 1}}); event != (lifecycle.Elapsed{}) {
		t.Errorf("wait without Store: got %T, want Elapsed", event)
	}
}
