package store_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/account"
	"session-manager/node/store"
	"session-manager/node/store/schema"
	"session-manager/node/store/storetest"
)

func TestEveryTableDeclaresItsFates(t *testing.T) {
	var unset schema.Fate
	for _, table := range schema.Tables {
		if table.Shared == "" && (table.Person == unset || table.Content == unset || table.Account != "" && table.Number == unset) {
			t.Errorf("Declare Person, Number and Content for the table %s in node/store/schema/tables.go.", table.Name)
		}
		if (table.Expiry.Column != "") != (table.Expiry.Age > 0) {
			t.Errorf("The Expiry of %s needs both Column and Age.", table.Name)
		}
	}
}

func TestDeletingAPersonFollowsTheSchema(t *testing.T) {
	onFilledAccount(t, func(t *testing.T, s *store.Store, a *store.Account) {
		traces := []string{storetest.Eva.PN.User, storetest.Eva.LID.User, "evt_of_eva", "invoice of eva"}
		before := tablesWith(t, s, traces...)
		storetest.Must(t, a.Purge.ErasePerson(storetest.Context(t), evaByPhone, func([]byte) {}))
		after := tablesWith(t, s, traces...)

		for _, table := range schema.Tables {
			checkFate(t, table, table.Person, before, after)
		}
	})
}

func TestRetentionFollowsTheSchema(t *testing.T) {
	onFilledAccount(t, func(t *testing.T, s *store.Store, _ *store.Account) {
		before := tablesWith(t, s, storetest.EvasSecret, "invoice of eva")
		storetest.Exec(t, s, "UPDATE events SET created_at = 1")
		storetest.Must(t, storetest.ErrorOf(s.Pruner.PruneEvents(storetest.Context(t), time.Hour, 1000)))
		after := tablesWith(t, s, storetest.EvasSecret, "invoice of eva")

		for _, table := range schema.Tables {
			checkFate(t, table, table.Content, before, after)
		}
	})
}

func TestRelinkingFollowsTheSchema(t *testing.T) {
	onFilledAccount(t, func(t *testing.T, s *store.Store, a *store.Account) {
		traces := []string{" cliente=5 ", "jid=" + firstNumber}
		before := tablesWith(t, s, traces...)
		relink(t, s, a, secondNumber)
		storetest.Must(t, storetest.ErrorOf(s.Eraser.PruneDevices(storetest.Context(t), 0, 1000)))
		after := tablesWith(t, s, traces...)

		for _, table := range schema.Tables {
			switch {
			case table.Device != "" && after[table.Name]:
				t.Errorf("%s still has rows of the previous device", table.Name)
			case table.Number == schema.None:
				checkFate(t, table, schema.Fate{Kept: "the rows belong to the account"}, before, after)
			case table.Account != "":
				checkFate(t, table, table.Number, before, after)
			}
		}
	})
}

// checkFate compares a declared fate with whether the table had the data before and after a change.
func checkFate(t *testing.T, table schema.Table, fate schema.Fate, before, after map[string]bool) {
	t.Helper()
	isDeleted := fate != schema.None && fate.Kept == ""
	switch name := table.Name; {
	case table.Shared != "":
	case fate == schema.None && before[name]:
		t.Errorf("%s has such data, but declares none", name)
	case isDeleted && !before[name]:
		t.Errorf("The test has no such data in %s. Add some to onFilledAccount.", name)
	case isDeleted && after[name]:
		t.Errorf("%s still has the data", name)
	case !isDeleted && before[name] && !after[name]:
		t.Errorf("%s has lost the data, although %s", name, fate.Kept)
	}
}

// tablesWith returns the tables that contain one of the traces.
func tablesWith(t *testing.T, s *store.Store, traces ...string) map[string]bool {
	t.Helper()
	found := make(map[string]bool)
	var table string
	for line := range strings.Lines(storetest.DumpTables(t, s)) {
		word, _, _ := strings.Cut(line, " ")
		if _, startsRow := schema.Find(word); startsRow { // a value may contain line breaks
			table = word
		}
		if slices.ContainsFunc(traces, func(trace string) bool { return strings.Contains(line, trace) }) {
			found[table] = true
		}
	}
	return found
}

