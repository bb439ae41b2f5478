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

func (acct *fakeAccount) ChatLimits(context.Context) (account.ChatLimits, error) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	acct.ruleQueries++
	return maps.Clone(acct.limits), nil
}

func (acct *fakeAccount) PutChatLimit(_ context.Context, kind account.ChatLimit, until time.Time) error {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if acct.limits == nil {
		acct.limits = account.ChatLimits{}
	}
	acct.limits[kind] = until
	return nil
}

// rejectedUntil sends a message that WhatsApp must reject with code, and returns the end of the limit from the error.
func (fx *fixture) rejectedUntil(s *Session, recipient, text string, code int) time.Time {
	fx.t.Helper()
	_, err := s.Send(fx.t.Context(), textTo(recipient, text))
	refusal, ok := errors.AsType[*account.RejectedError](err)
	if !ok || refusal.Code != code {
		fx.t.Fatalf("got %v, want a rejection with code %d", err, code)
	}
	return refusal.Until
}

func TestAnnouncedLockIsKnownToTheNextOwner(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	until := time.Now().Add(time.Hour).Truncate(time.Second)
	fx.announceLock(true, until)
	fx.waitEvent(acct, 0, account.EventRestriction)
	stopNow(t, s)
	s = fx.start(acct)
	fx.waitState(s, account.Ready)
	fx.setFault(fault.Fault{Kind: fault.Nack, Code: 463})
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:mex", Code: 400}) // so the limit can only come from the store
	if got := fx.rejectedUntil(s, friend, "hola", 463); !got.Equal(until) {
		t.Errorf("locked until %v, want %v", got, until)
	}
}

func TestRejectedNewChatReportsEndOfLimit(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	quota := fault.Fault{Kind: fault.Quota, ForMS: day.Milliseconds()}
	for name, c := range map[string]struct {
		faults   []fault.Fault
		code     int
		kind     account.ChatLimit
		duration time.Duration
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
			fx := newFixture(t)
			acct := newFakeAccount(t)
			s := fx.pair(acct)
			earliest := time.Now().Add(c.duration - time.Second)
			for _, f := range c.faults {
				fx.setFault(f)
			}
			until := fx.rejectedUntil(s, friend, "first", c.code)
			if until.Before(earliest) || until.After(time.Now().Add(c.duration+time.Second)) {
				t.Fatalf("limited until %v, want %v from now", until, c.duration)
			}
			acct.mu.Lock()
			if len(acct.receipts) != 1 || acct.receipts[0].Code != c.code || !acct.receipts[0].Until.Equal(until) {
				t.Errorf("receipts %+v, want one with code %d until %v", acct.receipts, c.code, until)
			}
			acct.mu.Unlock()
			if got := fx.waitEvent(acct, 0, account.EventRestriction); got["kind"] != string(c.kind) || got["active"] != true {
				t.Errorf("event %v", got)
			}
			fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:mex"}) // the emulator records each further query as unheard
			again := fx.rejectedUntil(s, friend, "second", c.code)
			if again.Sub(until).Abs() > time.Second || fx.countEvents(referee.KindUnheard) > 0 {
				t.Errorf("the second rejection lasts until %v after %d more queries, want the same end and no queries",
					again, fx.countEvents(referee.KindUnheard))
			}
		})
	}
}

func TestQuotaLimitsOnlyNewChats(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.setFault(fault.Fault{Kind: fault.Quota, Chats: 1})
	for _, text := range []string{"uses the quota", "continues the chat"} {
		if _, err := s.Send(t.Context(), textTo(friend, text)); err != nil {
			t.Fatal(err)
		}
		if until := fx.rejectedUntil(s, addPhone(t, fx, fmt.Sprint(5491100000100+len(text))), text, 475); until.IsZero() {
			t.Error("the exhausted quota has no end")
		}
	}
}

// A 463 is permanent only if WhatsApp has confirmed that no limit applies. Callers would otherwise give up on the
// customer.
func TestRejectionIsTemporaryWhileLimitsAreUnknown(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.setFault(fault.Fault{Kind: fault.Reachout})
	if until := fx.rejectedUntil(s, friend, "no limit", 463); !until.IsZero() {
		t.Errorf("limited until %v, want a permanent rejection", until)
	}
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:mex", Code: 503})
	if _, err := s.Send(t.Context(), textTo(friend, "server error")); !errors.Is(err, account.ErrNoResponse) {
		t.Errorf("got %v, want %v", err, account.ErrNoResponse)
	}
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:mex"})
	if _, err := s.Send(fx.cancelAfter(referee.KindUnheard), textTo(friend, "no answer")); !errors.Is(err, account.ErrNoResponse) {
		t.Errorf("got %v, want %v", err, account.ErrNoResponse)
	}

	// This caller waits until the queries time out.
	if _, err := s.Send(t.Context(), textTo(friend, "timeout")); !errors.Is(err, account.ErrNoResponse) {
		t.Errorf("got %v, want %v", err, account.ErrNoResponse)
	}
}
