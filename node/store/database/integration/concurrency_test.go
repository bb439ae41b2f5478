package integration_test

import (
	"testing"

	"session-manager/node/account"
	"session-manager/node/store/database"
	"session-manager/node/store/storetest"
)

// TestReadsDoNotWaitForWrites checks that reads run during a transaction, and see what was committed before they began.
func TestReadsDoNotWaitForWrites(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		if _, err := storetest.Reserve(ctx, a, storetest.Stores(device), account.Send{Key: "k", MessageID: "M"}); err != nil {
			t.Fatal(err)
		}
		tx, err := s.DB.RawDB.Begin()
		if err != nil {
			t.Fatal(err)
		}
		defer tx.Rollback()
		if _, err := tx.Exec("UPDATE sends SET message_id = 'OTHER'"); err != nil {
			t.Fatal(err)
		}
		if send, ok, err := a.Sends.StoredSend(ctx, "k"); err != nil || !ok || send.MessageID != "M" {
			t.Errorf("during a transaction: %+v, %v, %v", send, ok, err)
		}
		if _, err := a.Container.Device(ctx); err != nil {
			t.Error(err)
		}
	})
}

// TestBulkWritesSkipGroupCommit checks that statements that may touch many rows get their own transaction.
func TestBulkWritesSkipGroupCommit(t *testing.T) {
	t.Parallel()
	for _, query := range []string{
		storetest.SQL("purge.trimEventsSQL"),
		storetest.SQL("purge.pruneEventsSQL"),
		storetest.SQL("purge.pruneSendsSQL"),
		storetest.SQL("purge.pruneTextsSQL"),
		storetest.SQL("purge.pruneDeadLettersSQL"),
		storetest.SQL("purge.pruneFilesSQL"),
		"DELETE FROM acts WHERE id < $1",
	} {
		if database.IsSmallWrite(query) {
			t.Errorf("a bulk write joins the group commit: %s", query)
		}
	}
	for _, query := range []string{
		storetest.SQL("eventlog.addEventSQL"),
		storetest.SQL("device.putMessageSecretSQL"),
		storetest.SQL("eventlog.acknowledgeSQL"),
		storetest.SQL("device.removePreKeySQL"),
		storetest.SQL("webhooks.putCursorsSQL"),
		"INSERT INTO acts (id, act) VALUES ($1, $2)",
	} {
		if !database.IsSmallWrite(query) {
			t.Errorf("a small write skips the group commit: %s", query)
		}
	}
}
