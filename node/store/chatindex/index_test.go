package chatindex_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/database"
	"session-manager/node/store/storetest"
)

const indexRowsSQL = "SELECT chat || ' ' || message_id || ' ' || kind FROM messages ORDER BY sequence"

// indexedConversation has an event of each kind, in chats of each kind.
func indexedConversation() []storetest.ChatEvent {
	const group = "1@g.us"
	return []storetest.ChatEvent{
		storetest.MessageIn(storetest.Ana, "BY-PHONE").With("phone", "5491100000002"),
		storetest.MessageIn(storetest.Ana, "BY-LID").With("phone", "5491100000002").With("lid", storetest.AnaLID),
		storetest.MessageIn(group, "G").With("lid", storetest.AnaLID),
		storetest.MessageIn("status@broadcast", "STATUS").With("lid", storetest.AnaLID),
		storetest.MessageIn("2@g.us", "OWN").Own(),
		storetest.MessageIn(group, "1").Changing(account.EventEdited, "G"),
		storetest.MessageIn(group, "2").Changing(account.EventRevoked, "G"),
		storetest.MessageIn(group, "3").Changing(account.EventReaction, "G"),
		storetest.MessageIn(group, "4").Changing(account.EventVote, "G"),
		storetest.MessageIn(group, "5").Changing(account.EventPinned, "G"),
		storetest.MessageIn(group, "no target").Changing(account.EventReaction, ""),
		storetest.MessageIn(group, "not a message").Changing(account.EventPresence, "G"),
		storetest.MessageIn("", "no chat"),
		storetest.MessageIn("3@g.us", "IMPORTED").Imported(time.Hour),
	}
}

func (l *indexedLog) wantIndexedConversation() {
	l.t.Helper()
	l.wantRows(indexRowsSQL, storetest.Ana+" BY-PHONE 0", storetest.AnaLID+" BY-LID 0", "1@g.us G 0", "status@broadcast STATUS 0",
		"2@g.us OWN 1",
		"1@g.us G 3", "1@g.us G 4", "1@g.us G 2", "1@g.us G 2", "3@g.us IMPORTED 0")
	l.wantChats("2@g.us OWN 0", "1@g.us G 1", storetest.AnaLID+" BY-LID 1", storetest.Ana+" BY-PHONE 1", "3@g.us IMPORTED 0")
	l.wantRows("SELECT cliente FROM unindexed_events")
}

func TestReceivedEventsAreIndexedWithTheirCommit(t *testing.T) {
	onIndexedLog(t, func(_ *testing.T, l *indexedLog) {
		l.receive(indexedConversation()...)
		l.receive(indexedConversation()...) // duplicates
		l.wantIndexedConversation()
	})
}

func TestSendsAreIndexedWithTheirCommit(t *testing.T) {
	onIndexedLog(t, func(_ *testing.T, l *indexedLog) {
		send := func(e storetest.ChatEvent) {
			l.must(l.send(account.Send{Key: e.ID, MessageID: e.ID, EventName: e.Name, Event: string(e.Payload())}))
		}
		l.receive(storetest.MessageIn(storetest.AnaLID, "A"))
		send(storetest.MessageIn(storetest.AnaLID, "B").Own())
		send(storetest.MessageIn(storetest.AnaLID, "B").Own()) // the key is taken
		l.wantChats(storetest.AnaLID + " B 0")
		l.receive(storetest.MessageIn(storetest.AnaLID, "C"))
		l.wantChats(storetest.AnaLID + " C 1")
		send(storetest.MessageIn(storetest.AnaLID, "D").Changing(account.EventReaction, "C").Own())
		l.wantChats(storetest.AnaLID + " C 0")
		l.wantRows(indexRowsSQL, storetest.AnaLID+" A 0", storetest.AnaLID+" B 1", storetest.AnaLID+" C 0", storetest.AnaLID+" C 2")
		l.wantRows("SELECT cliente FROM unindexed_events")
	})
}

