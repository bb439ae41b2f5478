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

	fx.eventually("the outbox to resume", func() bool { _, ok := s.Online(); return ok })
	wantGap(account.GapIncomplete, 0)

	fx.shareRecent(100, oldChat(friend, oldText("A", "late", time.Now().AddDate(0, 0, -6))))
	wantGap(account.GapRecovered, 1)

	fx.shareRecent(100, oldChat(friend, oldText("B", "stop", time.Now().AddDate(0, 0, -8))))
	wantGap(account.GapIncomplete, 1)
	fx.wantOptOuts(acct, 1, 1, 0)
}
