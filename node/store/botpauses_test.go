package store_test

import (
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

func TestACallForAPersonIsNotPruned(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		ctx := storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, firstNumber)
		past := time.Unix(1700000000, 0)
		storetest.Must(t, a.BotPauses.SetBotPause(ctx, []string{"1@lid"}, account.BotPause{End: past, NeedsPersonSince: past}))
		storetest.Must(t, a.BotPauses.SetBotPause(ctx, []string{"2@lid"}, account.BotPause{End: past}))

		if n, err := s.Pruner.PruneTable(ctx, "bot_pauses", account.BotPauseRetention, 10); n != 1 || err != nil {
			t.Errorf("pruned %d pauses, %v; want 1", n, err)
		}
		if waiting, err := s.BotPauses.WaitingChats(ctx, 5); len(waiting) != 1 || err != nil {
			t.Errorf("the waiting chats are %q, %v; want one", waiting, err)
		}
		if found, err := s.Problems.WaitingChats(ctx, nil); len(found) != 0 || err != nil {
			t.Errorf("the overview has %v, %v for a chat without messages", found, err)
		}
	})
}
