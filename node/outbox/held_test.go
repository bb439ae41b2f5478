package outbox

import (
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
)

// limitNewChats makes all chats but the known ones wait until the given time.
func (a *fakeAccount) limitNewChats(until time.Time, known ...string) {
	a.set(func() {
		a.nextNewChat = until
		a.before = func(m *account.Message) error {
			if slices.Contains(known, m.To) || !until.After(time.Now()) {
				return nil
			}
			return &account.NewChatError{Reason: account.WaitNewChatLimit, Until: until}
		}
	})
}

func TestHeldItemsCostNothingUntilTheLimitEnds(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		end := time.Now().Add(10 * time.Minute)
		a.set(func() { a.settings.Rules.OutboxPaceMillis = nil })
		a.limitNewChats(end, "k")
		id := a.add("a1", time.Second)
		a.add("a2", time.Second)
		a.add("b1", time.Second)
		a.add("k1", time.Second)
		time.Sleep(time.Second + time.Millisecond)
		a.wantDelivered("k1") // the held items haven't used up the pace
		time.Sleep(time.Minute)
		turns := a.turns()
		time.Sleep(time.Until(end) - time.Second)
		if reason := a.item(id).WaitingFor; reason != account.WaitNewChatLimit || a.turns() != turns {
			t.Errorf("the item waits for %q, during %d turns", reason, a.turns()-turns)
		}
		time.Sleep(time.Minute)
		a.wantDelivered("k1 a1 a2 b1")
		if at := a.deliveries()[1].at; !at.Equal(end) {
			t.Errorf("the first held item was sent at %v, want %v", at, end)
		}
	})
}

func TestHeldItemIsSentWhenThePersonWrites(t *testing.T) {
	for suffix, event := range map[string]string{"@s.whatsapp.net": `{"phone":"a","lid":"x@lid"}`, "@lid": `{"phone":null,"lid":"a@lid"}`} {
		t.Run(suffix, func(t *testing.T) {
			withAccount(t, func(t *testing.T, a *fakeAccount) {
				end := time.Now().Add(time.Hour)
				a.limitNewChats(end)
				a.add("a1", 0, func(i *fakeItem) { i.Chat += suffix })
				a.add("b1", 0, func(i *fakeItem) { i.Chat += suffix })
				time.Sleep(time.Minute)
				a.own() // the new owner doesn't know yet that items are held
				a.limitNewChats(end, "a", "b")
				a.outbox.Publish(account.Event{Name: account.EventMessage, Payload: []byte(`{"phone":"b","is_group":true}`)})
				a.outbox.Publish(account.Event{Name: account.EventMessage, Payload: []byte(event)})
				time.Sleep(2 * pollInterval)
				a.wantDelivered("a1")
			})
		})
	}
}

func TestIncomingMessagesCostOneTurnIfNothingIsHeld(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		for range 100 {
			a.outbox.Publish(account.Event{Name: account.EventMessage, Payload: []byte(`{"phone":"a"}`)})
			time.Sleep(time.Second + time.Millisecond)
		}
		if turns := a.turns(); turns != 1 {
			t.Errorf("%d turns, want 1", turns)
		}
	})
}

func TestItemRejectedByALockIsRetriedWhenTheLockIsLifted(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		end := time.Now().Add(3 * day)
		a.set(func() {
			a.nextNewChat, a.after = end, failText("a1", &account.RejectedError{Code: account.RejectedReachout, Until: end})
		})
		id := a.add("a1", 0)
		time.Sleep(time.Minute)
		a.skip(time.Hour)
		if item, n := a.item(id), len(a.attempts()); item.State != account.OutboxSending || item.WaitingFor != account.WaitRestriction || n != 1 {
			t.Errorf("after %d attempts, the item is %s and waits for %q", n, item.State, item.WaitingFor)
		}
		a.set(func() { a.nextNewChat, a.after = time.Time{}, nil })
		a.outbox.Publish(account.Event{Name: account.EventRestriction})
		time.Sleep(2 * pollInterval)
		a.wantDelivered("a1")
	})
}

func TestRateLimitedItemWaitsForWhatsAppsBackoff(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.set(func() { a.after = failText("a1", &account.RejectedError{Code: 429, Backoff: 10 * time.Minute}) })
		id := a.add("a1", 0)
		a.add("b1", 0)
		time.Sleep(10*time.Minute - time.Second)
		a.wantDelivered("b1")
		if reason, n := a.item(id).WaitingFor, len(a.attempts()); reason != account.WaitRestriction || n != 2 {
			t.Errorf("after %d attempts, the item waits for %q", n, reason)
		}
		a.set(func() { a.after = nil })
		time.Sleep(2 * time.Second)
		a.wantDelivered("b1 a1")
	})
}

func TestAccountWaitsAfterTwoRateLimitedMessages(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.set(func() {
			a.after = func(*account.Message) error { return &account.RejectedError{Code: 429, Backoff: 10 * time.Minute} }
		})
		a.add("a1", 0)
		a.add("b1", 0)
		last := a.add("c1", 0)
		time.Sleep(5 * time.Minute)
		a.queue.change(func() {})
		time.Sleep(4 * time.Minute)
		if state, n := a.item(last).State, len(a.attempts()); state != account.OutboxQueued || n != 2 {
			t.Errorf("after %d attempts, the last item is %s; want 2, and an item that can be canceled", n, state)
		}
		a.set(func() { a.after = nil })
		time.Sleep(2 * time.Minute)
		a.wantDelivered("a1 b1 c1")
	})
}
