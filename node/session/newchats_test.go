package session

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/node/account"
	"session-manager/node/lib/numberform"
	"session-manager/node/ownership"
)

// stranger adds the nth of several people whom the account doesn't know.
func (fx *fixture) stranger(n int) string { return addPhone(fx.t, fx, fmt.Sprint(5491100000100+n)) }

// heldUntil sends a message that must be held for a reason, and returns until when.
func (fx *fixture) heldUntil(s *Session, m account.Message, reason account.WaitReason) time.Time {
	fx.t.Helper()
	err := fx.sendErr(s, m)
	held, ok := errors.AsType[*account.NewChatError](err)
	if !ok || held.Reason != reason {
		fx.t.Fatalf("send %q: got %v, want it held for %s", m.Key, err, reason)
	}
	return held.Until
}

func (fx *fixture) nextNewChat(s *Session) time.Time {
	fx.t.Helper()
	var c account.NextNewChat
	fx.must(s.Do(fx.t.Context(), &c))
	return c.At
}

func (fx *fixture) readLimits(s *Session) account.Limits {
	fx.t.Helper()
	var c account.ReadLimits
	fx.must(s.Do(fx.t.Context(), &c))
	return c.Limits
}

func TestRulesThatAreOffCostNoQueries(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.wantSend(s, textTo(friend, "direct"), nil)
	fx.wantSend(s, textTo(friend, "again"), nil)
	fx.wantSend(s, queuedTo(friend, "one"), nil)
	fx.wantSend(s, queuedTo(friend, "two"), nil)
	if n := acct.ruleQueryCount(); n != 1 {
		t.Errorf("the sends made %d queries, want one for the limits", n)
	}
}

func TestFullWindowHoldsOnlyNewPeople(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	acct.setRules(account.SendingRules{NewChatsPerDay: 1})
	fx.wantSend(s, textTo(friend, "fills the window"), nil)
	writer, trusting, silent := fx.stranger(1), fx.stranger(2), fx.stranger(3)
	fx.receiveMessage(acct, writer, phone.SendRequest{To: mine, Text: "hola"})
	fx.must(s.conn.Current().Client.Store.PrivacyTokens.PutPrivacyTokens(t.Context(),
		wastore.PrivacyToken{User: types.NewJID(trusting, types.DefaultUserServer), Token: []byte{1}, Timestamp: time.Now()},
		wastore.PrivacyToken{User: types.NewJID(silent, types.DefaultUserServer), Token: []byte{}, Timestamp: time.Now()}))
	before := fx.lookups()
	fx.heldUntil(s, textTo(silent, "direct"), account.WaitNewChatLimit)
	fx.heldUntil(s, queuedTo(silent, "queued"), account.WaitNewChatLimit)
	if n := fx.lookups() - before; n > 0 {
		t.Errorf("held messages caused %d lookups", n)
	}
	for _, to := range []string{friend, numberform.Other(friend), writer, numberform.Other(trusting), mine, fx.addFriendsGroup()} {
		fx.wantSend(s, textTo(to, "free"), nil)
	}
	if got := fx.readLimits(s); got.NewChatsUsed != 1 || got.NewChatsAllowed != 1 || got.NextNewChat.IsZero() {
		t.Errorf("got %+v, want a full window of one chat", got)
	}
}

func TestNextChatAfterTheLimitWasLowered(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	now := time.Now()
	acct.update(func() {
		for _, hours := range []time.Duration{25, 20, 10, 5} {
			acct.newChats = append(acct.newChats, newChat{at: now.Add(-hours * time.Hour)})
		}
	})
	for allowed, wait := range map[int]time.Duration{3: 4 * time.Hour, 2: 14 * time.Hour, 1: 19 * time.Hour} {
		acct.setRules(account.SendingRules{NewChatsPerDay: allowed})
		until, next := fx.heldUntil(s, textTo(friend, "hola"), account.WaitNewChatLimit), fx.nextNewChat(s)
		if !until.Equal(now.Add(wait)) || !next.Equal(until) {
			t.Errorf("limit %d: held for %v, next chat in %v; want %v", allowed, until.Sub(now), next.Sub(now), wait)
		}
	}
	s.limits.Pause(23 * time.Hour)
	if wait := fx.nextNewChat(s).Sub(now); wait < 23*time.Hour {
		t.Errorf("the next chat is in %v, want the later of both waits", wait)
	}
}

