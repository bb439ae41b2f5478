package store

import (
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
)

func TestOutboxItemExpiresWithoutAnOwner(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.add("a1")
		f.add("b1")
		f.endTurn(f.postponed("a1", inHours(1)))
		f.set("a1", asOverdue)
		f.set("b1", asOverdue+", "+asClaimed)
		got := f.item("a1")
		if got.State != account.OutboxExpired || got.FinishedAt != got.ExpiresAt || got.WaitingFor != "" ||
			got.Error.Code != codes.OutboxExpired.Name {
			t.Errorf("a queued item is %+v", got)
		}
		if got := f.item("b1"); got.State != account.OutboxSending {
			t.Errorf("an item that may have been sent is %s", got.State)
		}
		f.wantItems("a1")(f.store.Outbox.Items(f.ctx, 5, account.OutboxFilter{State: account.OutboxExpired}, "", 10))
		f.wantItems("")(f.store.Outbox.Items(f.ctx, 5, account.OutboxFilter{State: account.OutboxQueued}, "", 10))
		overdue, err := f.account.Outbox.Overdue(f.ctx, time.Now(), 10)
		if err != nil || len(overdue) != 2 || overdue[0].State.IsFinal() || overdue[1].State.IsFinal() {
			t.Errorf("the owner must see the stored states, and got %+v, %v", overdue, err)
		}
	})
}

func TestOutboxListsItemsInTheOrderOfAcceptance(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.add("a", sendingAt(inHours(1)), taggedAs("x"))
		f.add("b")
		f.add("c", taggedAs("x"))
		f.add("d", taggedAs("y"))
		f.add("e", taggedAs("x"))
		f.cancel("c")
		for _, c := range []struct {
			state      account.OutboxState
			tag, after string
			limit      int
			want       string
		}{
			{"", "", "", 10, "a b c d e"}, {"", "", "", 2, "a b"}, {"", "", "b", 2, "c d"}, {"", "", "e", 2, ""},
			{"", "x", "", 10, "a c e"}, {"", "x", "a", 1, "c"}, {"", "none", "", 10, ""},
			{"canceled", "", "", 10, "c"}, {"queued", "", "b", 1, "d"}, {"queued", "x", "", 2, "a e"},
		} {
			f.wantItems(c.want)(f.store.Outbox.Items(f.ctx, 5, account.OutboxFilter{State: c.state, Tag: c.tag}, f.ids[c.after], c.limit))
		}
		f.wantItems("")(f.store.Outbox.Items(f.ctx, 6, account.OutboxFilter{}, "", 10))
	})
}

func TestOutboxFindsNoItemUnderAForeignID(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.add("a1", taggedAs("tag"))
		ids := hostileTexts()
		ids["another account's"] = f.addToAnotherAccount().ID
		for kind, id := range ids {
			_, readErr := f.store.Outbox.Item(f.ctx, 5, id)
			_, cancelErr := f.store.Outbox.Cancel(f.ctx, 5, id)
			if !errors.Is(readErr, account.ErrNoOutboxItem) || !errors.Is(cancelErr, account.ErrNoOutboxItem) {
				t.Errorf("%s: got %v and %v", kind, readErr, cancelErr)
			}
			f.wantItems("")(f.store.Outbox.Items(f.ctx, 5, account.OutboxFilter{Tag: id}, id, 10))
		}
		if _, err := f.store.Outbox.Cancel(f.ctx, 7, f.ids["a1"]); !errors.Is(err, account.ErrNoOutboxItem) {
			t.Errorf("an account without an outbox: got %v", err)
		}
	})
}

// addToAnotherAccount adds an item with the tag "tag" to the chat "a" of account 6.
func (f *outboxFixture) addToAnotherAccount() account.OutboxItem {
	acquire(f.t, f.store, 6, 10)
	item, _, err := f.store.Outbox.Accept(f.ctx, 6, outboxRequest("another", taggedAs("tag")))
	f.check(err)
	return item
}

