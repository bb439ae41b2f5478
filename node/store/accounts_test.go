package store_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waAdv"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/storetest"
)

func TestDesiredStateSurvivesATakeover(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		a, _, _ := storetest.PairedAccount(t, s, 5, 1, "549110000")
		ctx := storetest.Context(t)
		for _, row := range []struct {
			want   account.Desired
			wanted int
			ok     func(error) bool
		}{
			{account.Stopped, 0, func(err error) bool {
				stopped, ok := errors.AsType[*account.StoppedError](err)
				return ok && stopped.Phone == "+549110000"
			}},
			{account.Running, 1, func(err error) bool { return err == nil }},
			{account.Deleted, 0, func(err error) bool { return errors.Is(err, account.ErrDeleted) }},
		} {
			if err := a.Container.SetDesired(ctx, row.want); err != nil {
				t.Fatal(err)
			}
			next, _ := storetest.Acquire(t, s, 5, 2)
			if _, err := next.Container.Device(ctx); !row.ok(err) {
				t.Errorf("%s: %v", row.want, err)
			}
			if all, _, err := s.Accounts.ScanNeedingOwner(ctx, 0, 100); err != nil || len(all) != row.wanted {
				t.Errorf("%s: wanted %v, %v", row.want, all, err)
			}
			a = next
		}
		if pending, err := s.Accounts.PendingDeletion(ctx); err != nil || len(pending) != 1 {
			t.Errorf("pending deletions: %v, %v; want one", pending, err)
		}
	})
}

// TestDeletedAccountRejectsNewData checks that settings, webhooks and devices are rejected while their account is being
// deleted, because they would be deleted too.
func TestDeletedAccountRejectsNewData(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, hold := storetest.Acquire(t, s, 5, 1)
		if err := s.Webhooks.PutWebhook(ctx, account.Webhook{ID: "wh_all", Enabled: true}, account.StartPoint{}); err != nil {
			t.Fatal(err)
		}
		if err := a.Log.Put(ctx, account.EventStatus, time.Now(), []byte("{}")); err != nil {
			t.Fatal(err)
		}
		backlog := func() int {
			all, err := s.Accounts.WithBacklog(ctx, 5)
			if err != nil {
				t.Fatal(err)
			}
			return len(all)
		}
		device, err := a.Container.Device(ctx)
		if err != nil {
			t.Fatal(err)
		}
		if err := a.Container.SetDesired(ctx, account.Running); err != nil || backlog() != 1 {
			t.Fatalf("%d accounts have undelivered events, want 1: %v", backlog(), err)
		}
		if err := a.Container.SetDesired(ctx, account.Deleted); err != nil || backlog() != 0 {
			t.Errorf("%d accounts have undelivered events during the deletion, want 0: %v", backlog(), err)
		}
		device.ID, device.Account = &types.JID{User: "549110000", Device: 1, Server: types.DefaultUserServer}, &waAdv.ADVSignedDeviceIdentity{}
		if err := device.Save(ctx); !errors.Is(err, account.ErrDeleted) { // the phone scans a QR code during the deletion
			t.Errorf("saving a new device: got %v, want ErrDeleted", err)
		}
		try := func() (webhook, settings error) {
			_, settings = s.Settings.ChangeSettings(ctx, 5, func(set *account.Settings) error { set.MarkRead = true; return nil })
			return s.Webhooks.PutWebhook(ctx, account.Webhook{ID: "wh_1", Cliente: 5, Enabled: true}, account.StartPoint{}), settings
		}
		if webhook, settings := try(); !errors.Is(webhook, account.ErrDeleted) || !errors.Is(settings, account.ErrDeleted) {
			t.Errorf("a webhook: %v; settings: %v", webhook, settings)
		}
		if err := s.Eraser.Erase(ctx, 5, hold.Token()); err != nil {
			t.Fatal(err)
		}
		if webhook, settings := try(); webhook != nil || settings != nil {
			t.Errorf("after the deletion: webhook: %v; settings: %v", webhook, settings)
		}
	})
}

