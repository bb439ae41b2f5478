package integration_test

import (
	"context"
	"errors"
	"sync"
	"testing"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/storetest"
)

func TestLIDMappings(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		_, other, _ := storetest.PairedAccount(t, s, 6, 10, "5491100000002")
		n := storetest.Volume(contacts.WriteBatchSize+10, 1000)
		var all []wastore.LIDMapping
		for i := range n {
			all = append(all, wastore.LIDMapping{LID: storetest.LID(i), PN: storetest.Phone(i)})
		}
		all = append(all, wastore.LIDMapping{LID: storetest.Phone(1), PN: storetest.LID(1)}) // not a valid pair
		if err := errors.Join(device.LIDs.PutManyLIDMappings(ctx, all), other.LIDs.PutManyLIDMappings(ctx, all)); err != nil {
			t.Fatal(err)
		}
		other.LIDs.(*contacts.LIDStore).ClearCaches()
		for _, lids := range []wastore.LIDStore{device.LIDs, other.LIDs} {
			pn := storetest.Phone(3)
			pn.Device = 7
			if lid, err := lids.GetLIDForPN(ctx, pn); err != nil || lid.User != storetest.LID(3).User || lid.Device != 7 ||
				lid.Server != types.HiddenUserServer {
				t.Errorf("got %v, %v", lid, err)
			}
			if pn, err := lids.GetPNForLID(ctx, storetest.LID(4)); err != nil || pn != storetest.Phone(4) {
				t.Errorf("got %v, %v", pn, err)
			}
			if lid, err := lids.GetLIDForPN(ctx, storetest.Phone(5000)); err != nil || !lid.IsEmpty() {
				t.Errorf("an unknown number has the LID %v, %v", lid, err)
			}
			var phones []types.JID
			for i := range n + 100 {
				phones = append(phones, storetest.Phone(i))
			}
			if many, err := lids.GetManyLIDsForPNs(ctx, phones); err != nil || len(many) != n || many[storetest.Phone(n-1)] != storetest.LID(n-1) {
				t.Errorf("%d, %v", len(many), err)
			}
		}
		// A number gets another LID, and a LID gets another number.
		for _, pair := range []wastore.LIDMapping{{LID: storetest.LID(2000), PN: storetest.Phone(1)},
			{LID: storetest.LID(2), PN: storetest.Phone(2000)}} {
			if err := device.LIDs.PutLIDMapping(ctx, pair.LID, pair.PN); err != nil {
				t.Fatal(err)
			}
			if lid, err := device.LIDs.GetLIDForPN(ctx, pair.PN); err != nil || lid != pair.LID {
				t.Errorf("%s has %s, %v; want %s", pair.PN, lid, err, pair.LID)
			}
		}
		if pn, err := device.LIDs.GetPNForLID(ctx, storetest.LID(1)); err != nil || !pn.IsEmpty() {
			t.Errorf("a LID that lost its number has %s, %v", pn, err)
		}
		if lid, err := device.LIDs.GetLIDForPN(ctx, storetest.Phone(2)); err != nil || !lid.IsEmpty() {
			t.Errorf("a number that lost its LID has %s, %v", lid, err)
		}
	})
}

func TestRolledBackValuesAreNotCached(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		write := func(ctx context.Context) error {
			_, _, err := device.Contacts.PutBusinessName(ctx, storetest.Phone(1), "B")
			return errors.Join(err, device.LIDs.PutLIDMapping(ctx, storetest.LID(1), storetest.Phone(1)),
				device.Identities.PutIdentity(ctx, "them:1", [32]byte{1}))
		}
		errAbort := errors.New("no")
		if err := device.EventBuffer.DoDecryptionTxn(ctx, func(ctx context.Context) error {
			return errors.Join(write(ctx), errAbort)
		}); !errors.Is(err, errAbort) {
			t.Fatal(err)
		}
		if err := write(ctx); err != nil {
			t.Fatal(err)
		}
		for _, table := range []string{"whatsmeow_lid_map", "whatsmeow_identity_keys"} {
			if n := storetest.Column(t, s, "SELECT count(*) FROM "+table); n[0] != "1" {
				t.Errorf("%s rows in %s", n[0], table)
			}
		}
	})
}

func TestFailedMigrationToLIDIsRetried(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		pn, lid := storetest.Phone(1), storetest.LID(1)
		if err := device.Sessions.PutSession(ctx, pn.SignalAddress().String(), []byte("ratchet")); err != nil {
			t.Fatal(err)
		}
		rename := func(from, to string) {
			if _, err := s.DB.Exec(ctx, "ALTER TABLE "+from+" RENAME TO "+to); err != nil {
				t.Fatal(err)
			}
		}
		rename("whatsmeow_sender_keys", "away")
		if err := device.Sessions.MigratePNToLID(ctx, pn, lid); !errors.Is(err, account.ErrStoreUnavailable) {
			t.Fatal(err)
		}
		rename("away", "whatsmeow_sender_keys")
		if err := device.Sessions.MigratePNToLID(ctx, pn, lid); err != nil {
			t.Fatal(err)
		}
		if got, err := device.Sessions.GetSession(ctx, lid.SignalAddress().String()); err != nil || string(got) != "ratchet" {
			t.Errorf("under the LID: %q, %v", got, err)
		}
	})
}