func TestConcurrentSendsKeepTheLimit(t *testing.T) {
	t.Parallel()
	const allowed, people = 2, 8
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	acct.setRules(account.SendingRules{NewChatsPerDay: allowed})
	fx.must(s.sender.Lock(t.Context()))
	var sends sync.WaitGroup
	var sent atomic.Int64
	for i := range people {
		m := textTo(fx.stranger(i), "hola")
		sends.Go(func() {
			if err := fx.sendErr(s, m); err == nil {
				sent.Add(1)
			} else if !errors.As(err, new(*account.NewChatError)) {
				t.Error(err)
			}
		})
	}
	fx.eventually("all to pass the first check", func() bool { return acct.ruleQueryCount() >= 3*people })
	s.sender.Unlock()
	if sends.Wait(); sent.Load() != allowed {
		t.Errorf("%d chats were started, want %d", sent.Load(), allowed)
	}
}

func TestOnlyChatsThatMayHaveStartedCount(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	wantUsed := func(when string, want int) {
		t.Helper()
		if got := fx.readLimits(s).NewChatsUsed; got != want {
			t.Fatalf("%s: %d chats count, want %d", when, got, want)
		}
	}
	earlier := textTo(fx.stranger(1), "before the setting")
	fx.wantSend(s, earlier, nil)
	acct.setRules(account.SendingRules{NewChatsPerDay: 1})
	fx.wantReplay(s, earlier)
	wantUsed("after a replay", 0)

	fx.setFault(fault.Fault{Kind: fault.Nack, Code: 400, Count: 2})
	for range 2 {
		fx.rejectedUntil(s, friend, "rejected", 400)
		wantUsed("after a rejection", 0)
	}

	unknown, logins := textTo(fx.stranger(2), "unknown"), fx.loginAttempts()
	fx.engine.node.AckTimeout.Set(shortTimeout)
	fx.setFault(fault.Fault{Kind: fault.LoseAck, Count: 1})
	fx.wantSend(s, unknown, ownership.ErrUnknownOutcome)
	wantUsed("after an unknown outcome", 1)
	fx.engine.node.AckTimeout.Set(time.Minute)
	fx.eventually("the reconnection after the lost ack", func() bool { return fx.loginAttempts() > logins })
	fx.waitState(s, account.Ready)
	fx.emu.ClearFaults() // the old connection may have closed before the emulator read the message
	fx.eventually("the retry", func() bool { return fx.sendErr(s, unknown) == nil })
	wantUsed("after its retry", 1)
	fx.heldUntil(s, textTo(friend, "rejected"), account.WaitNewChatLimit)
}

func TestRejectionHoldsTheOutboxAcrossOwners(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	for name, c := range map[string]struct {
		fault fault.Fault
		wait  time.Duration
	}{
		"unexplained 463":     {fault.Fault{Kind: fault.Nack, Code: 463}, time.Hour},
		"429":                 {fault.Fault{Kind: fault.Nack, Code: 429}, time.Hour},
		"short lock":          {fault.Fault{Kind: fault.Reachout, ForMS: 600_000}, 10 * time.Minute},
		"quota":               {fault.Fault{Kind: fault.Quota, ForMS: day.Milliseconds()}, day},
		"lookup":              {fault.Fault{Kind: fault.Lookup}, time.Hour},
		"lookup with backoff": {fault.Fault{Kind: fault.Lookup, Backoff: 300}, 5 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fx := newFixture(t)
			acct := newFakeAccount(t)
			s := fx.pair(acct)
			fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, Text: "hola"})
			fx.wantSend(s, queuedTo(friend, "caches the limits"), nil)
			first, second, start := fx.stranger(1), fx.stranger(2), time.Now()
			fx.setFault(c.fault)
			if err := fx.sendErr(s, textTo(first, "rejected")); err == nil {
				t.Fatal("the message was sent")
			}
			fx.emu.ClearFaults()
			until := fx.heldUntil(s, queuedTo(second, "held"), account.WaitRestriction)
			if until.Before(start.Add(c.wait-time.Second)) || until.After(time.Now().Add(c.wait+time.Second)) {
				t.Errorf("held for %v, want %v", until.Sub(start), c.wait)
			}
			awaitFetches(t, s)
			stopNow(t, s)
			s = fx.start(acct)
			fx.waitState(s, account.Ready)
			if again := fx.heldUntil(s, queuedTo(second, "held"), account.WaitRestriction); !again.Equal(until) || !fx.nextNewChat(s).Equal(until) {
				t.Errorf("the next owner holds it until %v, want %v", again, until)
			}
			fx.wantSend(s, queuedTo(friend, "an existing chat"), nil)
			fx.wantSend(s, textTo(second, "direct"), nil)
		})
	}
}