// onFilledAccount runs a parallel test on both databases, with data about Eva in every table of account 5 that declares a deletion.
func onFilledAccount(t *testing.T, test func(t *testing.T, s *store.Store, a *store.Account)) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := openWithHashKeys(t, url, []byte("key"))
		storetest.Must(t, s.Webhooks.PutWebhook(storetest.Context(t), account.Webhook{ID: "wh_1", Enabled: true}, account.StartPoint{}))
		a, device, hold := storetest.PairedAccount(t, s, 5, 10, firstNumber)
		storePeople(t, s, a, device, hold)
		storeMoreAboutEva(t, s, a, device)
		storetest.Must(t, a.History.PutGap(storetest.Context(t), account.Gap{State: account.GapRecovered}))
		storetest.Must(t, a.History.PutProgress(storetest.Context(t), account.HistoryImport{State: account.HistoryDone}))

		test(t, s, a)
	})
}

func storeMoreAboutEva(t *testing.T, s *store.Store, a *store.Account, device *wastore.Device) {
	t.Helper()
	ctx := storetest.Context(t)
	eva := storetest.Eva.LID.String()
	item := storetest.OutboxRequest("key", storetest.Uploading("invoice of eva"), storetest.TaggedAs("for "+eva))
	item.Chat = eva
	item.Message.To = eva
	_, _, err := s.Outbox.Accept(ctx, 5, item)

	storetest.Must(t, errors.Join(err,
		a.Collections.FollowCollection(ctx, *device.ID, "regular"),
		a.Collections.UpdateCollection(ctx, *device.ID, "regular", storetest.CollectionWith(1, eva)),
		a.Stories.PutStory(ctx, "story", []string{eva}, time.Now()),
		a.NewChats.PutNewChat(ctx, evaByPhone, time.Now()),
		a.Sends.PutRequest(ctx, account.Send{Key: "invite " + eva + " to 1@g.us, key", MessageID: "INVITE"}),
		device.EventBuffer.AddOutgoingEvent(ctx, storetest.Leo.LID, "COPY", "f", []byte("call "+storetest.Eva.PN.User)),
	))
	call := storetest.MessageIn(eva, "CALL").With("lid", eva).With("missed", true)
	call.Name = account.EventCallEnded
	storetest.Must(t, a.Inbox.PutIncoming(ctx, call.Incoming()))
	rejectSend(s, 5, eva, "for "+eva)
	waitRejectedSend(t, s)
	putOptOut(t, a, evaByPhone, account.OptOutByAPI)
	bridge := account.Webhook{ID: "wh_bridge", Cliente: 5, Format: account.FormatChatwoot}
	storetest.Must(t, errors.Join(
		a.BotPauses.SetBotPause(ctx, evaByPhone, account.BotPause{End: time.Now().Add(time.Hour), NeedsPersonSince: time.Now()}),
		s.Webhooks.PutWebhook(ctx, bridge, account.StartPoint{}),
		s.Bridges.PutContact(ctx, &bridge, account.ChatwootContact{SourceID: "source", Chat: storetest.Eva.PN.String(), LID: eva}),
		s.Bridges.PutMessage(ctx, &bridge, account.ChatwootMessage{Key: "evt_1", Chat: eva}),
	))
	storetest.Exec(t, s, "INSERT INTO questions (cliente, chat, message, asked_at) VALUES (5, $1, 'Q', 1)", eva)
	storetest.Exec(t, s, `INSERT INTO search_terms (cliente, bucket, block, last_sequence, oldest, newest, postings)
		VALUES (5, 0, 0, $1, 1, 1, $2)`, lastSequence(t, s, 5), []byte("invoice of eva"))
}
