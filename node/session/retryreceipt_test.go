package session

import (
	"context"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/node/account"
	"session-manager/node/ownership"
)

// A phone that has lost its Signal sessions sends retry receipts for messages that it can't decrypt. Messages that are
// still stored are sent again. The others are counted, because nothing else reports them.
func TestUnansweredRetryReceiptIsCounted(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	sendText := func(key string) {
		t.Helper()
		if _, err := s.Send(context.Background(), keyedText(key, key)); err != nil {
			t.Fatal(err)
		}
	}
	forgetSessions := func() {
		t.Helper()
		if err := fx.emu.ForgetSessions(friend); err != nil {
			t.Fatal(err)
		}
	}
	waitText := func(key string) {
		t.Helper()
		fx.eventually(key+" to be shown", func() bool {
			inbox := fx.inbox(friend)
			return len(inbox) > 0 && inbox[len(inbox)-1].Text == key
		})
	}
	sendText("first")
	waitText("first")
	reply, err := fx.emu.SendMessage(friend, mine, "a reply, so that later messages start no session")
	if err != nil {
		t.Fatal(err)
	}
	fx.eventually("the reply", func() bool { acct.mu.Lock(); defer acct.mu.Unlock(); _, ok := acct.incoming[reply]; return ok })
	forgetSessions()
	sendText("asked for")
	waitText("asked for")
	// whatsmeow resends the message on another goroutine, possibly before it reports the receipt.
	fx.eventually("the retry to be counted", func() bool { return fx.counter("session_manager_retries_total") > 0 })
	if unanswered := fx.counter("session_manager_retries_unanswered_total"); unanswered != 0 {
		t.Errorf("got %v unanswered retries, want 0", unanswered)
	}

	reply, err = fx.emu.SendMessage(friend, mine, "another answer")
	if err != nil {
		t.Fatal(err)
	}
	fx.eventually("it", func() bool { acct.mu.Lock(); defer acct.mu.Unlock(); _, ok := acct.incoming[reply]; return ok })
	if err := fx.emu.SetFault(fault.Fault{Kind: fault.Away, Number: friend}); err != nil {
		t.Fatal(err)
	}
	sendText("not kept")
	s.Stop(ownership.ErrReleased) // discards what whatsmeow keeps in memory
	<-s.Done()
	if _, err := acct.db.Exec("DELETE FROM whatsmeow_retry_buffer"); err != nil {
		t.Fatal(err)
	}
	forgetSessions()
	fx.waitState(fx.start(acct), account.Ready)
	fx.emu.ClearFaults()
	fx.eventually("an unanswered retry", func() bool { return fx.counter("session_manager_retries_unanswered_total") > 0 })
}

// counter returns the sum of a counter's series.
func (fx *fixture) counter(name string) (n float64) {
	fx.t.Helper()
	families, err := fx.registry.Gather()
	if err != nil {
		fx.t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() == name {
			for _, m := range f.GetMetric() {
				n += m.GetCounter().GetValue()
			}
		}
	}
	return n
}
