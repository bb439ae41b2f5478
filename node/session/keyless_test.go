package session

import (
	"context"
	"crypto/sha256"
	"errors"
	"sync"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/keyed"
)

// sendKeyless sends like a caller without an idempotency key.
func sendKeyless(s *Session, text string) (key string, sent account.Sent, err error) {
	m := keyedText(autokey.NewKey(), text)
	sent, err = s.Send(context.Background(), m)
	return m.Key, sent, err
}

// A keyless send with the same body counts as a retry only while the first one's outcome is unknown to its caller. This
// holds across owners.
func TestKeylessRetryKeepsMessageID(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	_, first, err := sendKeyless(s, "warm") // the response is never reported as delivered
	if err != nil {
		t.Fatal(err)
	}
	if _, again, err := sendKeyless(s, "warm"); err != nil || again.MessageID != first.MessageID {
		t.Errorf("undelivered response: got %+v, then %+v, %v; want the same ID", first, again, err)
	}
	key, first, err := sendKeyless(s, "known")
	if err != nil {
		t.Fatal(err)
	}
	s.ResponseDelivered(key)
	if _, other, err := sendKeyless(s, "known"); err != nil || other.MessageID == first.MessageID {
		t.Errorf("delivered response: got %+v, then %+v, %v; want a new ID", first, other, err)
	}
	// The acknowledgement is lost, so the outcome is unknown.
	fx.emu.SetFault(fault.Fault{Kind: "lose_ack", Number: mine})
	fx.engine.node.AckTimeout.Set(shortTimeout)
	interrupted := keyedText(autokey.NewKey(), "lost")
	if _, err := s.Send(fx.cancelAfter(referee.KindMessage), interrupted); !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Fatalf("%v", err)
	}
	fx.engine.node.AckTimeout.Set(conn.AckTimeout)
	repeat := keyedText(autokey.NewKey(), "lost")
	if isRetry, _ := s.keyed.IsRetry(t.Context(), repeat.Key, repeat.BodyHash); !isRetry { // otherwise pacing would delay the retry
		t.Error("IsRetry = false, want true")
	}
	fx.emu.ClearFaults()
	s.Stop(ownership.ErrReleased)
	<-s.Done()
	next := fx.start(acct)
	fx.waitState(next, account.Ready)
	key, lost, err := sendKeyless(next, "lost")
	if err != nil {
		t.Fatal(err)
	}
	fx.eventually("exactly one copy of the message", func() bool {
		shown := 0
		for _, in := range fx.inbox(friend) {
			if in.Text == "lost" {
				shown++
				if in.ID != lost.MessageID {
					t.Fatalf("the phone shows ID %s, but the response has %s", in.ID, lost.MessageID)
				}
			}
		}
		return shown == 1
	})
	next.ResponseDelivered(key)
	if _, other, err := sendKeyless(next, "lost"); err != nil || other.MessageID == lost.MessageID {
		t.Errorf("delivered response: got %+v, then %+v, %v; want a new ID", lost, other, err)
	}
}

// Concurrent sends with one body are separate messages if each caller gets its response.
func TestConcurrentKeylessSendsAreDistinct(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	var mu sync.Mutex
	ids := map[string]bool{}
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			key, sent, err := sendKeyless(s, "hola")
			if err != nil {
				t.Error(err)
			}
			s.ResponseDelivered(key)
			mu.Lock()
			defer mu.Unlock()
			ids[sent.MessageID] = true
		})
	}
	all.Wait()
	if len(ids) != 8 {
		t.Errorf("got %d messages, want 8", len(ids))
	}
	if !s.keyed.Unconfirmed.IsEmpty() {
		t.Error("sends are still tracked after all responses were delivered")
	}
}

// A stored send may already have been transmitted. If reading it fails, the outcome is unknown, and the same body
// counts as a retry.
func TestUnreadableStoredSendHasUnknownOutcome(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	first := keyedText(autokey.NewKey(), "hola")
	stored := account.Send{
		Key: first.Key, MessageID: keyed.MessageID(s.conn.Hold.Cliente(), first.Key, first.BodyHash), BodyHash: first.BodyHash,
	}
	setReadError := func(err error) {
		acct.mu.Lock()
		defer acct.mu.Unlock()
		acct.sends[first.Key], acct.readSendErr = stored, err
	}
	setReadError(account.ErrStoreUnavailable)
	if _, err := s.Send(context.Background(), first); !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Errorf("got %v, want ErrUnknownOutcome", err)
	}
	setReadError(nil)
	if _, again, err := sendKeyless(s, "hola"); err != nil || again.MessageID != stored.MessageID {
		t.Errorf("got %+v, %v; want ID %s", again, err, stored.MessageID)
	}
}

// The next owner records that a previous owner's response was delivered, both before and after it has loaded the
// account.
func TestNextOwnerRecordsDeliveredResponses(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	texts := []string{"before", "after"}
	keys, ids := make([]string, 2), make([]string, 2)
	for i, text := range texts {
		key, sent, err := sendKeyless(s, text)
		if err != nil {
			t.Fatal(err)
		}
		keys[i], ids[i] = key, sent.MessageID
	}
	stopNow(t, s)
	g := gatedAccount{acct, make(chan struct{})}
	next := fx.start(g)
	next.ResponseDelivered(keys[0])
	close(g.gate)
	fx.waitState(next, account.Ready)
	next.ResponseDelivered(keys[1])
	if acct.mu.Lock(); len(acct.delivered) != 2 {
		t.Errorf("the store has %d delivered responses, want 2", len(acct.delivered))
	}
	acct.mu.Unlock()
	for i, text := range texts {
		if _, other, err := sendKeyless(next, text); err != nil || other.MessageID == ids[i] {
			t.Errorf("%s: got the first message's ID or error %v, want a new ID", text, err)
		}
	}
}

func TestFindSendFindsEarlierAttempts(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	hash := sha256.Sum256([]byte("hola"))
	if _, err := s.Send(t.Context(), account.Message{To: friend, Text: "hola", Key: "sent", BodyHash: hash}); err != nil {
		t.Fatal(err)
	}
	for key, want := range map[string]bool{"sent": true, "new": false} {
		find := account.FindSend{Key: key, BodyHash: hash}
		if err := s.Do(t.Context(), &find); err != nil || find.Found != want {
			t.Errorf("%s: %v, %v", key, find.Found, err)
		}
	}
}
