package store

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
	"session-manager/node/store/database"
)

const indexRowsSQL = "SELECT chat || ' ' || message_id || ' ' || kind FROM messages ORDER BY sequence"

// indexedConversation has an event of each kind, in chats of each kind.
func indexedConversation() []chatEvent {
	const group = "1@g.us"
	return []chatEvent{
		messageIn(ana, "BY-PHONE").with("phone", "5491100000002"),
		messageIn(ana, "BY-LID").with("phone", "5491100000002").with("lid", anaLID),
		messageIn(group, "G").with("lid", anaLID),
		messageIn("status@broadcast", "STATUS").with("lid", anaLID),
		messageIn("2@g.us", "OWN").own(),
		messageIn(group, "1").changing(account.EventEdited, "G"),
		messageIn(group, "2").changing(account.EventRevoked, "G"),
		messageIn(group, "3").changing(account.EventReaction, "G"),
		messageIn(group, "4").changing(account.EventVote, "G"),
		messageIn(group, "5").changing(account.EventPinned, "G"),
		messageIn(group, "no target").changing(account.EventReaction, ""),
		messageIn(group, "not a message").changing(account.EventPresence, "G"),
		messageIn("", "no chat"),
		messageIn("3@g.us", "IMPORTED").imported(time.Hour),
	}
}

func (l *indexedLog) wantIndexedConversation() {
	l.t.Helper()
	l.wantRows(indexRowsSQL, ana+" BY-PHONE 0", anaLID+" BY-LID 0", "1@g.us G 0", "status@broadcast STATUS 0", "2@g.us OWN 1",
		"1@g.us G 3", "1@g.us G 4", "1@g.us G 2", "3@g.us IMPORTED 0")
	l.wantChats("2@g.us OWN 0", "1@g.us G 1", anaLID+" BY-LID 1", ana+" BY-PHONE 1", "3@g.us IMPORTED 0")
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
		send := func(e chatEvent) {
			l.must(l.send(account.Send{Key: e.id, MessageID: e.id, EventName: e.name, Event: string(e.payload())}))
		}
		l.receive(messageIn(anaLID, "A"))
		send(messageIn(anaLID, "B").own())
		send(messageIn(anaLID, "B").own()) // the key is taken
		l.wantChats(anaLID + " B 0")
		l.receive(messageIn(anaLID, "C"))
		l.wantChats(anaLID + " C 1")
		send(messageIn(anaLID, "D").changing(account.EventReaction, "C").own())
		l.wantChats(anaLID + " C 0")
		l.wantRows(indexRowsSQL, anaLID+" A 0", anaLID+" B 1", anaLID+" C 0", anaLID+" C 2")
		l.wantRows("SELECT cliente FROM unindexed_events")
	})
}

// SQLite's clock counts milliseconds, so an answer can be stored at the same time as the account's own message.
func TestAnswerIsUnreadEvenIfTheClockHasNotAdvanced(t *testing.T) {
	t.Parallel()
	l := newIndexedLog(t, newSQLite(t))
	l.receive(messageIn(anaLID, "A").own())
	mustExec(t, l.s, "UPDATE messages SET position = position + 3600000000")
	mustExec(t, l.s, "UPDATE chats SET read_position = read_position + 3600000000, last_position = last_position + 3600000000")
	l.receive(messageIn(anaLID, "B"))
	l.wantChats(anaLID + " B 1")
}

func TestImportedHistorySortsByItsOwnTimeAndIsRead(t *testing.T) {
	onIndexedLog(t, func(_ *testing.T, l *indexedLog) {
		l.receive(messageIn("4@g.us", "FUTURE").imported(-time.Hour), messageIn("1@g.us", "LIVE"),
			messageIn("1@g.us", "OLD").imported(time.Hour), messageIn("1@g.us", "OWN").own().imported(time.Minute),
			messageIn("2@g.us", "NEWER").imported(time.Hour), messageIn("2@g.us", "OLDER").imported(3*time.Hour),
			messageIn("3@g.us", "BETWEEN").imported(2*time.Hour))
		l.wantRows("SELECT message_id FROM messages WHERE chat = '1@g.us' ORDER BY position", "OLD", "OWN", "LIVE")
		l.wantRows("SELECT message_id FROM messages JOIN events USING (cliente, sequence) WHERE position > created_at + 1000000")
		l.deleteMessages("FUTURE")
		l.wantChats("1@g.us LIVE 1", "2@g.us NEWER 0", "3@g.us BETWEEN 0")
	})
}

