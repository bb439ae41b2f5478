package integration_test

import (
	"errors"
	"reflect"
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/store/sqlstore"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/storetest"
)

// TestPairingAgainWithTheSameJID checks that nothing remains of a logged-out device, and that a device paired later
// under the same JID gets its own keys.
func TestPairingAgainWithTheSameJID(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		jid, account := *device.ID, device.Account
		put := func(d *wastore.Device) error {
			return errors.Join(d.Identities.PutIdentity(ctx, "them:1", [32]byte{3}),
				d.PrivacyTokens.PutPrivacyTokens(ctx, wastore.PrivacyToken{User: storetest.Phone(1), Token: []byte("t"), Timestamp: time.Now()}))
		}
		expectRows := func(want string) {
			t.Helper()
			for _, table := range []string{"whatsmeow_device", "whatsmeow_identity_keys", "whatsmeow_privacy_tokens"} {
				if n := storetest.Column(t, s, "SELECT count(*) FROM "+table); n[0] != want {
					t.Errorf("%s rows in %s, want %s", n[0], table, want)
				}
			}
		}
		if err := put(device); err != nil {
			t.Fatal(err)
		}
		if err := device.Delete(ctx); err != nil {
			t.Fatal(err)
		}
		expectRows("0")
		again, err := a.Container.Device(ctx)
		if err != nil {
			t.Fatal(err)
		}
		again.ID, again.Account = &jid, account
		if err := errors.Join(again.Save(ctx), put(again)); err != nil {
			t.Fatal(err)
		}
		expectRows("1")

		// WhatsApp gives the JID to a third device before the store learns that the second one is gone.
		b, _ := storetest.Acquire(t, s, 6, 10)
		third, err := b.Container.Device(ctx)
		if err != nil {
			t.Fatal(err)
		}
		third.ID, third.Account = &jid, account
		if err := third.Save(ctx); err != nil {
			t.Fatal(err)
		}
		stored, err := b.Container.Device(ctx)
		if err != nil || *stored.NoiseKey.Priv != *third.NoiseKey.Priv {
			t.Errorf("the former device's keys were not replaced (%v)", err)
		}
		if former, err := a.Container.Device(ctx); err != nil || former.ID != nil {
			t.Errorf("two accounts share one device: %v, %v", former.ID, err)
		}
	})
}

func TestTimeoutIsNotReportedAsCorruption(t *testing.T) {
	t.Parallel()
	url := storetest.NewPostgres(t)
	s, shortTimeout := storetest.Open(t, url, "n1"), storetest.Open(t, url+"&options=-c%20statement_timeout%3D2000", "n2")
	storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	a, _ := storetest.Acquire(t, shortTimeout, 5, 11)
	tx, err := s.DB.RawDB.Begin()
	if err != nil {
		t.Fatal(err)
	}
	defer tx.Rollback()
	for _, statement := range []string{
		"SET LOCAL idle_in_transaction_session_timeout = 0", // otherwise the lock would be released before the other store times out
		"LOCK TABLE whatsmeow_device IN ACCESS EXCLUSIVE MODE",
	} {
		if _, err := tx.Exec(statement); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := a.Container.Device(storetest.Context(t)); !errors.Is(err, account.ErrStoreUnavailable) || errors.Is(err, account.ErrCorrupt) {
		t.Errorf("got %v, want ErrStoreUnavailable and not ErrCorrupt", err)
	}
}

func TestUnreadableRowAffectsOnlyItsAccount(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		storetest.PairedAccount(t, s, 6, 11, "5491100000002")
		if _, err := s.DB.Exec(ctx, "UPDATE whatsmeow_device SET lid = 'a.b.c:x@lid' WHERE jid LIKE '5491100000001%'"); err != nil {
			t.Fatal(err)
		}
		a, _ := storetest.Acquire(t, s, 5, 12)
		if _, err := a.Container.Device(ctx); !errors.Is(err, account.ErrCorrupt) {
			t.Errorf("got %v, want ErrCorrupt", err)
		}
		b, _ := storetest.Acquire(t, s, 6, 13)
		if _, err := b.Container.Device(ctx); err != nil {
			t.Errorf("the other account: %v", err)
		}
	})
}

