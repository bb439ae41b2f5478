package store

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	devicestore "session-manager/node/store/device"
)

// TestReadsDoNotWaitForWrites checks that reads run during a transaction, and see what was committed before they began.
func TestReadsDoNotWaitForWrites(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		a, device, _ := pairedAccount(t, s, 5, 10, "5491100000001")
		if _, err := reserve(ctx, a, stores(device), account.Send{Key: "k", MessageID: "M"}); err != nil {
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

func TestDecryptionDoesNotBlockOtherAccounts(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		_, device, _ := pairedAccount(t, s, 5, 10, "5491100000001")
		other, otherDevice, _ := pairedAccount(t, s, 6, 11, "5491100000002")
		hash, outside := [32]byte{1}, ctx
		all := stores(device)
		err := all.DoDecryptionTxn(ctx, func(ctx context.Context) error {
			if _, err := reserve(outside, other, stores(otherDevice), account.Send{Key: "k", MessageID: "M"}); err != nil {
				return err
			}
			return errors.Join(all.PutSession(ctx, "them:1", []byte("x")), all.PutBufferedEvent(ctx, hash, []byte("text"), time.Now()))
		})
		if err != nil {
			t.Fatal(err)
		}
		if event, err := all.GetBufferedEvent(ctx, hash); err != nil || event == nil || string(event.Plaintext) != "text" {
			t.Errorf("the text: %+v, %v", event, err)
		}
		if ratchet, err := whatsmeowStore(s, device).GetSession(ctx, "them:1"); err != nil || string(ratchet) != "x" {
			t.Errorf("the ratchet: %q, %v", ratchet, err)
		}
	})
}

// TestDevicesAreLoadedInBatches checks that accounts that start together get their own devices, and that an unreadable
// device affects no other.
func TestDevicesAreLoadedInBatches(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		const unreadable, unpaired, all = 3, 5, devicestore.MaxLoadBatch + 10
		accounts := make(map[ownership.Cliente]*Account)
		for c := ownership.Cliente(1); c <= all; c++ {
			if c == unpaired {
				accounts[c], _ = acquire(t, s, c, 10)
				continue
			}
			accounts[c], _, _ = pairedAccount(t, s, c, 10, fmt.Sprintf("5491100000%03d", c))
		}
		if _, err := s.DB.Exec(ctx, "UPDATE whatsmeow_device SET lid = 'a.b.c:x@lid' WHERE jid LIKE '5491100000003%'"); err != nil {
			t.Fatal(err)
		}
		var wg sync.WaitGroup
		for c, a := range accounts {
			for range 2 {
				wg.Go(func() {
					device, err := a.Container.Device(ctx)
					switch {
					case c == unreadable:
						if !errors.Is(err, account.ErrCorrupt) {
							t.Errorf("the unreadable device: got %v, want ErrCorrupt", err)
						}
					case err != nil:
						t.Errorf("account %s: %v", c, err)
					case c == unpaired:
						if device.ID != nil {
							t.Errorf("the unpaired account has device %s", device.ID)
						}
					case device.ID.User != fmt.Sprintf("5491100000%03d", c):
						t.Errorf("account %s has %s", c, device.ID)
					}
				})
			}
		}
		wg.Wait()
	})
}

// TestBulkWritesSkipGroupCommit checks that statements that may touch many rows get their own transaction.
func TestBulkWritesSkipGroupCommit(t *testing.T) {
	t.Parallel()
	for _, query := range []string{
		sqlOf("purge.trimEventsSQL"),
		sqlOf("purge.pruneEventsSQL"),
		sqlOf("purge.pruneSendsSQL"),
		sqlOf("purge.pruneTextsSQL"),
		sqlOf("purge.pruneDeadLettersSQL"),
		sqlOf("purge.pruneFilesSQL"),
		"DELETE FROM acts WHERE id < $1",
	} {
		if database.IsSmallWrite(query) {
			t.Errorf("a bulk write joins the group commit: %s", query)
		}
	}
	for _, query := range []string{
		sqlOf("eventlog.addEventSQL"),
		sqlOf("device.putMessageSecretSQL"),
		sqlOf("eventlog.acknowledgeSQL"),
		sqlOf("device.removePreKeySQL"),
		sqlOf("webhooks.putCursorsSQL"),
		"INSERT INTO acts (id, act) VALUES ($1, $2)",
	} {
		if !database.IsSmallWrite(query) {
			t.Errorf("a small write skips the group commit: %s", query)
		}
	}
}