// TestErase checks that only the fence and the last sequence of a deleted account remain, and that nothing is deleted
// once another owner has taken over.
func TestErase(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		ctx := storetest.Context(t)
		a, device, hold := storetest.PairedAccount(t, s, 5, 1, "549110000")
		seed(t, a, device)
		if err := a.Inbox.PutIncoming(ctx, account.Incoming{MessageID: "M", Sender: "900@lid", Timestamp: time.Now()}); err != nil {
			t.Fatal(err)
		}
		if err := a.Log.Put(ctx, account.EventStatus, time.Now(), []byte("{}")); err != nil {
			t.Fatal(err)
		}
		if err := s.Webhooks.PutWebhook(ctx, account.Webhook{ID: "wh_1", Cliente: 5, Enabled: true}, account.StartPoint{}); err != nil {
			t.Fatal(err)
		}
		a.Reporter.SaveSnapshot(account.Snapshot{State: account.Ready})
		before := storetest.DumpTables(t, s)
		err := s.Eraser.Erase(ctx, 5, ownership.Token{Generation: 1, Revision: 99})
		if !errors.Is(err, ownership.ErrFenced) || !strings.Contains(storetest.DumpTables(t, s), "wh_1") {
			t.Errorf("erasing with another token: got %v, want ErrFenced and no change\n%s", err, storetest.DumpTables(t, s))
		}
		// more rows than one batch deletes
		for _, target := range []string{"whatsmeow_contacts (our_jid, their_jid)", "whatsmeow_sessions (our_jid, their_id)"} {
			if _, err := s.DB.Exec(ctx, "INSERT INTO "+target+` WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < $1)
				SELECT jid, 'person ' || i FROM clientes, n`, storetest.Volume(database.DeleteBatchSize+100, 5000)); err != nil {
				t.Fatal(err)
			}
		}
		last := lastSequence(t, s, 5)
		hold.End(account.ErrDeleted)
		a.Guard.Quiesce()
		if err := s.Eraser.Erase(ctx, 5, hold.Token()); err != nil {
			t.Fatal(err)
		}
		purgeDevices(t, s)
		for _, table := range []string{"clientes", "events", "outbox", "sends", "webhook_cursors", "webhook_deliveries", "webhooks",
			"crashes", "states",
			"files", "questions", "whatsmeow_device", "whatsmeow_sessions", "whatsmeow_privacy_tokens", "whatsmeow_retry_buffer",
			"whatsmeow_identity_keys", "settings", "outbox_queues", "outbox_items", "outbox_files", "outbox_item_files", "opt_outs", "new_chats"} {
			if rows := storetest.Column(t, s, "SELECT count(*) FROM "+table); rows[0] != "0" {
				t.Errorf("%s rows are left in %s; the tables had:\n%s", rows[0], table, before)
			}
		}
		if _, ok, err := fence.Current(ctx, s.DB, 5); !ok || err != nil {
			t.Errorf("the fence is gone: %v", err)
		}
		next, _ := storetest.Acquire(t, s, 5, 2)
		if err := next.Log.Put(ctx, account.EventStatus, time.Now(), []byte("{}")); err != nil || lastSequence(t, s, 5) <= last {
			t.Errorf("the log continues at %d, want more than %d: %v", lastSequence(t, s, 5), last, err)
		}
	})
}

func TestUnreadableAccountCanBeStoppedOrDeleted(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 5, 1, "549110000")
		if _, err := s.DB.Exec(ctx, "UPDATE whatsmeow_device SET lid = 'a.b.c:x@lid'"); err != nil {
			t.Fatal(err)
		}
		if _, err := a.Container.Device(ctx); !errors.Is(err, account.ErrCorrupt) {
			t.Fatal(err)
		}
		for want, matches := range map[account.Desired]func(error) bool{
			account.Deleted: func(err error) bool { return errors.Is(err, account.ErrDeleted) },
			account.Stopped: func(err error) bool {
				var stopped *account.StoppedError
				return errors.As(err, &stopped) && stopped.Phone != ""
			},
		} {
			if err := a.Container.SetDesired(ctx, want); err != nil {
				t.Fatal(err)
			}
			if _, err := a.Container.Device(ctx); !matches(err) {
				t.Errorf("%s: %v", want, err)
			}
		}
	})
}

