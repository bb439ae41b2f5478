package outbox_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

var ofOffers = storetest.TaggedAs("offers")

func (f *outboxFixture) setPaused(paused bool) {
	f.T.Helper()
	f.Check(f.Store.Outbox.ChangeBatch(f.Ctx, 5, "offers", account.BatchChange{Paused: &paused}))
}

func TestPausedItemsLetTheirChatPassAndKeepTheirOrder(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		first := f.Add("a1", ofOffers)
		f.Add("b1", ofOffers)
		f.Add("a2")
		f.Add("b2")
		f.endTurn(f.postponed("a1", inHours(1)), f.held("b1", inHours(-1)))
		f.wantDueItems(f.status().Now, false, 10, "")

		f.setPaused(true)
		f.endTurn(f.held("b1", inHours(1))) // a turn that began before the pause
		if later := f.Add("c1", ofOffers); later.WaitingFor != account.WaitPaused {
			t.Errorf("an item that is added later waits for %q", later.WaitingFor)
		}
		f.wantDueItems(f.status().Now, true, 10, "a2 b2")
		if item := f.item("a1"); item.WaitingFor != account.WaitPaused || !item.SendAt.Equal(first.SendAt) {
			t.Errorf("got %+v, want it paused and scheduled for %v", item, first.SendAt)
		}

		f.setPaused(false)
		f.wantDueItems(f.status().Now, false, 10, "a1 b1 a2 b2 c1")
	})
}

func TestPauseRejectsTheClaimOfAnItemThatWasReadBefore(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		item, _, err := s.Outbox.Accept(ctx, 5, storetest.OutboxRequest("a", ofOffers))
		if err != nil {
			t.Fatal(err)
		}

		for _, paused := range []bool{true, false} {
			if err := s.Outbox.ChangeBatch(ctx, 5, "offers", account.BatchChange{Paused: &paused}); err != nil {
				t.Fatal(err)
			}
			if claimed, err := claim(ctx, a, device, item.ID, "key", "M"); claimed == paused || err != nil {
				t.Errorf("paused is %v, and the claim returned %v, %v", paused, claimed, err)
			}
		}
	})
}

func TestPausedOutboxIsDueWhenItsFirstItemExpires(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.Add("a", ofOffers, storetest.ExpiringAt(inHours(3)))
		f.addCopies("a", 1200) // several steps

		f.setPaused(true)
		f.wantWait("after the pause", 3*time.Hour)
		f.wantDueItems(inHours(3).Add(-time.Second), true, 10, "")
		f.wantDueItems(inHours(4), true, 10, "")
		f.wantItems("a a")(f.Account.Outbox.Overdue(f.Ctx, inHours(4), 2))

		f.Check(f.Store.Outbox.ChangeBatch(f.Ctx, 5, "offers", account.BatchChange{ExpiresAt: inHours(48)}))
		f.wantWait("after the extension", 48*time.Hour)
		f.wantDueItems(inHours(4), true, 10, "")
		f.wantItems("")(f.Account.Outbox.Overdue(f.Ctx, inHours(4), 2))

		f.setPaused(false)
		f.wantWait("after resuming", 0)
		if n := len(f.dueItems(inHours(4), false, 2000)); n != 1201 {
			t.Errorf("%d items are due, want 1201", n)
		}
	})
}

func TestRejectedChangeOfABatchChangesNothing(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		now := f.Add("a", ofOffers)
		f.Add("b", ofOffers, storetest.SendingAt(inHours(30)))

		for _, row := range []struct {
			tag     string
			expires time.Time
			want    error
		}{
			{"offerz", time.Time{}, account.ErrNoBatch},
			{"offers", inHours(-1), account.ErrBatchExpiresEarly},
			{"offers", inHours(29), account.ErrBatchExpiresEarly},
		} {
			change := account.BatchChange{Paused: new(true), ExpiresAt: row.expires}
			if err := f.Store.Outbox.ChangeBatch(f.Ctx, 5, row.tag, change); !errors.Is(err, row.want) {
				t.Errorf("%s until %v: got %v, want %v", row.tag, row.expires, err, row.want)
			}
		}
		if item := f.item("a"); item != now {
			t.Errorf("got %+v, want %+v", item, now)
		}
	})
}

func TestOnlyUnfinishedAndFailedItemsKeepTheirContent(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		var ids []string
		for _, name := range []string{"queued", "sent", "failed", "expired", "canceled", "zerased"} {
			ids = append(ids, f.Add(name).ID)
		}
		f.Cancel("canceled")
		f.endTurn(f.finished("sent", account.OutboxSent), f.finished("failed", account.OutboxFailed),
			f.finished("expired", account.OutboxExpired), f.finished("zerased", account.OutboxFailed))
		f.Check(f.Account.Outbox.EraseChats(f.Ctx, []string{"z"}))

		contents, err := f.Store.Outbox.Contents(f.Ctx, 5, ids)
		f.Check(err)
		var texts []string
		for _, content := range contents {
			texts = append(texts, content.Text)
		}
		if got, want := strings.Join(texts, ","), "hi,,hi,hi,,"; got != want {
			t.Errorf("got the texts %q, want %q", got, want)
		}
	})
}
