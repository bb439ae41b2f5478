package session

import (
	"testing"
	"time"

	"session-manager/node/account"
)

func TestGapEndsWhenThePhoneIsSilent(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	fx.engine.history.Patience = time.Millisecond
	acct := newFakeAccount(t)
	acct.settings.Rules = keywordRules
	acct.last.UnlinkedAt = time.Now().AddDate(0, 0, -10)
	s := fx.pair(acct)
	wantGap := func(state account.GapState, messages int) {
		t.Helper()
		fx.eventually("the gap to be "+string(state), func() bool {
			g, _ := acct.Gap(t.Context())
			return g.State == state && g.Messages == messages
		})
	}

	fx.shareRecent(50, oldChat(friend, oldText("Z", "early", time.Now().AddDate(0, 0, -5))))
	wantGap(account.GapIncomplete, 1)
	if _, ok := s.Online(); ok {
		t.Error("the outbox has resumed, although the phone may still send an opt-out")
	}

	fx.shareRecent(100, oldChat(friend, oldText("A", "late", time.Now().AddDate(0, 0, -6))))
	wantGap(account.GapRecovered, 2)
	fx.waitOutbox(s)

	fx.shareRecent(100, oldChat(friend, oldText("B", "stop", time.Now().AddDate(0, 0, -8))))
	wantGap(account.GapIncomplete, 2)
	fx.wantOptOuts(acct, 1, 1, 0)
}
