package store

import (
	"strconv"
	"testing"
	"time"

	"session-manager/node/account"
)

// addLargeItems adds four items with the tag "large", in the chat "a". The first two share a file, and each file counts as 10 MB.
func (f *outboxFixture) addLargeItems() {
	f.t.Helper()
	for i, content := range []string{"shared", "shared", "second", "third"} {
		f.add("a"+strconv.Itoa(i), taggedAs("large"), uploading(content), expiringAt(inHours(1).Add(time.Duration(i)*time.Second)))
	}
	mustExec(f.t, f.store, "UPDATE outbox_files SET size = 10000000")
	mustExec(f.t, f.store, "UPDATE outbox_queues SET file_bytes = 30000000")
}

func TestOutboxExpiresLargeFilesInSmallBatches(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.addLargeItems()
		f.wantItems("a0 a1")(f.account.Outbox.Overdue(f.ctx, inHours(2), 10))
		f.endTurn(f.finished("a0", account.OutboxExpired), f.finished("a1", account.OutboxExpired))
		f.wantItems("a2")(f.account.Outbox.Overdue(f.ctx, inHours(2), 10))
	})
}

func TestOutboxCancelsEveryBatchOfLargeFiles(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.addLargeItems()
		if n, err := f.store.Outbox.CancelTag(f.ctx, 5, "large"); n != 4 || err != nil {
			t.Errorf("canceled %d items with the error %v, want 4", n, err)
		}
		f.wantFiles()
	})
}

func TestOutboxErasesEveryBatchOfLargeFiles(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.addLargeItems()
		f.check(f.account.Outbox.EraseChats(f.ctx, []string{"a"}))
		f.wantFiles()
	})
}
