package session

import (
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
	"session-manager/node/sendlimit"
)

func (fx *fixture) waitOutbox(s *Session) {
	fx.eventually("the outbox to resume", func() bool { _, ok := s.Online(); return ok })
}

func TestNoSendPassesAStopInTheOfflineQueue(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	fx.engine.node.Incoming = sendlimit.New(1, 0)
	acct := newFakeAccount(t)
	acct.settings.Rules = keywordRules
	s := fx.pair(acct)
	fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, Text: "hello"})
	stopNow(t, s)

	// Another account has the node's only turn. The login needs none.
	other := fx.engine.node.Incoming.Account(999)
	fx.must(other.Acquire(t.Context()))
	_, err := fx.emu.Write(friend, phone.SendRequest{To: mine, Text: "stop"})
	fx.must(err)
	s = fx.start(acct)
	fx.waitState(s, account.Ready)
	if _, ok := s.Online(); ok {
		t.Error("the outbox doesn't wait")
	}

	// A caller without time to spare doesn't wait.
	_, err = s.Send(nearDeadline{testContext(t)}, textTo(mine, "urgent"))
	fx.must(err)

	time.AfterFunc(300*time.Millisecond, other.Release)
	fx.wantSend(s, textTo(friend, "reminder"), account.ErrOptedOut)
	fx.waitOutbox(s)
}
