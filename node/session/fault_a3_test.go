package session

import (
	"context"
	"errors"
	"sync"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/send"
)

// sendKeyless sends like a caller without an idempotency key.
func sendKeyless(s *Session, text string) (key string, sent account.Sent, err error) {
	m := message(autokey.NewKey(), text)
	sent, err = s.Send(context.Background(), m)
	return m.Key, sent, err
}

// Only after an unknown outcome is the same body without a key the same message, for this owner and the next.
func TestFaultA3TheSameBodyKeepsItsID(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	_, first, err := sendKeyless(s, "warm") // never reported as answered
	if err != nil {
		t.Fatal(err)
	}
	if _, again, err := sendKeyless(s, "warm"); err != nil || again.MessageID != first.MessageID {
		t.Errorf("nobody was told: %+v, then %+v, %v", first, again, err)
	}
	key, first, err := sendKeyless(s, "known")
	if err != nil {
		t.Fatal(err)
	}
	s.Answered(key)
	if _, other, err := sendKeyless(s, "known"); err != nil || other.MessageID == first.MessageID {
		t.Errorf("the same on purpose: %+v, then %+v, %v", first, other, err)
	}
	// The acknowledgement is lost, so the outcome is unknown.
	w.emu.SetFault(fault.Fault{Kind: "lose_ack", Number: mine})
	w.engine.node.AckTimeout.Set(shortTimeout)
	if _, err := s.Send(w.until(referee.KindMessage), message(autokey.NewKey(), "lost")); !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Fatalf("%v", err)
	}
	w.engine.node.AckTimeout.Set(conn.AckTimeout)
	repeat := message(autokey.NewKey(), "lost")
	if isRetry, _ := s.sender.IsRetry(t.Context(), &repeat); !isRetry { // else the pace of messages would hold up the repeat
		t.Error("a repeat counts as another message")
	}
	w.emu.ClearFaults()
	s.Stop(ownership.ErrReleased)
	<-s.Done()
	next := w.start(m)
	w.waitFor(next, account.Ready)
	key, lost, err := sendKeyless(next, "lost")
	if err != nil {
		t.Fatal(err)
	}
	w.eventually("one message, once", func() bool {
		shown := 0
		for _, in := range w.inbox(friend) {
			if in.Text == "lost" {
				shown++
				if in.ID != lost.MessageID {
					t.Fatalf("shown as %s, answered as %s", in.ID, lost.MessageID)
				}
			}
		}
		return shown == 1
	})
	next.Answered(key)
	if _, other, err := sendKeyless(next, "lost"); err != nil || other.MessageID == lost.MessageID {
		t.Errorf("the same on purpose: %+v, then %+v, %v", lost, other, err)
	}
}

// Concurrent sends of one body are separate messages if each caller gets its answer.
func TestFaultA3SeveralAtOnceAreSeveral(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	var mu sync.Mutex
	ids := map[string]bool{}
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			key, sent, err := sendKeyless(s, "hola")
			if err != nil {
				t.Error(err)
			}
			s.Answered(key)
			mu.Lock()
			defer mu.Unlock()
			ids[sent.MessageID] = true
		})
	}
	all.Wait()
	if len(ids) != 8 {
		t.Errorf("%d messages of 8", len(ids))
	}
	if !s.sender.Unconfirmed.IsEmpty() {
		t.Error("sends are still tracked after all responses were delivered")
	}
}

// A stored send may have left earlier. If reading it fails, the outcome is unknown, and the same body is the same
// message.
func TestFaultA3WhatStandsMayHaveLeft(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	first := message(autokey.NewKey(), "hola")
	stands := account.Send{
		Key: first.Key, MessageID: send.MessageID(s.conn.Hold.Cliente(), first.Key, first.BodyHash), BodyHash: first.BodyHash,
	}
	look := func(err error) { m.mu.Lock(); defer m.mu.Unlock(); m.sends[first.Key], m.lookErr = stands, err }
	look(account.ErrStoreUnavailable)
	if _, err := s.Send(context.Background(), first); !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Errorf("it may have left before: %v", err)
	}
	look(nil)
	if _, again, err := sendKeyless(s, "hola"); err != nil || again.MessageID != stands.MessageID {
		t.Errorf("%+v, %v, want the ID %s", again, err, stands.MessageID)
	}
}

// The next owner accepts reports of answers that a previous owner gave, before and after it has read the store.
func TestFaultA3TheNextOwnerIsTold(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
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
	g := gated{m, make(chan struct{})}
	next := w.start(g)
	next.Answered(keys[0])
	close(g.gate)
	w.waitFor(next, account.Ready)
	next.Answered(keys[1])
	if m.mu.Lock(); len(m.told) != 2 {
		t.Errorf("the store knows of %d of 2", len(m.told))
	}
	m.mu.Unlock()
	for i, text := range texts {
		if _, other, err := sendKeyless(next, text); err != nil || other.MessageID == ids[i] {
			t.Errorf("%s: the same on purpose has the ID of the first, %v", text, err)
		}
	}
}