func TestWriteToMissingRowDoesNotEndTheHold(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, hold := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		a.Sends.MarkAcked("never reserved", time.Now())
		a.Guard.Quiesce()
		if _, ok, err := a.Sends.StoredSend(ctx, "never reserved"); ok || err != nil {
			t.Errorf("StoredSend returned %v, %v; want false, nil", ok, err)
		}
		if err := errors.Join(
			device.PreKeys.RemovePreKey(ctx, 999),
			device.EventBuffer.ClearBufferedEventPlaintext(ctx, [32]byte{9}),
			a.Inbox.PutIncoming(ctx, account.Incoming{MessageID: "no payload"}),
			hold.Check(time.Now()),
		); err != nil {
			t.Error(err)
		}
	})
}

func TestStaleOwnerCannotReadAStoredSend(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, hold := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		if _, err := storetest.Reserve(ctx, a, storetest.Stores(device), account.Send{Key: "k", MessageID: "M"}); err != nil {
			t.Fatal(err)
		}
		storetest.Acquire(t, storetest.Open(t, url, "n2"), 5, 20)
		if _, err := storetest.Reserve(ctx, a, storetest.Stores(device), account.Send{Key: "k", MessageID: "M"}); !errors.Is(err,
			ownership.ErrFenced) ||
			hold.Context().Err() == nil {
			t.Errorf("got %v and hold context error %v, want ErrFenced and an ended hold", err, hold.Context().Err())
		}
	})
}

func TestLoadedDeviceMatchesWhatsmeows(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		if _, err := s.DB.Exec(ctx, `UPDATE whatsmeow_device SET lid = '7@lid', platform = 'android', business_name = 'b', push_name = 'p',
			facebook_uuid = '0b1c7e2e-6b0c-4a4c-9d0a-3f0d6f1f1f11', lid_migration_ts = 17, companion_meta_nonce = 'n'`); err != nil {
			t.Fatal(err)
		}
		a, _ := storetest.Acquire(t, s, 5, 11)
		got, err := a.Container.Device(ctx)
		if err != nil {
			t.Fatal(err)
		}
		want, err := sqlstore.NewWithWrappedDB(s.DB.Database, nil).GetDevice(ctx, *device.ID)
		if err != nil {
			t.Fatal(err)
		}
		for field, value := range reflect.ValueOf(got).Elem().Fields() {
			switch {
			case field.Type.Kind() == reflect.Interface || field.Name == "Deleted":
			case value.IsZero():
				t.Errorf("%s is not read, or not set in this test", field.Name)
			case !reflect.DeepEqual(value.Interface(), reflect.ValueOf(want).Elem().FieldByIndex(field.Index).Interface()):
				t.Errorf("%s is %v, which differs from whatsmeow's value", field.Name, value)
			}
		}
	})
}

// TestUploadedPreKeyCount checks that the prekey count that is loaded with the device is used only once, because
// prekeys may be consumed later. A device without uploaded prekeys has never logged in.
func TestUploadedPreKeyCount(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		if a, _ := storetest.Acquire(t, s, 5, 10); a.Container.NeverLoggedIn() {
			t.Error("the device is unproven before it is loaded")
		} else if _, err := a.Container.Device(ctx); err != nil || !a.Container.NeverLoggedIn() {
			t.Errorf("a linked device that never logged in: unproven is %v, %v; want true", a.Container.NeverLoggedIn(), err)
		}
		if _, err := device.PreKeys.GetOrGenPreKeys(ctx, 12); err != nil {
			t.Fatal(err)
		}
		if err := device.PreKeys.MarkPreKeysAsUploaded(ctx, 7); err != nil {
			t.Fatal(err)
		}
		a, _ := storetest.Acquire(t, s, 5, 11)
		device, err := a.Container.Device(ctx)
		if err != nil || a.Container.NeverLoggedIn() {
			t.Fatalf("unproven: %v, %v", a.Container.NeverLoggedIn(), err)
		}
		for _, want := range []int{7, 7} {
			if n, err := device.PreKeys.UploadedPreKeyCount(ctx); err != nil || n != want {
				t.Errorf("%d uploaded, %v; want %d", n, err, want)
			}
		}
		if err := device.PreKeys.RemovePreKey(ctx, 3); err != nil {
			t.Fatal(err)
		}
		if n, err := device.PreKeys.UploadedPreKeyCount(ctx); err != nil || n != 6 {
			t.Errorf("%d uploaded, %v; want 6", n, err)
		}
	})
}