// SQLite's clock counts milliseconds, so an answer can be stored at the same time as the account's own message.
func TestAnswerIsUnreadEvenIfTheClockHasNotAdvanced(t *testing.T) {
	t.Parallel()
	l := newIndexedLog(t, storetest.NewSQLite(t))
	l.receive(storetest.MessageIn(storetest.AnaLID, "A").Own())
	storetest.Exec(t, l.s, "UPDATE messages SET position = position + 3600000000")
	storetest.Exec(t, l.s, "UPDATE chats SET read_position = read_position + 3600000000, last_position = last_position + 3600000000")
	l.receive(storetest.MessageIn(storetest.AnaLID, "B"))
	l.wantChats(storetest.AnaLID + " B 1")
}

func TestImportedHistorySortsByItsOwnTimeAndIsRead(t *testing.T) {
	onIndexedLog(t, func(_ *testing.T, l *indexedLog) {
		l.receive(storetest.MessageIn("4@g.us", "FUTURE").Imported(-time.Hour), storetest.MessageIn("1@g.us", "LIVE"),
			storetest.MessageIn("1@g.us", "OLD").Imported(time.Hour), storetest.MessageIn("1@g.us", "OWN").Own().Imported(time.Minute),
			storetest.MessageIn("2@g.us", "NEWER").Imported(time.Hour), storetest.MessageIn("2@g.us", "OLDER").Imported(3*time.Hour),
			storetest.MessageIn("3@g.us", "BETWEEN").Imported(2*time.Hour))
		l.wantRows("SELECT message_id FROM messages WHERE chat = '1@g.us' ORDER BY position", "OLD", "OWN", "LIVE")
		l.wantRows("SELECT message_id FROM messages JOIN events USING (cliente, sequence) WHERE position > created_at + 1000000")
		l.deleteMessages("FUTURE")
		l.wantChats("1@g.us LIVE 1", "2@g.us NEWER 0", "3@g.us BETWEEN 0")
	})
}

func TestReadableMessageReplacesItsPlaceholderInTheIndex(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		undecryptable := storetest.MessageIn(storetest.Ana, "A")
		undecryptable.Name = account.EventUndecryptable
		l.receive(undecryptable)
		l.wantChats(storetest.Ana + " A 1")
		notice := storetest.MessageIn(storetest.Ana, "B").Incoming()
		notice.Provisional = true
		l.must(l.a.Inbox.PutIncoming(storetest.Context(t), notice))
		l.wantChats(storetest.Ana + " B 2")
		l.receive(storetest.MessageIn(storetest.AnaLID, "A"), storetest.MessageIn(storetest.AnaLID, "B")) // the LID has become known
		l.wantChats(storetest.AnaLID + " B 2")
	})
}

func TestIDsThatNoIndexAcceptsAreHashed(t *testing.T) {
	onIndexedLog(t, func(_ *testing.T, l *indexedLog) {
		long, nul := strings.Repeat("x", 10_000), "a\x00b"
		l.receive(storetest.MessageIn("1@g.us", long), storetest.MessageIn("1@g.us", "R").Changing(account.EventReaction, nul))
		l.wantRows("SELECT message_id FROM messages ORDER BY sequence", database.SafeKey(long), database.SafeKey(nul))
	})
}

func TestStaleOwnerIndexesNothing(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		l.receive(storetest.MessageIn(storetest.AnaLID, "A"))
		storetest.Acquire(t, l.s, 5, 11)
		if err := l.a.Inbox.PutIncoming(storetest.Context(t), storetest.MessageIn(storetest.AnaLID, "B").Incoming()); !errors.Is(err,
			ownership.ErrFenced) {
			t.Errorf("got %v, want ErrFenced", err)
		}
		l.wantChats(storetest.AnaLID + " A 1")
	})
}

func TestChatFallsBackWhenMessagesAreDeleted(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		const group = "1@g.us"
		l.receive(storetest.MessageIn(group, "A"), storetest.MessageIn(group, "B"), storetest.MessageIn(group, "C").Own(),
			storetest.MessageIn(storetest.AnaLID, "X"),
			storetest.MessageIn(group, "D"), storetest.MessageIn(group, "E"), storetest.MessageIn(group, "F"))
		storetest.Exec(t, l.s, "UPDATE chats SET name = 'Family'")
		l.deleteMessages("E", "F")
		l.wantChats(group+" D 1", storetest.AnaLID+" X 1")
		l.deleteMessages("D")
		l.wantChats(storetest.AnaLID+" X 1", group+" C 0")
		l.deleteMessages("B", "X")
		l.wantChats(group + " C 0")
		l.wantRows("SELECT name FROM chats", "Family")
		storetest.Exec(t, l.s, "UPDATE events SET created_at = 1")
		if n, err := l.s.Pruner.PruneEvents(storetest.Context(t), time.Hour, 100); err != nil || n != 2 {
			t.Errorf("retention counts %d events, want 2: %v", n, err)
		}
		l.wantRows(indexRowsSQL)
		l.wantChats()
	})
}