// TestReadsAndWritesDoNotDeadlock checks that reads that fill a cache don't deadlock with fenced writes of the same
// account, even if the database has only one connection.
func TestReadsAndWritesDoNotDeadlock(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		var all sync.WaitGroup
		for name, call := range map[string]func(i int) error{
			"put LID":     func(i int) error { return device.LIDs.PutLIDMapping(ctx, storetest.LID(i), storetest.Phone(i)) },
			"get LID":     func(i int) error { _, err := device.LIDs.GetLIDForPN(ctx, storetest.Phone(1000+i)); return err },
			"put contact": func(i int) error { _, _, err := device.Contacts.PutPushName(ctx, storetest.Phone(i), "x"); return err },
			"get contact": func(i int) error { _, err := device.Contacts.GetContact(ctx, storetest.Phone(1000+i)); return err },
			"all":         func(int) error { _, err := device.Contacts.GetAllContacts(ctx); return err },
			"save":        func(int) error { return device.Save(ctx) },
			"keys":        func(int) error { _, err := device.PreKeys.GenOnePreKey(ctx); return err },
		} {
			all.Go(func() {
				for i := range storetest.Volume(15, 50) {
					if err := call(i); err != nil {
						t.Errorf("%s %d: %v", name, i, err)
						return
					}
				}
			})
		}
		all.Wait()
	})
}

func TestAccountsStoreTheSameNewPairConcurrently(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		var lids []wastore.LIDStore
		for i := range 8 {
			_, device, _ := storetest.PairedAccount(t, s, ownership.Cliente(5+i), 10, storetest.Phone(9000+i).User)
			lids = append(lids, device.LIDs)
		}
		for i := range storetest.Volume(15, 50) {
			var all sync.WaitGroup
			for _, l := range lids {
				all.Go(func() {
					if err := l.PutLIDMapping(ctx, storetest.LID(i), storetest.Phone(i)); err != nil {
						t.Error(err)
					}
				})
			}
			all.Wait()
		}
	})
}

// TestPairsSwapLIDs checks that after people swap LIDs, the account that received the new pairs has them, also after a
// takeover, and that another account has none.
func TestPairsSwapLIDs(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, informed, _ := storetest.PairedAccount(t, s, 51, 10, storetest.Phone(9001).User)
		_, other, _ := storetest.PairedAccount(t, s, 52, 10, storetest.Phone(9002).User)
		next := storetest.Open(t, url, "n2")
		for shift := range 3 { // each number gets the next one's LID
			var pairs []wastore.LIDMapping
			for i := range 5 {
				pairs = append(pairs, wastore.LIDMapping{LID: storetest.LID((i + shift) % 5), PN: storetest.Phone(i)})
			}
			if err := informed.LIDs.PutManyLIDMappings(ctx, pairs); err != nil {
				t.Fatal(err)
			}
			other.LIDs.(*contacts.LIDStore).ClearCaches()
			_, later, _ := storetest.PairedAccount(t, next, 51, int64(20+20*shift), "")
			for _, p := range pairs {
				for who, device := range map[string]*wastore.Device{"informed": informed, "other": other, "later": later} {
					if got, want := storetest.VisiblePhone(t, device, p.LID), map[bool]string{true: p.PN.User}[who != "other"]; got != want {
						t.Errorf("%d, %s: %s has %q, want %q", shift, who, p.LID, got, want)
					}
				}
			}
			_, informed, _ = storetest.PairedAccount(t, s, 51, int64(30+20*shift), "")
		}
	})
}

// TestConcurrentPairUpdatesDoNotDeadlock checks that accounts don't deadlock when they store new LIDs for overlapping
// groups of people at the same time. Each deadlock delays them by a second, and repeated deadlocks end their
// connections.
func TestConcurrentPairUpdatesDoNotDeadlock(t *testing.T) {
	t.Parallel()
	url := storetest.NewPostgres(t)
	s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
	if _, err := s.DB.Exec(ctx, `DO $$ BEGIN
		EXECUTE format('ALTER DATABASE %I SET deadlock_timeout = ''1min''', current_database());
	END $$`); err != nil {
		t.Fatal(err)
	}
	s = storetest.Open(t, url, "n2") // a deadlock here lasts until the write times out
	devices := make([]*wastore.Device, 8)
	for i := range devices {
		_, devices[i], _ = storetest.PairedAccount(t, s, ownership.Cliente(51+i), 10, storetest.Phone(9000+i).User)
	}
	for shift := range storetest.Volume(4, 8) {
		var all sync.WaitGroup
		for i, device := range devices {
			all.Go(func() {
				var pairs []wastore.LIDMapping
				for n := range 500 {
					if shift == 0 || (n+i)%3 != 0 {
						pairs = append(pairs, wastore.LIDMapping{LID: storetest.LID((7*n + shift) % 500), PN: storetest.Phone(n)})
					}
				}
				if err := device.LIDs.PutManyLIDMappings(ctx, pairs); err != nil {
					t.Errorf("%d, account %d: %v", shift, 51+i, err)
				}
			})
		}
		all.Wait()
	}
}
