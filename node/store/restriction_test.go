package store_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// TestRestrictionSurvivesATakeover checks that a ban replaces the credentials for all later owners, until it is lifted.
func TestRestrictionSurvivesATakeover(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		restriction := account.Restriction{Code: 406, Reason: "406: banned", Since: time.UnixMicro(1_700_000_000_000_000).UTC()}
		if err := a.Purge.Unlink(ctx, restriction); err != nil {
			t.Fatal(err)
		}
		purgeDevices(t, s)
		if n := storetest.Column(t, s, "SELECT count(*) FROM whatsmeow_device"); n[0] != "0" {
			t.Error("the credentials are still there")
		}
		next, _ := storetest.Acquire(t, storetest.Open(t, url, "n2"), 5, 11)
		var stored *account.RestrictedError
		if _, err := next.Container.Device(ctx); !errors.As(err, &stored) || stored.Restriction != restriction ||
			stored.Phone != "+5491100000001" {
			t.Errorf("the next owner got %v, want the restriction", err)
		}
		// The account still needs an owner, so that it reports its restriction after a failover. An old release sees a
		// JID without a device row, and doesn't pair the account again.
		if all, _, err := s.Accounts.ScanNeedingOwner(ctx, 0, 100); err != nil || len(all) != 1 {
			t.Errorf("wanted: %v, %v", all, err)
		}
		for range 2 {
			if err := next.Restrictions.LiftRestriction(ctx); err != nil {
				t.Fatal(err)
			}
			if device, err := next.Container.Device(ctx); err != nil || device.ID != nil {
				t.Errorf("after it was lifted: %v", err)
			}
		}
	})
}

func TestLinkedAndRecentlyBannedAccountsAreExpected(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		ctx := storetest.Context(t)
		now := time.Now()
		expect := func(what string, bannedSince time.Time, want int) {
			t.Helper()
			if got, err := s.Accounts.CountExpected(ctx, bannedSince); err != nil || got != want {
				t.Errorf("%s: got %d, %v; want %d", what, got, err, want)
			}
		}

		storetest.Acquire(t, s, 4, 10)
		expect("never linked", now, 0)
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		expect("linked", now, 1)

		storetest.Must(t, a.Purge.Unlink(ctx, account.Restriction{Code: 406, Since: now}))
		purgeDevices(t, s)
		expect("a recent ban", now.Add(-time.Hour), 1)
		expect("an old ban", now.Add(time.Hour), 0)

		storetest.Exec(t, s, "UPDATE clientes SET desired = 'stopped'")
		expect("stopped", now.Add(-time.Hour), 0)
	})
}

// TestRestrictionIsStoredWithoutAnAccountRow checks that a rejected registration is stored even if the row of the
// unpaired account was deleted during the raise.
func TestRestrictionIsStoredWithoutAnAccountRow(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, hold := storetest.Acquire(t, s, 5, 10)
		if err := s.Eraser.DeleteUnpaired(ctx, 5, hold.Token()); err != nil {
			t.Fatal(err)
		}
		restriction := account.Restriction{Code: 403, Reason: "403: refused", Since: time.UnixMicro(1_700_000_000_000_000).UTC()}
		if err := a.Purge.Unlink(ctx, restriction); err != nil {
			t.Fatal(err)
		}
		next, _ := storetest.Acquire(t, storetest.Open(t, url, "n2"), 5, 11)
		var stored *account.RestrictedError
		if _, err := next.Container.Device(ctx); !errors.As(err, &stored) || stored.Restriction != restriction {
			t.Errorf("the next owner got %v, want the restriction", err)
		}
	})
}

