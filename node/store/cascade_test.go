package store_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/store"
	"session-manager/node/store/database"
	"session-manager/node/store/dump"
	"session-manager/node/store/storetest"
)

// tablesUnderSettings are the tables whose rows are deleted with an account's row of settings.
var tablesUnderSettings = []string{"outbox_queues", "outbox_items", "outbox_files", "outbox_item_files", "opt_outs", "new_chats"}

func wantRowsUnderSettings(t *testing.T, s *store.Store, when string, want bool) {
	t.Helper()
	for _, table := range tablesUnderSettings {
		if n := storetest.Column(t, s, "SELECT count(*) FROM "+table+" WHERE cliente = 5")[0]; (n != "0") != want {
			t.Errorf("%s, %s has %s rows", when, table, n)
		}
	}
}

func TestOutboxAndOptOutsLastAsLongAsTheSettings(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, hold := storetest.Acquire(t, s, 5, 10)
		seedOutbox(t, a, storetest.Leo.LID.String())
		putOptOut(t, a, evaByLID, account.OptOutByAPI)
		err := a.NewChats.PutNewChat(ctx, evaByLID, time.Now())
		_, changeErr := s.Settings.ChangeSettings(ctx, 5, func(set *account.Settings) error { *set = account.Settings{}; return nil })
		if err := errors.Join(err, changeErr, s.Eraser.DeleteUnpaired(ctx, 5, hold.Token())); err != nil {
			t.Fatal(err)
		}
		wantRowsUnderSettings(t, s, "after a change of the settings and an abandoned pairing", true)
		a, _, _ = storetest.PairedAccount(t, s, 5, 11, "5491100000001")
		if err := a.Purge.Unlink(ctx, account.Restriction{}); err != nil {
			t.Fatal(err)
		}
		wantRowsUnderSettings(t, s, "after a logout", true)
		storetest.Exec(t, s, "DELETE FROM settings WHERE cliente = 5")
		wantRowsUnderSettings(t, s, "after the settings were deleted", false)
	})
}

// TestEraseLeavesLittleToTheCascade checks that the tables under settings are emptied in batches, before the final transaction.
func TestEraseLeavesLittleToTheCascade(t *testing.T) {
	t.Parallel()
	s, ctx := storetest.Open(t, storetest.NewSQLite(t), "n1"), storetest.Context(t)
	a, device, hold := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	seed(t, a, device)
	storetest.Exec(t, s, fmt.Sprintf(`INSERT INTO opt_outs (cliente, phone, other_phone, lid, source, created_at)
		WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i <= %d) SELECT 5, i, '', '', 'api', 1 FROM n`,
		database.DeleteBatchSize))
	for _, table := range tablesUnderSettings[1:] {
		storetest.Exec(t, s, fmt.Sprintf(`CREATE TRIGGER %[1]s_left BEFORE DELETE ON settings WHEN EXISTS (SELECT 1 FROM %[1]s)
			BEGIN SELECT RAISE(ABORT, '%[1]s still has rows'); END`, table))
	}
	if err := s.Eraser.Erase(ctx, 5, hold.Token()); err != nil {
		t.Error(err)
	}
}

func TestForgettingAPersonDeletesTheirOutboxItemsAndEvents(t *testing.T) {
	t.Parallel()
	t.Run("by number", func(t *testing.T) { testForgettingEva(t, evaByPhone) })
	t.Run("by LID", func(t *testing.T) { testForgettingEva(t, []string{storetest.Eva.LID.String()}) })
}

func testForgettingEva(t *testing.T, jids []string) {
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		learnPair(t, device, storetest.Eva)
		put := func(event, payload string, args ...any) {
			t.Helper()
			if err := a.Log.Put(ctx, event, time.Now(), fmt.Appendf(nil, payload, args...)); err != nil {
				t.Fatal(err)
			}
		}
		for _, chat := range []string{evaTyped, storetest.Eva.PN.String(), storetest.Eva.LID.String(), storetest.Leo.PN.String()} {
			storetest.QueueText(t, s, chat, chat, time.Hour)
			put(account.EventOutboxFailed, `{"id":"out_1","to":"+54 11 5555-0001","chat":%q,"error":{"code":"X","message":"x"}}`, chat)
		}
		put(account.EventOptedOut, `{"phone":"541155550001","lid":null,"source":"api","keyword":null}`)
		put(account.EventOptedOut, `{"phone":null,"lid":%q,"source":"keyword","keyword":"stop"}`, storetest.Eva.LID)
		put(account.EventOptedIn, `{"phone":%q,"lid":%q,"source":"keyword","keyword":"start"}`, storetest.Eva.PN.User, storetest.Eva.LID)
		put(account.EventMessage, `{"chat":%q}`, evaTyped) // from someone else, whose number has the other form
		if err := a.Purge.ErasePerson(ctx, jids, func([]byte) {}); err != nil {
			t.Fatal(err)
		}
		chats := storetest.Column(t, s, "SELECT chat FROM outbox_items WHERE chat <> ''")
		if !slices.Equal(chats, []string{storetest.Leo.PN.String()}) {
			t.Errorf("items are left in %v, want only Leo's", chats)
		}
		left := storetest.Column(t, s, "SELECT event FROM events ORDER BY sequence")
		if want := []string{account.EventOutboxFailed, account.EventMessage}; !slices.Equal(left, want) {
			t.Errorf("the events %v are left, want %v", left, want)
		}
	})
}

func TestAcceptingABackupFailsDueOutboxItems(t *testing.T) {
	t.Parallel()
	storetest.OnUpgraded(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n2"), storetest.Context(t)
		id := storetest.QueueText(t, s, "key", storetest.Leo.LID.String(), time.Hour)
		if _, err := s.Backups.AcceptBackup(ctx, dump.AcceptOptions{}); err != nil {
			t.Fatal(err)
		}
		if item, err := s.Outbox.Item(ctx, 5, id); err != nil || item.Error.Code != codes.OutboxRestored.Name {
			t.Errorf("got %+v, %v", item, err)
		}
	})
}
