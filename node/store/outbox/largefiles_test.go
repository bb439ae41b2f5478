package outbox_test

import (
	"strconv"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

// addLargeItems adds four items with the tag "large", in the chat "a". The first two share a file, and each file counts as 10 MB.
func (f *outboxFixture) addLargeItems() {
	f.T.Helper()
	for i, content := range []string{"shared", "shared", "second", "third"} {
		f.Add("a"+strconv.Itoa(i), storetest.TaggedAs("large"), storetest.Uploading(content),
			storetest.ExpiringAt(inHours(1).Add(time.Duration(i)*time.Second)))
	}
	storetest.Exec(f.T, f.Store, "UPDATE outbox_files SET size = 10000000")
	storetest.Exec(f.T, f.Store, "UPDATE outbox_queues SET file_bytes = 30000000")
}

func TestOutboxExpiresLargeFilesInSmallBatches(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.addLargeItems()
		f.wantItems("a0 a1")(f.Account.Outbox.Overdue(f.Ctx, inHours(2), 10))
		f.endTurn(f.finished("a0", account.OutboxExpired), f.finished("a1", account.OutboxExpired))
		f.wantItems("a2")(f.Account.Outbox.Overdue(f.Ctx, inHours(2), 10))
	})
}

func TestOutboxCancelsEveryBatchOfLargeFiles(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.addLargeItems()
		if n, err := f.Store.Outbox.CancelAll(f.Ctx, 5, account.OutboxFilter{Tag: "large"}); n != 4 || err != nil {
			t.Errorf("canceled %d items with the error %v, want 4", n, err)
		}
		f.wantFiles()
	})
}

func TestOutboxErasesEveryBatchOfLargeFiles(t *testing.T) {
	onOutbox(t, func(t *testing.T, f *outboxFixture) {
		f.addLargeItems()
		f.Check(f.Account.Outbox.EraseChats(f.Ctx, []string{"a"}))
		f.wantFiles()
	})
}
