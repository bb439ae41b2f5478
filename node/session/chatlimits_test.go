package session

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/session/internal/chatlimit"
)

func (m *memory) ChatLimits(context.Context) (account.ChatLimits, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.limits), nil
}

func (m *memory) PutChatLimit(_ context.Context, kind account.ChatLimit, until time.Time) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.limits == nil {
		m.limits = account.ChatLimits{}
	}
	m.limits[kind] = until
	return nil
}

// refusedUntil sends a message that WhatsApp must refuse with code, and returns the end of the limit in the refusal.
func (w *world) refusedUntil(s *Session, recipient, text string, code int) time.Time {
	w.t.Helper()
	_, err := s.Send(w.t.Context(), to(recipient, text))
	refusal, ok := errors.AsType[*account.Refusal](err)
	if !ok || refusal.Code != code {
		w.t.Fatalf("got %v, want a refusal with %d", err, code)
	}
	return refusal.Until
}

func TestAnnouncedLockIsKnownToTheNextOwner(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	until := time.Now().Add(time.Hour).Truncate(time.Second)
	w.announceLock(true, until)
	w.happened(m, 0, account.EventRestriction)
	stopNow(t, s)
	s = w.start(m)
	w.waitFor(s, account.Ready)
	w.fault(fault.Fault{Kind: fault.Nack, Code: 463})
	w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "w:mex", Code: 400}) // only the store knows
	if got := w.refusedUntil(s, friend, "hola", 463); !got.Equal(until) {
		t.Errorf("locked until %v, want %v", got, until)
	}
}

func TestRefusedNewChatHasTheEndOfItsLimit(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	quota := fault.Fault{Kind: fault.Quota, ForMS: day.Milliseconds()}
	for name, c := range map[string]struct {
		faults []fault.Fault
		code   int
		kind   account.ChatLimit
		lasts  time.Duration
	}{
		"unannounced lock":      {[]fault.Fault{{Kind: fault.Reachout, ForMS: day.Milliseconds()}}, 463, account.ChatLock, day},
		"quota":                 {[]fault.Fault{quota}, 475, account.ChatQuota, day},
		"quota reported as 463": {[]fault.Fault{{Kind: fault.Quota, Code: 463, ForMS: day.Milliseconds()}}, 463, account.ChatQuota, day},
		"retired query":         {[]fault.Fault{quota, {Kind: fault.Retired, Tag: server.QueryQuota}}, 475, account.ChatQuota, day},
		"rejected queries": {[]fault.Fault{quota, {Kind: fault.IQ, XMLNS: "w:mex", Code: 400}},
			475, account.ChatQuota, chatlimit.DefaultDuration},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			m := newMemory(t)
			s := w.pair(m)
			earliest := time.Now().Add(c.lasts - time.Second)
			for _, f := range c.faults {
				w.fault(f)
			}
			until := w.refusedUntil(s, friend, "first", c.code)
			if until.Before(earliest) || until.After(time.Now().Add(c.lasts+time.Second)) {
				t.Fatalf("limited until %v, want %v from now", until, c.lasts)
			}
			m.mu.Lock()
			if len(m.receipts) != 1 || m.receipts[0].Code != c.code || !m.receipts[0].Until.Equal(until) {
				t.Errorf("receipts %+v, want one with code %d until %v", m.receipts, c.code, until)
			}
			m.mu.Unlock()
			if got := w.happened(m, 0, account.EventRestriction); got["kind"] != string(c.kind) || got["active"] != true {
				t.Errorf("event %v", got)
			}
			w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "w:mex"}) // the emulator notes each further query as unheard
			if again := w.refusedUntil(s, friend, "second", c.code); again.Sub(until).Abs() > time.Second || w.count(referee.KindUnheard) > 0 {
				t.Errorf("the next refusal lasts until %v, after %d more queries", again, w.count(referee.KindUnheard))
			}
		})
	}
}

func TestQuotaLimitsOnlyNewChats(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	w.fault(fault.Fault{Kind: fault.Quota, Chats: 1})
	for _, text := range []string{"uses the quota", "continues the chat"} {
		if _, err := s.Send(t.Context(), to(friend, text)); err != nil {
			t.Fatal(err)
		}
		if until := w.refusedUntil(s, addPhone(t, w, fmt.Sprint(5491100000100+len(text))), text, 475); until.IsZero() {
			t.Error("a used-up quota has no end")
		}
	}
}

// A 463 is permanent only if WhatsApp has answered that no limit applies. Callers would otherwise drop the customer.
func TestRefusalIsTemporaryWhileTheLimitsAreUnknown(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	w.fault(fault.Fault{Kind: fault.Reachout})
	if until := w.refusedUntil(s, friend, "no limit", 463); !until.IsZero() {
		t.Errorf("limited until %v, want a permanent refusal", until)
	}
	w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "w:mex", Code: 503})
	if _, err := s.Send(t.Context(), to(friend, "server error")); !errors.Is(err, account.ErrNoAnswer) {
		t.Errorf("got %v, want %v", err, account.ErrNoAnswer)
	}
	w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "w:mex"})
	if _, err := s.Send(w.until(referee.KindUnheard), to(friend, "no answer")); !errors.Is(err, account.ErrNoAnswer) {
		t.Errorf("got %v, want %v", err, account.ErrNoAnswer)
	}
}