func TestReadableMessageReplacesItsPlaceholderInTheIndex(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		undecryptable := messageIn(ana, "A")
		undecryptable.name = account.EventUndecryptable
		l.receive(undecryptable)
		l.wantChats()
		notice := messageIn(ana, "B").incoming()
		notice.Provisional = true
		l.must(l.a.Inbox.PutIncoming(testContext(t), notice))
		l.wantChats(ana + " B 1")
		l.receive(messageIn(anaLID, "A"), messageIn(anaLID, "B")) // the LID has become known
		l.wantChats(anaLID + " B 2")
	})
}

func TestIDsThatNoIndexAcceptsAreHashed(t *testing.T) {
	onIndexedLog(t, func(_ *testing.T, l *indexedLog) {
		long, nul := strings.Repeat("x", 10_000), "a\x00b"
		l.receive(messageIn("1@g.us", long), messageIn("1@g.us", "R").changing(account.EventReaction, nul))
		l.wantRows("SELECT message_id FROM messages ORDER BY sequence", database.SafeKey(long), database.SafeKey(nul))
	})
}

func TestStaleOwnerIndexesNothing(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		l.receive(messageIn(anaLID, "A"))
		acquire(t, l.s, 5, 11)
		if err := l.a.Inbox.PutIncoming(testContext(t), messageIn(anaLID, "B").incoming()); !errors.Is(err, ownership.ErrFenced) {
			t.Errorf("got %v, want ErrFenced", err)
		}
		l.wantChats(anaLID + " A 1")
	})
}

func TestChatFallsBackWhenMessagesAreDeleted(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		const group = "1@g.us"
		l.receive(messageIn(group, "A"), messageIn(group, "B"), messageIn(group, "C").own(), messageIn(anaLID, "X"),
			messageIn(group, "D"), messageIn(group, "E"), messageIn(group, "F"))
		mustExec(t, l.s, "UPDATE chats SET name = 'Family'")
		l.deleteMessages("E", "F")
		l.wantChats(group+" D 1", anaLID+" X 1")
		l.deleteMessages("D")
		l.wantChats(anaLID+" X 1", group+" C 0")
		l.deleteMessages("B", "X")
		l.wantChats(group + " C 0")
		l.wantRows("SELECT name FROM chats", "Family")
		mustExec(t, l.s, "UPDATE events SET created_at = 1")
		if n, err := l.s.Pruner.PruneEvents(testContext(t), time.Hour, 100); err != nil || n != 2 {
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
			l, ctx := newIndexedLog(t, newPostgres(t)), testContext(t)
			l.receive(messageIn("1@g.us", "A"), messageIn("1@g.us", "B"), messageIn("1@g.us", "C"))
			mustExec(t, l.s, "DELETE FROM messages WHERE sequence = 1")
			whileUncommitted(t, l.s, c.first, func() error { return errorOf(l.s.DB.Exec(ctx, c.second)) })
			l.wantChatsMatchMessages()
		})
	}
}

// whileUncommitted runs a statement in a Postgres transaction, and commits it once second has returned or waits for a lock.
func whileUncommitted(t *testing.T, s *Store, statement string, second func() error) {
	t.Helper()
	tx, err := s.DB.RawDB.BeginTx(testContext(t), nil)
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
		return len(done) > 0 || len(queryColumn(t, s, waitingSQL)) > 0
	})
	if err := errors.Join(tx.Commit(), <-done); err != nil {
		t.Fatal(err)
	}
}

func TestForgettingAPersonRemovesThemFromChats(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		fromEva := func(chat, id string) chatEvent { return messageIn(chat, id).with("phone", eva.pn.User) }
		l.receive(messageIn("1@g.us", "LEO"), fromEva("1@g.us", "A"), fromEva(eva.pn.String(), "B").with("lid", eva.lid))
		mustExec(t, l.s, "UPDATE chats SET name = 'Order of "+eva.pn.User+"'")
		l.must(l.a.Purge.ErasePerson(testContext(t), []string{eva.pn.String()}, func([]byte) {}))
		l.wantChats("1@g.us LEO 1")
		l.wantRows("SELECT name FROM chats", "Order of …")
	})
}

func TestIndexGoesWhenThePreviousReleaseErasesTheAccount(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		l.receive(indexedConversation()...)
		l.storeAsOldNode(100, messageIn(anaLID, "QUEUED"))
		l.must(l.s.DB.DoTxn(testContext(t), nil, func(ctx context.Context) error {
			if n, err := database.RowsAffected(l.s.DB.Exec(ctx, "DELETE FROM events WHERE cliente = 5")); err != nil || n != 15 {
				return fmt.Errorf("the deletion counts %d rows, want the 15 events: %v", n, err)
			}
			return errorOf(l.s.DB.Exec(ctx, "DELETE FROM clientes WHERE cliente = 5"))
		}))
		l.wantRows("SELECT cliente FROM messages UNION ALL SELECT cliente FROM chats UNION ALL SELECT cliente FROM unindexed_events")
	})
}
