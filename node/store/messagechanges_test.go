package store

import (
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/database"
)

// insertEvent stores an event of account 5 with the given sequence number and age.
func insertEvent(t *testing.T, s *Store, sequence int64, name, payload string, age time.Duration) {
	t.Helper()
	if _, err := s.DB.Exec(testContext(t), `INSERT INTO events
		(cliente, sequence, id, event, happened_at, payload, node, generation, revision, created_at)
		VALUES (5, $1, 'evt', $2, 1, $3, 'n1', 1, 1, $4)`, sequence, name, payload, database.Micros(time.Now().Add(-age))); err != nil {
		t.Fatal(err)
	}
}

func expectSequences(t *testing.T, want ...int64) func([]account.Event, error) {
	return func(list []account.Event, err error) {
		t.Helper()
		var got []int64
		for _, e := range list {
			got = append(got, e.Sequence)
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("got events %v, %v; want %v", got, err, want)
		}
	}
}

// Changes are found however many events lie between them, their message and the end of the log.
func TestChangesOfAMessage(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		a, _, _ := recordedAccount(t, s, 5, 10)
		const change = `{"chat":"1@lid","refers_to":{"id":"M"}}`
		for sequence, name := range map[int64]string{
			1: account.EventEdited, 3: account.EventEdited, 4: account.EventReaction, 10_002: account.EventRevoked,
			20_000: account.EventRevoked, 45_000: account.EventRevoked,
		} {
			insertEvent(t, s, sequence, name, change, 0)
		}
		insertEvent(t, s, 50_000, account.EventRevoked, `{"chat":"1@lid","refers_to":{"id":"MM"}}`, 0)
		completeIndex(t, s)
		expectSequences(t, 45_000, 20_000, 10_002, 3)(a.Messages.Changes(ctx, "M", 2))
		expectSequences(t, 45_000)(a.Messages.Changes(ctx, "M", 44_000))
		expectSequences(t)(a.Messages.Changes(ctx, "M", 46_000))
	})
}

func TestRecentMessagesOfAChat(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		a, _, _ := recordedAccount(t, s, 5, 10)
		in := func(chat string) string { return `{"id":"M","chat":"` + chat + `"}` }
		insertEvent(t, s, 1, account.EventSent, in(ana), 2*time.Hour)
		insertEvent(t, s, 2, account.EventSent, in(ana), 0)
		insertEvent(t, s, 3, account.EventAck, in(ana), 0)
		insertEvent(t, s, 4, account.EventMessage, in(bea), 0)
		insertEvent(t, s, 5, account.EventMessage, in(anaLID), 0)
		expectSequences(t, 5, 2)(a.Messages.RecentMessages(ctx, time.Hour, ana, anaLID))
		expectSequences(t, 4)(a.Messages.RecentMessages(ctx, time.Hour, bea))
	})
}

// The owner finds its own edits and reactions by their IDs, and sees their acks immediately.
func TestOwnChangesAndTheirAcks(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		a, stores, _ := recordedAccount(t, s, 5, 10)
		if _, err := reserve(ctx, a, stores, account.Send{Key: "k", MessageID: "E", Event: "{}", EventName: account.EventEdited}); err != nil {
			t.Fatal(err)
		}
		if err := a.Inbox.PutIncoming(ctx, incoming("R", ana, "", account.EventReaction)); err != nil {
			t.Fatal(err)
		}
		expectSequences(t, 1)(a.Messages.EventsWithID(ctx, "E"))
		expectSequences(t, 2)(a.Messages.EventsWithID(ctx, "R", ana))
		expectSequences(t)(a.Messages.EventsWithID(ctx, "R", bea))
		a.Log.RecordReceipt(account.Receipt{MessageIDs: []string{"E"}, Chat: ana, Ack: account.AckServer, At: time.Now()})
		if acks, err := a.Messages.Acks(ctx, "E", "UNSENT"); err != nil || len(acks) != 1 || acks["E"] != account.AckServer {
			t.Errorf("got %v, %v", acks, err)
		}
	})
}