// TestUnconfirmedLogoutSurvivesATakeover checks that the next owner learns of a logout that WhatsApp has not confirmed,
// whether the account is stopped or not.
func TestUnconfirmedLogoutSurvivesATakeover(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _ := storetest.Acquire(t, s, 5, 1)
		if err := a.Container.SetDesired(ctx, account.Stopped); err != nil {
			t.Fatal(err)
		}
		a.Reporter.SaveSnapshot(account.Snapshot{State: account.NotInitialized, Unconfirmed: true})
		a.Reporter.FlushSnapshots(ctx)
		next, _ := storetest.Acquire(t, s, 5, 2)
		var stopped *account.StoppedError
		if _, err := next.Container.Device(ctx); !errors.As(err, &stopped) || !stopped.Unconfirmed {
			t.Errorf("got %+v, %v", stopped, err)
		}
		if err := next.Container.SetDesired(ctx, account.Running); err != nil {
			t.Fatal(err)
		}
		if _, err := next.Container.Device(ctx); err != nil || !next.Container.LastSnapshot().Unconfirmed {
			t.Errorf("got %+v, %v", next.Container.LastSnapshot(), err)
		}
	})
}

// TestPairingCancelsAPendingDeletion checks that an account that is paired before its deletion has run stays.
func TestPairingCancelsAPendingDeletion(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _ := storetest.Acquire(t, s, 5, 1)
		device, err := a.Container.Device(ctx)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := s.DB.Exec(ctx, "UPDATE clientes SET desired = 'deleted'"); err != nil {
			t.Fatal(err)
		}
		storetest.PairAs(t, device, "549110000")
		if wanted, _, err := s.Accounts.ScanNeedingOwner(ctx, 0, 100); err != nil || len(wanted) != 1 {
			t.Errorf("got %v, %v", wanted, err)
		}
		if known, err := s.Accounts.Exists(ctx, 5); !known || err != nil {
			t.Errorf("got %v, %v", known, err)
		}
	})
}

// TestAccountsAreListed checks that the list of accounts has the states that their sessions reported.
func TestAccountsAreListed(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		ctx := storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 5, 1, "549110000")
		b, hold := storetest.Acquire(t, s, 6, 1)
		a.Reporter.SaveSnapshot(account.Snapshot{State: account.Reconnecting})
		a.Reporter.SaveSnapshot(account.Snapshot{State: account.Ready, Name: "Ana"})
		b.Reporter.SaveSnapshot(account.Snapshot{State: account.QRRequired, QR: "a secret"})
		testwait.Eventually(t, "the states to be saved", func() bool {
			all, err := s.Accounts.Accounts(ctx, 0, 10)
			if err != nil {
				t.Fatal(err)
			}
			return len(all) == 2 && all[0].Last.Name == "Ana" && all[1].Last.State == account.QRRequired && all[1].Last.QR == ""
		})
		all, err := s.Accounts.Accounts(ctx, 5, 10)
		if err != nil || len(all) != 1 || all[0].Cliente != 6 || all[0].Incarnation != s.DB.Process.Incarnation {
			t.Errorf("got %+v, %v", all, err)
		}
		one, ok, err := s.Accounts.Entry(ctx, 5)
		if err != nil || !ok || one.Phone != "+549110000" || one.Desired != account.Running || one.Last.State != account.Ready {
			t.Errorf("got %+v, %v, %v", one, ok, err)
		}
		if _, ok, err := s.Accounts.Entry(ctx, 7); ok || err != nil {
			t.Errorf("an unknown account: %v, %v", ok, err)
		}
		hold.End(ownership.ErrReleased)
		b.Guard.Quiesce()
		b.Reporter.SaveSnapshot(account.Snapshot{State: account.Error}) // an ended session's reports are ignored
		if err := s.Webhooks.PutWebhook(ctx, account.Webhook{ID: "wh_1"}, account.StartPoint{}); err != nil {
			t.Fatal(err)
		}
		if q, err := s.Accounts.Queues(ctx, 5); err != nil || q != (account.Queues{DisabledWebhooks: 1}) {
			t.Errorf("got %+v, %v", q, err)
		}
	})
}
