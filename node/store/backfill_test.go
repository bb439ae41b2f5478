package store

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
)

func TestEventsOfAnOldNodeGetTheSameIndex(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		l.storeAsOldNode(250, indexedConversation()...)
		l.wantRows("SELECT first_sequence || '-' || last_sequence FROM unindexed_events ORDER BY first_sequence", "0-255", "256-263")
		if complete, err := l.s.Index.CatchUp(testContext(t), 5); err != nil || !complete {
			t.Errorf("got %v, %v, want a complete index after one call", complete, err)
		}
		l.wantIndexedConversation()
	})
}

func TestBackfillOfAnExistingLogRunsBackward(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		renamed := func(subject string) chatEvent {
			return messageIn("1@g.us", "").changing(account.EventGroupUpdate, "").with("subject", subject)
		}
		l.storeAsOldNode(1, messageIn("1@g.us", "A"), renamed("Old"), messageIn("2@g.us", "X"), messageIn("3@g.us", "R"))
		l.storeAsOldNode(300, messageIn("1@g.us", "B").own(), renamed("New"), messageIn("1@g.us", "C"))
		l.storeAsOldNode(1_000_000, messageIn("3@g.us", "reaction").changing(account.EventReaction, "R").own())
		l.queueWholeLog()
		l.receive(messageIn("2@g.us", "Y"))
		completeIndex(t, l.s)
		l.wantChats("2@g.us Y 2", "1@g.us C 1", "3@g.us R 0")
		l.wantRows("SELECT name FROM chats WHERE chat = '1@g.us'", "New")
		l.wantRows("SELECT cliente FROM unindexed_events")
	})
}

func TestNodesCanBackfillOneLogTogether(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		for i := range 40 {
			l.storeAsOldNode(int64(1+50*i), messageIn(fmt.Sprint(i%7, "@g.us"), fmt.Sprint(i)))
		}
		l.queueWholeLog()
		ctx, stop := context.WithCancel(testContext(t))
		var nodes sync.WaitGroup
		defer nodes.Wait()
		defer stop()
		for range 3 {
			nodes.Go(func() { l.s.Index.Run(ctx) })
		}
		testwait.Eventually(t, "the queue is empty", func() bool { return len(queryColumn(t, l.s, "SELECT 1 FROM unindexed_events")) == 0 })
		l.wantRows("SELECT count(*) FROM messages", "40")
		l.wantChatsMatchMessages()
	})
}

func TestBackfillSkipsAnEventThatIsBeingDeleted(t *testing.T) {
	t.Parallel()
	l := newIndexedLog(t, newPostgres(t))
	l.storeAsOldNode(1, messageIn(anaLID, "A"), messageIn(anaLID, "B"))
	whileUncommitted(t, l.s, "DELETE FROM events WHERE sequence = 2", func() error { return errorOf(l.s.Index.CatchUp(testContext(t), 5)) })
	l.wantChats(anaLID + " A 1")
}

func TestBackfillKeepsARangeThatAnOldNodeExtends(t *testing.T) {
	t.Parallel()
	l := newIndexedLog(t, newPostgres(t))
	l.storeAsOldNode(1, messageIn(anaLID, "A"))
	whileUncommitted(t, l.s, `INSERT INTO events SELECT cliente, 2, id, event, 'B', happened_at, replace(payload, '"A"', '"B"'), message, node,
		generation, revision, created_at + 1 FROM events`, func() error { return errorOf(l.s.Index.CatchUp(testContext(t), 5)) })
	completeIndex(t, l.s)
	l.wantChats(anaLID + " B 2")
}

func TestMigrationQueuesTheLogsOfSchema20(t *testing.T) {
	t.Parallel()
	onEmpty(t, func(t *testing.T, url string) {
		db := loadSchema20(t, url)
		_, err := db.Exec(`UPDATE events SET payload = '{"id":"M' || sequence || '","chat":"1@g.us"}' WHERE event IN ('message', 'message.sent')`)
		l := &indexedLog{t: t, s: openStore(t, url, "n2")}
		l.must(err)
		l.wantChats()
		completeIndex(t, l.s)
		l.wantRows("SELECT message_id FROM messages ORDER BY sequence", "M1", "M2", "M3", "M4")
		l.wantChats("1@g.us M4 1")
	})
}

// The payload of a legacy message has no content to show, but a reply can still quote its protobuf.
func TestLegacyMessagesAreIndexedByIDOnly(t *testing.T) {
	t.Parallel()
	onEmpty(t, func(t *testing.T, url string) {
		loadRelease(t, url, "5496dd9")
		l := &indexedLog{t: t, s: openStore(t, url, "n2")}
		completeIndex(t, l.s) // before the owner has moved them
		l.a, _ = acquire(t, l.s, 5, 21)
		l.receive(messageIn(anaLID, "NEW"))
		completeIndex(t, l.s)
		l.wantRows("SELECT chat || '/' || kind FROM messages WHERE message_id = 'IN2'", "/0")
		l.wantChats(anaLID + " NEW 1")
	})
}