// TestLogoutAndPairingClearTheRestriction checks that a logout or a new pairing leaves no restriction behind, and that lifting a
// restriction doesn't affect a paired device.
func TestLogoutAndPairingClearTheRestriction(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		jid, signed := *device.ID, device.Account
		if err := errors.Join(a.Restrictions.LiftRestriction(ctx), a.Purge.Unlink(ctx, account.Restriction{Code: 403, Reason: "403"}),
			a.Purge.Unlink(ctx, account.Restriction{})); err != nil {
			t.Fatal(err)
		}
		fresh, err := a.Container.Device(ctx)
		if err != nil || fresh.ID != nil {
			t.Fatalf("after a logout: %v", err)
		}
		if err := a.Purge.Unlink(ctx, account.Restriction{Code: 403, Reason: "403"}); err != nil { // during registration
			t.Fatal(err)
		}
		fresh.ID, fresh.Account = &jid, signed
		if err := errors.Join(fresh.Save(ctx), a.Purge.Unlink(ctx, account.Restriction{})); err != nil {
			t.Fatal(err)
		}
		if device, err := a.Container.Device(ctx); err != nil || device.ID != nil {
			t.Errorf("after another pairing and logout: %v", err)
		}
	})
}

// whatsmeow saves a device from background goroutines, which can outlast its connection.
func TestLateSaveDoesNotBringBackAnUnlinkedDevice(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		ctx := storetest.Context(t)
		s := storetest.Open(t, url, "n1")
		a, former, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")

		storetest.Must(t, errors.Join(a.Purge.Unlink(ctx, account.Restriction{}), former.Save(ctx)))
		next, err := a.Container.Device(ctx)
		if err != nil || next.ID != nil {
			t.Fatalf("after a logout, got the error %v and the device %v", err, next)
		}

		storetest.PairAs(t, next, "5491100000002")
		next.PushName = "Shop"
		storetest.Must(t, errors.Join(next.Save(ctx), former.Save(ctx)))
		if got, err := a.Container.Device(ctx); err != nil || *got.ID != *next.ID || got.PushName != "Shop" {
			t.Fatalf("after another link, got the error %v and the device %v", err, got)
		}

		storetest.Must(t, errors.Join(a.Purge.Unlink(ctx, account.Restriction{Code: 406, Reason: "406: banned"}), next.Save(ctx)))
		if _, err := a.Container.Device(ctx); !errors.As(err, new(*account.RestrictedError)) {
			t.Errorf("after a ban, got the error %v, want the restriction", err)
		}
	})
}

// Release 5496dd9 pairs an account without checking its restriction. The new device must not count as banned or logged
// out.
func TestDevicePairedByAnOldReleaseIsNotRestricted(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		for _, mark := range []string{
			"UPDATE clientes SET restriction = 403, restriction_reason = '403'", "INSERT INTO forgotten_devices SELECT jid FROM clientes",
		} {
			if _, err := s.DB.Exec(ctx, mark); err != nil {
				t.Fatal(err)
			}
		}
		purgeDevices(t, s)
		for _, what := range []string{"before lifting", "after lifting"} {
			if now, err := a.Container.Device(ctx); err != nil || now.ID == nil || *now.ID != *device.ID {
				t.Errorf("%s: %v", what, err)
			}
			if err := a.Restrictions.LiftRestriction(ctx); err != nil {
				t.Fatal(err)
			}
		}
	})
}

func TestStaleOwnerCannotChangeARestriction(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		old, successor := storetest.Open(t, url, "n1"), storetest.Open(t, url, "n2")
		storetest.PairedAccount(t, old, 5, 10, "5491100000001")
		if _, _, err := successor.Fences.Raise(storetest.Context(t), 5, ownership.Token{Generation: 1, Revision: 20}, nil); err != nil {
			t.Fatal(err)
		}
		before := storetest.DumpTables(t, successor)
		for name, write := range map[string]func(a *store.Account) error{
			"ban": func(a *store.Account) error {
				return a.Purge.Unlink(context.Background(), account.Restriction{Code: 406, Reason: "406"})
			},
			"logout": func(a *store.Account) error { return a.Purge.Unlink(context.Background(), account.Restriction{}) },
			"lift":   func(a *store.Account) error { return a.Restrictions.LiftRestriction(context.Background()) },
		} {
			stale, _ := storetest.AcquireWithoutRaise(old, 5, 10)
			if err := write(stale); !errors.Is(err, ownership.ErrFenced) {
				t.Errorf("%s: %v", name, err)
			}
		}
		if after := storetest.DumpTables(t, successor); after != before {
			t.Errorf("rows changed:\n%s\nwere:\n%s", after, before)
		}
	})
}
