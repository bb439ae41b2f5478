package chatindex_test

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/store/storetest"
)

func TestEventsOfAnOldNodeGetTheSameIndex(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		l.storeAsOldNode(250, indexedConversation()...)
		l.wantRows("SELECT first_sequence || '-' || last_sequence FROM unindexed_events ORDER BY first_sequence", "0-255", "256-263")
		if complete, err := l.s.Index.CatchUp(storetest.Context(t), 5); err != nil || !complete {
			t.Errorf("got %v, %v, want a complete index after one call", complete, err)
		}
		l.wantIndexedConversation()
	})
}

func TestBackfillOfAnExistingLogRunsBackward(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		renamed := func(subject string) storetest.ChatEvent {
			return storetest.MessageIn("1@g.us", "").Changing(account.EventGroupUpdate, "").With("subject", subject)
		}
		l.storeAsOldNode(1, storetest.MessageIn("1@g.us", "A"), renamed("Old"), storetest.MessageIn("2@g.us", "X"),
			storetest.MessageIn("3@g.us", "R"))
		l.storeAsOldNode(300, storetest.MessageIn("1@g.us", "B").Own(), renamed("New"), storetest.MessageIn("1@g.us", "C"))
		l.storeAsOldNode(1_000_000, storetest.MessageIn("3@g.us", "reaction").Changing(account.EventReaction, "R").Own())
		l.queueWholeLog()
		l.receive(storetest.MessageIn("2@g.us", "Y"))
		storetest.CompleteIndex(t, l.s)
		l.wantChats("2@g.us Y 2", "1@g.us C 1", "3@g.us R 0")
		l.wantRows("SELECT name FROM chats WHERE chat = '1@g.us'", "New")
		l.wantRows("SELECT cliente FROM unindexed_events")
	})
}

func TestNodesCanBackfillOneLogTogether(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		for i := range 40 {
			l.storeAsOldNode(int64(1+50*i), storetest.MessageIn(fmt.Sprint(i%7, "@g.us"), fmt.Sprint(i)))
		}
		l.queueWholeLog()
		ctx, stop := context.WithCancel(storetest.Context(t))
		var nodes sync.WaitGroup
		defer nodes.Wait()
		defer stop()
		for range 3 {
			nodes.Go(func() { l.s.Index.Run(ctx) })
		}
		testwait.Eventually(t, "the queue is empty", func() bool { return len(storetest.Column(t, l.s, "SELECT 1 FROM unindexed_events")) == 0 })
		l.wantRows("SELECT count(*) FROM messages", "40")
		l.wantChatsMatchMessages()
	})
}

func TestBackfillSkipsAnEventThatIsBeingDeleted(t *testing.T) {
	t.Parallel()
	l := newIndexedLog(t, storetest.NewPostgres(t))
	l.storeAsOldNode(1, storetest.MessageIn(storetest.AnaLID, "A"), storetest.MessageIn(storetest.AnaLID, "B"))
	whileUncommitted(t, l.s, "DELETE FROM events WHERE sequence = 2", func() error {
		return storetest.ErrorOf(l.s.Index.CatchUp(storetest.Context(t), 5))
	})
	l.wantChats(storetest.AnaLID + " A 1")
}

func TestBackfillKeepsARangeThatANewEventExtends(t *testing.T) {
	t.Parallel()
	l := newIndexedLog(t, storetest.NewPostgres(t))
	l.storeAsOldNode(1, storetest.MessageIn(storetest.AnaLID, "A"))
	whileUncommitted(t, l.s, `INSERT INTO events SELECT cliente, 2, id, event, 'B', happened_at, replace(payload, '"A"', '"B"'), message, node,
		generation, revision, created_at + 1 FROM events`, func() error { return storetest.ErrorOf(l.s.Index.CatchUp(storetest.Context(t), 5)) })
	storetest.CompleteIndex(t, l.s)
	l.wantChats(storetest.AnaLID + " B 2")
}

func TestMigrationQueuesTheLogsOfSchema20(t *testing.T) {
	t.Parallel()
	storetest.OnEmpty(t, func(t *testing.T, url string) {
		db := storetest.LoadSchema20(t, url)
		_, err := db.Exec(`UPDATE events SET payload = '{"id":"M' || sequence || '","chat":"1@g.us"}' WHERE event IN ('message', 'message.sent')`)
		l := &indexedLog{t: t, s: storetest.Open(t, url, "n2")}
		l.must(err)
		l.wantChats()
		storetest.CompleteIndex(t, l.s)
		l.wantRows("SELECT message_id FROM messages ORDER BY sequence", "M1", "M2", "M3", "M4")
		l.wantChats("1@g.us M4 1")
	})
}

// The payload of a legacy message has no content to show, but a reply can still quote its protobuf.
func TestLegacyMessagesAreIndexedByIDOnly(t *testing.T) {
	t.Parallel()
	storetest.OnEmpty(t, func(t *testing.T, url string) {
		storetest.LoadRelease(t, url, "5496dd9")
		l := &indexedLog{t: t, s: storetest.Open(t, url, "n2")}
		storetest.CompleteIndex(t, l.s) // before the owner has moved them
		l.a, _ = storetest.Acquire(t, l.s, 5, 21)
		l.receive(storetest.MessageIn(storetest.AnaLID, "NEW"))
		storetest.CompleteIndex(t, l.s)
		l.wantRows("SELECT chat || '/' || kind FROM messages WHERE message_id = 'IN2'", "/0")
		l.wantChats(storetest.AnaLID + " NEW 1")
	})
}
