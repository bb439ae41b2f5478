package session

import (
	"context"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/node/account"
	"session-manager/node/ownership"
)

// A phone that has lost its sessions asks again for messages that it can't decrypt. Messages that are still kept go out
// again. Others are counted, because nothing else reports them.
func TestFaultA1AnUnansweredRetryIsCounted(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	talk := func(key string) {
		t.Helper()
		if _, err := s.Send(context.Background(), message(key, key)); err != nil {
			t.Fatal(err)
		}
	}
	lose := func() {
		t.Helper()
		if err := w.emu.ForgetSessions(friend); err != nil {
			t.Fatal(err)
		}
	}
	shown := func(key string) {
		t.Helper()
		w.eventually(key+" to be shown", func() bool {
			inbox := w.inbox(friend)
			return len(inbox) > 0 && inbox[len(inbox)-1].Text == key
		})
	}
	talk("first")
	shown("first")
	answer, err := w.emu.SendMessage(friend, mine, "an answer, so that what follows begins no session")
	if err != nil {
		t.Fatal(err)
	}
	w.eventually("the answer", func() bool { m.mu.Lock(); defer m.mu.Unlock(); _, ok := m.incoming[answer]; return ok })
	lose()
	talk("asked for")
	shown("asked for")
	asked, unanswered := w.counted("session_manager_retries_total"), w.counted("session_manager_retries_unanswered_total")
	if asked == 0 || unanswered != 0 {
		t.Errorf("%v asked, %v unanswered", asked, unanswered)
	}

	answer, err = w.emu.SendMessage(friend, mine, "another answer")
	if err != nil {
		t.Fatal(err)
	}
	w.eventually("it", func() bool { m.mu.Lock(); defer m.mu.Unlock(); _, ok := m.incoming[answer]; return ok })
	if err := w.emu.SetFault(fault.Fault{Kind: fault.Away, Number: friend}); err != nil {
		t.Fatal(err)
	}
	talk("not kept")
	s.Stop(ownership.ErrReleased) // discards what whatsmeow keeps in memory
	<-s.Done()
	if _, err := m.db.Exec("DELETE FROM whatsmeow_retry_buffer"); err != nil {
		t.Fatal(err)
	}
	lose()
	w.waitFor(w.start(m), account.Ready)
	w.emu.ClearFaults()
	w.eventually("it to be asked for in vain", func() bool { return w.counted("session_manager_retries_unanswered_total") > 0 })
}

// counted returns the value of a counter.
func (w *world) counted(name string) (n float64) {
	w.t.Helper()
	families, err := w.registry.Gather()
	if err != nil {
		w.t.Fatal(err)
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
