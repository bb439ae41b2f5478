package outbox_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/store/storetest"
)

func TestOutboxItemExpiresWithoutAnOwner(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.Add("a1")
		f.Add("b1")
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
		f.wantItems("a1")(f.Store.Outbox.Items(f.Ctx, 5, filterOf("expired", ""), "", 10))
		f.wantItems("")(f.Store.Outbox.Items(f.Ctx, 5, filterOf("queued", ""), "", 10))
		overdue, err := f.Account.Outbox.Overdue(f.Ctx, time.Now(), 10)
		if err != nil || len(overdue) != 2 || overdue[0].State.IsFinal() || overdue[1].State.IsFinal() {
			t.Errorf("the owner must see the stored states, and got %+v, %v", overdue, err)
		}
	})
}

// filterOf returns the filter for a tag and for states that are separated by spaces.
func filterOf(states, tag string) account.OutboxFilter {
	f := account.OutboxFilter{Tag: tag}
	for state := range strings.FieldsSeq(states) {
		f.States = append(f.States, account.OutboxState(state))
	}
	return f
}

func TestOutboxListsItemsInTheOrderOfAcceptance(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.Add("a", storetest.SendingAt(inHours(1)), storetest.TaggedAs("x"))
		f.Add("b")
		f.Add("c", storetest.TaggedAs("x"))
		f.Add("d", storetest.TaggedAs("y"))
		f.Add("e", storetest.TaggedAs("x"))
		f.Cancel("c")
		for _, c := range []struct {
			states     string
			tag, after string
			limit      int
			want       string
		}{
			{"", "", "", 10, "a b c d e"}, {"", "", "", 2, "a b"}, {"", "", "b", 2, "c d"}, {"", "", "e", 2, ""},
			{"", "x", "", 10, "a c e"}, {"", "x", "a", 1, "c"}, {"", "none", "", 10, ""},
			{"canceled", "", "", 10, "c"}, {"queued", "", "b", 1, "d"}, {"queued", "x", "", 2, "a e"},
			{"canceled queued", "x", "", 10, "a c e"}, {"sent canceled", "", "", 10, "c"},
		} {
			f.wantItems(c.want)(f.Store.Outbox.Items(f.Ctx, 5, filterOf(c.states, c.tag), f.IDs[c.after], c.limit))
		}
		f.wantItems("")(f.Store.Outbox.Items(f.Ctx, 6, account.OutboxFilter{}, "", 10))
	})
}

func TestOutboxFindsNoItemUnderAForeignID(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.Add("a1", storetest.TaggedAs("tag"))
		ids := storetest.HostileTexts()
		ids["another account's"] = f.addToAnotherAccount().ID
		for kind, id := range ids {
			_, readErr := f.Store.Outbox.Item(f.Ctx, 5, id)
			_, cancelErr := f.Store.Outbox.Cancel(f.Ctx, 5, id)
			if !errors.Is(readErr, account.ErrNoOutboxItem) || !errors.Is(cancelErr, account.ErrNoOutboxItem) {
				t.Errorf("%s: got %v and %v", kind, readErr, cancelErr)
			}
			f.wantItems("")(f.Store.Outbox.Items(f.Ctx, 5, account.OutboxFilter{Tag: id}, id, 10))
		}
		if _, err := f.Store.Outbox.Cancel(f.Ctx, 7, f.IDs["a1"]); !errors.Is(err, account.ErrNoOutboxItem) {
			t.Errorf("an account without an outbox: got %v", err)
		}
	})
}

// addToAnotherAccount adds an item with the tag "tag" to the chat "a" of account 6.
func (f *outboxFixture) addToAnotherAccount() account.OutboxItem {
	storetest.Acquire(f.T, f.Store, 6, 10)
	item, _, err := f.Store.Outbox.Accept(f.Ctx, 6, storetest.OutboxRequest("another", storetest.TaggedAs("tag")))
	f.Check(err)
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
			"canceled":             {prepare: f.Cancel, want: account.OutboxCanceled},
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
			if f.Add(name); c.columns != "" {
				f.set(name, c.columns)
			}
			if c.prepare != nil {
				c.prepare(name)
			}
			before := f.item(name)
			got, err := f.Store.Outbox.Cancel(f.Ctx, 5, f.IDs[name])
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
			f.Add(name, storetest.TaggedAs("tag"))
		}
		f.set("sending", asClaimed)
		f.set("overdue", asOverdue)
		f.addCopies("overdue", 600) // more than a batch, in which nothing can be canceled
		f.addCopies("many", 1100)
		f.Add("untagged")
		f.Add("other tag", storetest.TaggedAs("tags"))
		for _, c := range []struct {
			tag  string
			want int
		}{{"", 0}, {"tag", 1101}, {"tag", 0}} {
			if n, err := f.Store.Outbox.CancelAll(f.Ctx, 5, account.OutboxFilter{Tag: c.tag}); n != c.want || err != nil {
				t.Errorf("tag %q: got %d, %v; want %d", c.tag, n, err, c.want)
			}
		}
		f.wantDueItems(inHours(1), false, 10, "sending untagged other tag")
		if got, err := f.Store.Outbox.Item(f.Ctx, 6, other.ID); got != other {
			t.Errorf("another account's item is %+v, %v", got, err)
		}
	})
}

func TestOutboxErasesAChatInBatches(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.addToAnotherAccount()
		for _, name := range []string{"a1", "a2", "b1"} {
			f.Add(name)
		}
		f.Cancel("a1")
		f.addCopies("a2", 1100)
		f.Check(f.Account.Outbox.EraseChats(f.Ctx, []string{"a"}))
		f.wantItems("b1")(f.Store.Outbox.Items(f.Ctx, 5, account.OutboxFilter{}, "", 10))
		f.wantItems("another")(f.Store.Outbox.Items(f.Ctx, 6, account.OutboxFilter{}, "", 10))
	})
}

func TestOutboxPrunesOldItemsOnceTheyAreReported(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		for _, name := range []string{"queued", "unreported", "recent", "old", "oldest"} {
			f.Add(name, storetest.SendingAt(inHours(-48)), storetest.ExpiringAt(inHours(1)))
		}
		f.endTurn(f.finished("unreported", account.OutboxFailed))
		f.endTurn(f.finished("recent", account.OutboxSent), f.finished("old", account.OutboxSent))
		f.Cancel("oldest")
		f.set("unreported", "finished_at = 1")
		f.set("oldest", "finished_at = 2")
		f.set("old", "finished_at = 3")
		for _, c := range []struct {
			pruned int64
			left   string
		}{{1, "queued unreported recent old"}, {1, "queued unreported recent"}, {0, "queued unreported recent"}} {
			if n, err := f.Store.Outbox.Prune(f.Ctx, time.Hour, 1); n != c.pruned || err != nil {
				t.Errorf("got %d, %v; want %d", n, err, c.pruned)
			}
			f.wantItems(c.left)(f.Store.Outbox.Items(f.Ctx, 5, account.OutboxFilter{}, "", 10))
		}
		if item := f.Add("old"); item.State != account.OutboxQueued {
			t.Errorf("the key of a pruned item returned a %s item", item.State)
		}
	})
}