func TestOutboxCancelsOnlyWhatCannotHaveBeenSent(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		finish := func(state account.OutboxState) func(string) {
			return func(name string) { f.endTurn(f.finished(name, state)) }
		}
		for name, c := range map[string]struct {
			columns string
			prepare func(name string)
			want    account.OutboxState // empty for ErrOutboxItemSent
		}{
			"queued":               {want: account.OutboxCanceled},
			"postponed":            {prepare: func(name string) { f.endTurn(f.postponed(name, inHours(1))) }, want: account.OutboxCanceled},
			"held":                 {prepare: func(name string) { f.endTurn(f.held(name, inHours(1))) }, want: account.OutboxCanceled},
			"canceled":             {prepare: f.cancel, want: account.OutboxCanceled},
			"overdue":              {columns: asOverdue, want: account.OutboxExpired},
			"expired":              {prepare: finish(account.OutboxExpired), want: account.OutboxExpired},
			"failed":               {prepare: finish(account.OutboxFailed), want: account.OutboxFailed},
			"sending":              {columns: asClaimed},
			"sent":                 {columns: asClaimed, prepare: finish(account.OutboxSent)},
			"failed after a claim": {columns: asClaimed, prepare: finish(account.OutboxFailed)},
			"restored": {prepare: func(name string) {
				finish(account.OutboxFailed)(name)
				f.set(name, "error_code = '"+codes.OutboxRestored.Name+"'")
			}},
		} {
			if f.add(name); c.columns != "" {
				f.set(name, c.columns)
			}
			if c.prepare != nil {
				c.prepare(name)
			}
			before := f.item(name)
			got, err := f.store.Outbox.Cancel(f.ctx, 5, f.ids[name])
			switch after := f.item(name); {
			case c.want == "" && (!errors.Is(err, account.ErrOutboxItemSent) || after != before),
				c.want != "" && (err != nil || got != after || got.State != c.want || got.WaitingFor != "" || got.FinishedAt.IsZero()),
				c.want == account.OutboxCanceled && got.Error.Code != "",
				before.State.IsFinal() && after != before:
				t.Errorf("%s: got %+v, %v; the item was %+v", name, got, err, before)
			}
		}
	})
}

func TestOutboxCancelsATagInBatches(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		other := f.addToAnotherAccount()
		for _, name := range []string{"sending", "overdue", "many"} {
			f.add(name, taggedAs("tag"))
		}
		f.set("sending", asClaimed)
		f.set("overdue", asOverdue)
		f.addCopies("overdue", 600) // more than a batch, in which nothing can be canceled
		f.addCopies("many", 1100)
		f.add("untagged")
		f.add("other tag", taggedAs("tags"))
		for _, c := range []struct {
			tag  string
			want int
		}{{"", 0}, {"tag", 1101}, {"tag", 0}} {
			if n, err := f.store.Outbox.CancelTag(f.ctx, 5, c.tag); n != c.want || err != nil {
				t.Errorf("tag %q: got %d, %v; want %d", c.tag, n, err, c.want)
			}
		}
		f.wantDueItems(inHours(1), false, 10, "sending untagged other tag")
		if got, err := f.store.Outbox.Item(f.ctx, 6, other.ID); got != other {
			t.Errorf("another account's item is %+v, %v", got, err)
		}
	})
}

func TestOutboxErasesAChatInBatches(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.addToAnotherAccount()
		for _, name := range []string{"a1", "a2", "b1"} {
			f.add(name)
		}
		f.cancel("a1")
		f.addCopies("a2", 1100)
		f.check(f.account.Outbox.EraseChats(f.ctx, []string{"a"}))
		f.wantItems("b1")(f.store.Outbox.Items(f.ctx, 5, account.OutboxFilter{}, "", 10))
		f.wantItems("another")(f.store.Outbox.Items(f.ctx, 6, account.OutboxFilter{}, "", 10))
	})
}

func TestOutboxPrunesOldItemsOnceTheyAreReported(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		for _, name := range []string{"queued", "unreported", "recent", "old", "oldest"} {
			f.add(name, sendingAt(inHours(-48)), expiringAt(inHours(1)))
		}
		f.endTurn(f.finished("unreported", account.OutboxFailed))
		f.endTurn(f.finished("recent", account.OutboxSent), f.finished("old", account.OutboxSent))
		f.cancel("oldest")
		f.set("unreported", "finished_at = 1")
		f.set("oldest", "finished_at = 2")
		f.set("old", "finished_at = 3")
		for _, c := range []struct {
			pruned int64
			left   string
		}{{1, "queued unreported recent old"}, {1, "queued unreported recent"}, {0, "queued unreported recent"}} {
			if n, err := f.store.Outbox.Prune(f.ctx, time.Hour, 1); n != c.pruned || err != nil {
				t.Errorf("got %d, %v; want %d", n, err, c.pruned)
			}
			f.wantItems(c.left)(f.store.Outbox.Items(f.ctx, 5, account.OutboxFilter{}, "", 10))
		}
		if item := f.add("old"); item.State != account.OutboxQueued {
			t.Errorf("the key of a pruned item returned a %s item", item.State)
		}
	})
}