func TestPauseLeavesDirectSendsAloneAndEndsWithTheLock(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	queued := queuedTo(friend, "queued")
	fx.setFault(fault.Fault{Kind: fault.Nack, Code: 463, Count: 2})
	if err := fx.sendErr(s, queued); !errors.As(err, new(*account.RejectedError)) {
		t.Fatalf("got %v, want a rejection", err)
	}
	fx.heldUntil(s, queued, account.WaitRestriction)
	if until := fx.rejectedUntil(s, friend, "direct", 463); !until.IsZero() {
		t.Errorf("limited until %v, want a permanent rejection", until)
	}
	fx.announceLock(false, time.Time{})
	fx.waitEvent(acct, 0, account.EventRestriction)
	fx.wantSend(s, queued, nil)
}

func TestLimitsEndWithTheDevice(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	s.limits.Pause(0)
	if got := fx.readLimits(s); got.PausedUntil.IsZero() || got.Lock == nil {
		t.Fatalf("got %+v, want a pause and the lock's state", got)
	}
	fx.must(s.Do(t.Context(), &account.Logout{}))
	fx.eventually("a QR code", func() bool { s.Wake(); return s.Snapshot().State == account.QRRequired })
	if got := fx.readLimits(s); !got.PausedUntil.IsZero() || got.Lock != nil || !got.CheckedAt.IsZero() {
		t.Errorf("got %+v, want nothing from the previous device", got)
	}
}

func TestLimitsAreCachedUntilWhatsAppReportsAChange(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.setFault(fault.Fault{Kind: fault.Quota, Chats: 1, ForMS: time.Hour.Milliseconds()})
	first := fx.readLimits(s)
	if q := first.Quota; q == nil || q.Total != 1 || q.Used != 0 || first.Lock == nil || first.Lock.Active ||
		first.CheckedAt.IsZero() || first.OutboxPace != account.DefaultOutboxPace {
		t.Fatalf("got %+v with quota %+v", first, q)
	}
	fx.wantSend(s, textTo(friend, "uses the quota"), nil)
	if got := fx.readLimits(s); got.Quota.Used != 0 || !got.CheckedAt.Equal(first.CheckedAt) {
		t.Errorf("got %+v, want the cached limits", got)
	}
	until := fx.rejectedUntil(s, fx.stranger(1), "exceeds it", 475)
	if got := fx.readLimits(s); got.Quota.Used != 1 || !got.PausedUntil.Equal(until) {
		t.Errorf("got %+v with quota %+v, want the exhausted quota", got, got.Quota)
	}
	before := acct.eventCount()
	fx.announceLock(true, until)
	fx.waitEvent(acct, before, account.EventRestriction)
	if lock := fx.readLimits(s).Lock; !lock.Active || !lock.Until.Equal(until) {
		t.Errorf("got %+v, want the announced lock", lock)
	}
}

func TestFailedLimitQueriesAreSharedAndNotRepeated(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:mex"}) // the emulator records each query as unheard
	read := func() {
		var c account.ReadLimits
		if err := s.Do(t.Context(), &c); err != nil || c.Limits.Lock != nil || c.Limits.Quota != nil || c.Limits.CheckedAt.IsZero() {
			t.Errorf("got %+v, %v; want neither lock nor quota", c.Limits, err)
		}
	}
	var reads sync.WaitGroup
	for range 5 {
		reads.Go(read)
	}
	reads.Wait()
	read()
	fx.eventually("the queries to arrive", func() bool { return fx.countEvents(referee.KindUnheard) >= 2 })
	if n := fx.countEvents(referee.KindUnheard); n != 2 {
		t.Errorf("got %d queries, want one for the lock and one for the quota", n)
	}
}
