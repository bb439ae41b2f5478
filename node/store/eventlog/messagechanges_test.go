package eventlog_test

import (
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store"
	"session-manager/node/store/database"
	"session-manager/node/store/storetest"
)

// insertEvent stores an event of account 5 with the given sequence number and age.
func insertEvent(t *testing.T, s *store.Store, sequence int64, name, payload string, age time.Duration) {
	t.Helper()
	if _, err := s.DB.Exec(storetest.Context(t), `INSERT INTO events
		(cliente, sequence, id, event, happened_at, payload, node, generation, revision, created_at)
		VALUES (5, $1, 'evt', $2, 1, $3, 'n1', 1, 1, $4)`, sequence, name, payload, database.Micros(time.Now().Add(-age))); err != nil {
		t.Fatal(err)
	}
}

// Changes are found however many events lie between them, their message and the end of the log.
func TestChangesOfAMessage(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.RecordedAccount(t, s, 5, 10)
		const change = `{"chat":"1@lid","refers_to":{"id":"M"}}`
		for sequence, name := range map[int64]string{
			1: account.EventEdited, 3: account.EventEdited, 4: account.EventReaction, 10_002: account.EventRevoked,
			20_000: account.EventRevoked, 45_000: account.EventRevoked,
		} {
			insertEvent(t, s, sequence, name, change, 0)
		}
		insertEvent(t, s, 50_000, account.EventRevoked, `{"chat":"1@lid","refers_to":{"id":"MM"}}`, 0)
		storetest.CompleteIndex(t, s)
		for _, message := range []int64{2, 44_000, 46_000} {
			storetest.ExpectSequences(t, 45_000, 20_000, 10_002, 3, 1)(a.Messages.Changes(ctx, "M", message))
		}
	})
}

func TestRecentMessagesOfAChat(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.RecordedAccount(t, s, 5, 10)
		in := func(chat string) string { return `{"id":"M","chat":"` + chat + `"}` }
		insertEvent(t, s, 1, account.EventSent, in(storetest.Ana), 2*time.Hour)
		insertEvent(t, s, 2, account.EventSent, in(storetest.Ana), 0)
		insertEvent(t, s, 3, account.EventAck, in(storetest.Ana), 0)
		insertEvent(t, s, 4, account.EventMessage, in(storetest.Bea), 0)
		insertEvent(t, s, 5, account.EventMessage, in(storetest.AnaLID), 0)
		storetest.ExpectSequences(t, 5, 2)(a.Messages.RecentMessages(ctx, time.Hour, storetest.Ana, storetest.AnaLID))
		storetest.ExpectSequences(t, 4)(a.Messages.RecentMessages(ctx, time.Hour, storetest.Bea))
	})
}

// The owner finds its own edits and reactions by their IDs, and sees their acks immediately.
func TestOwnChangesAndTheirAcks(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, stores, _ := storetest.RecordedAccount(t, s, 5, 10)
		if _, err := storetest.Reserve(ctx, a, stores,
			account.Send{Key: "k", MessageID: "E", Event: "{}", EventName: account.EventEdited}); err != nil {
			t.Fatal(err)
		}
		if err := a.Inbox.PutIncoming(ctx, storetest.Incoming("R", storetest.Ana, "", account.EventReaction)); err != nil {
			t.Fatal(err)
		}
		storetest.ExpectSequences(t, 1)(a.Messages.EventsWithID(ctx, "E"))
		storetest.ExpectSequences(t, 2)(a.Messages.EventsWithID(ctx, "R", storetest.Ana))
		storetest.ExpectSequences(t)(a.Messages.EventsWithID(ctx, "R", storetest.Bea))
		a.Log.RecordReceipt(account.Receipt{MessageIDs: []string{"E"}, Chat: storetest.Ana, Ack: account.AckServer, At: time.Now()})
		if acks, err := a.Messages.Acks(ctx, "E", "UNSENT"); err != nil || len(acks) != 1 || acks["E"] != account.AckServer {
			t.Errorf("got %v, %v", acks, err)
		}
	})
}