// Retention, erasure, the backfill and the owner change a chat concurrently, and none of them sees the others' uncommitted rows.
func TestConcurrentChangesKeepAChatRight(t *testing.T) {
	t.Parallel()
	deleteEvent := func(sequence int) string { return fmt.Sprint("DELETE FROM events WHERE sequence = ", sequence) }
	const indexOldest = "INSERT INTO messages VALUES (5, 1, 1, 0, false, '1@g.us', 'A')"
	for name, c := range map[string]struct{ first, second string }{
		"the last message, then its replacement":   {deleteEvent(3), deleteEvent(2)},
		"the replacement, then the last message":   {deleteEvent(2), deleteEvent(3)},
		"an older message is added, then deletion": {indexOldest, "DELETE FROM events WHERE sequence > 1"},
		"deletion, then an older message is added": {"DELETE FROM events WHERE sequence > 1", indexOldest},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l, ctx := newIndexedLog(t, storetest.NewPostgres(t)), storetest.Context(t)
			l.receive(storetest.MessageIn("1@g.us", "A"), storetest.MessageIn("1@g.us", "B"), storetest.MessageIn("1@g.us", "C"))
			storetest.Exec(t, l.s, "DELETE FROM messages WHERE sequence = 1")
			whileUncommitted(t, l.s, c.first, func() error { return storetest.ErrorOf(l.s.DB.Exec(ctx, c.second)) })
			l.wantChatsMatchMessages()
		})
	}
}

// whileUncommitted runs a statement in a Postgres transaction, and commits it once second has returned or waits for a lock.
func whileUncommitted(t *testing.T, s *store.Store, statement string, second func() error) {
	t.Helper()
	tx, err := s.DB.RawDB.BeginTx(storetest.Context(t), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer tx.Rollback()
	if _, err := tx.Exec("SET LOCAL idle_in_transaction_session_timeout = 0; " + statement); err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- second() }()
	testwait.Eventually(t, "the second writer has finished or waits", func() bool {
		const waitingSQL = "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'"
		return len(done) > 0 || len(storetest.Column(t, s, waitingSQL)) > 0
	})
	if err := errors.Join(tx.Commit(), <-done); err != nil {
		t.Fatal(err)
	}
}

func TestForgettingAPersonRemovesThemFromChats(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		fromEva := func(chat, id string) storetest.ChatEvent {
			return storetest.MessageIn(chat, id).With("phone", storetest.Eva.PN.User)
		}
		l.receive(storetest.MessageIn("1@g.us", "LEO"), fromEva("1@g.us", "A"),
			fromEva(storetest.Eva.PN.String(), "B").With("lid", storetest.Eva.LID))
		storetest.Exec(t, l.s, "UPDATE chats SET name = 'Order of "+storetest.Eva.PN.User+"'")
		l.must(l.a.Purge.ErasePerson(storetest.Context(t), []string{storetest.Eva.PN.String()}, func([]byte) {}))
		l.wantChats("1@g.us LEO 1")
		l.wantRows("SELECT name FROM chats", "Order of …")
	})
}

func TestIndexGoesWithTheAccountsRows(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		l.receive(indexedConversation()...)
		l.storeAsOldNode(100, storetest.MessageIn(storetest.AnaLID, "QUEUED"))
		l.must(l.s.DB.DoTxn(storetest.Context(t), nil, func(ctx context.Context) error {
			if n, err := database.RowsAffected(l.s.DB.Exec(ctx, "DELETE FROM events WHERE cliente = 5")); err != nil || n != 15 {
				return fmt.Errorf("the deletion counts %d rows, want the 15 events: %v", n, err)
			}
			return storetest.ErrorOf(l.s.DB.Exec(ctx, "DELETE FROM clientes WHERE cliente = 5"))
		}))
		l.wantRows("SELECT cliente FROM messages UNION ALL SELECT cliente FROM chats UNION ALL SELECT cliente FROM unindexed_events")
	})
}
