package store_test

import (
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store"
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

func TestACallForAPersonExpiresWithItsChat(t *testing.T) {
	onFilledAccount(t, func(t *testing.T, s *store.Store, a *store.Account) {
		ctx := storetest.Context(t)
		past := time.Unix(1700000000, 0)
		future := time.Now().Add(time.Hour)
		storetest.Must(t, a.BotPauses.SetBotPause(ctx, evaByPhone, account.BotPause{End: past, NeedsPersonSince: past}))
		storetest.Must(t, a.BotPauses.SetBotPause(ctx, []string{"1@lid"}, account.BotPause{End: past, NeedsPersonSince: time.Now()}))
		storetest.Must(t, a.BotPauses.SetBotPause(ctx, []string{"2@lid"}, account.BotPause{End: future, NeedsPersonSince: past}))
		clean := func() []string {
			storetest.Must(t, storetest.ErrorOf(s.Pruner.PruneEvents(ctx, time.Hour, 1000)))
			storetest.Must(t, storetest.ErrorOf(s.Pruner.ExpireWaits(ctx, time.Hour, 10)))
			storetest.Must(t, storetest.ErrorOf(s.Pruner.PruneTable(ctx, "bot_pauses", account.BotPauseRetention, 10)))
			return storetest.Column(t, s, "SELECT chat FROM bot_pauses ORDER BY chat")
		}

		if left := clean(); len(left) != 4 {
			t.Errorf("while Eva's chat has messages, the pauses are %s; want all four", left)
		}
		storetest.Exec(t, s, "UPDATE events SET created_at = 1")
		if left := clean(); !slices.Equal(left, []string{"1@lid", "2@lid"}) {
			t.Errorf("the pauses are %s, want only the recent call and the pause that hasn't ended", left)
		}
	})
}
