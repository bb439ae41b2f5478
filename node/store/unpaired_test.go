package store_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waAdv"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/ownership"
	"session-manager/node/store/purge"
	"session-manager/node/store/storetest"
)

// TestOnlyNeverPairedAccountsAreDeleted checks that an account that was never paired is deleted, but only with the
// current token, and that an account that was ever paired stays.
func TestOnlyNeverPairedAccountsAreDeleted(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		token := func(revision int64) ownership.Token { return ownership.Token{Generation: 1, Revision: revision} }
		storetest.Acquire(t, s, 5, 10)
		a, device, _ := storetest.PairedAccount(t, s, 6, 11, "5491100000001")
		if err := a.Container.DeleteDevice(ctx, device); err != nil { // unlinked on the phone
			t.Fatal(err)
		}
		storetest.PairedAccount(t, s, 7, 12, "5491100000002")
		for c := 5; c <= 7; c++ {
			if _, err := s.DB.Exec(ctx, "INSERT INTO states (cliente, incarnation, snapshot) VALUES ($1, '', '{}')", c); err != nil {
				t.Fatal(err)
			}
		}
		for c, known := range map[ownership.Cliente]bool{5: false, 6: true, 7: true} {
			if err := s.Eraser.DeleteUnpaired(ctx, c, token(9)); err != nil {
				t.Fatal(err)
			}
			if known, err := s.Accounts.Exists(ctx, c); err != nil || !known {
				t.Errorf("account %s was deleted under a stale token: %v", c, err)
			}
			if err := s.Eraser.DeleteUnpaired(ctx, c, token(int64(c)+5)); err != nil {
				t.Fatal(err)
			}
			if got, err := s.Accounts.Exists(ctx, c); err != nil || got != known {
				t.Errorf("account %s: known is %v, %v", c, got, err)
			}
		}
		if exists, err := s.DB.Exists(ctx, "SELECT 1 FROM states WHERE cliente = $1", 5); err != nil || exists {
			t.Errorf("the state of a deleted account is still stored: %v, %v", exists, err)
		}
		// The fence stays, so an owner that was paused before the deletion can't raise it to an old token.
		if _, _, err := storetest.Open(t, url, "n2").Fences.Raise(ctx, 5, token(8), nil); !errors.Is(err, ownership.ErrFenced) {
			t.Errorf("raising to a stale token: got %v, want ErrFenced", err)
		}
		// Pairing succeeds even if the account's row was deleted during the raise.
		b, _ := storetest.Acquire(t, s, 5, 20)
		device, err := b.Container.Device(ctx)
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Eraser.DeleteUnpaired(ctx, 5, token(20)); err != nil {
			t.Fatal(err)
		}
		device.ID, device.Account = &types.JID{User: "5491100000003", Device: 1, Server: types.DefaultUserServer}, &waAdv.ADVSignedDeviceIdentity{
			Details: []byte{1}, AccountSignature: make([]byte, 64), AccountSignatureKey: make([]byte, 32), DeviceSignature: make([]byte, 64),
		}
		if err := device.Save(ctx); err != nil {
			t.Fatal(err)
		}
		if wanted, err := s.Accounts.NeedingOwner(ctx, []ownership.Cliente{5}); err != nil || len(wanted) != 1 {
			t.Errorf("paired without a row: %v, %v", wanted, err)
		}
		storetest.Acquire(t, s, 8, 30)
		for age, want := range map[time.Duration]int{time.Hour: 0, -time.Hour: 1} {
			if all, err := s.Eraser.NeverPaired(ctx, age, 0, 10); err != nil || len(all) != want ||
				want > 0 && all[0] != (purge.Unpaired{Cliente: 8, Token: token(30)}) {
				t.Errorf("never paired: %v, %v", all, err)
			}
		}
	})
}

func TestNeverPairedAccountsAreListedInPages(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		for _, c := range []ownership.Cliente{9, 3, 7, 5} {
			storetest.Acquire(t, s, c, int64(c))
		}
		var found []ownership.Cliente
		for last := ownership.Cliente(0); ; last = found[len(found)-1] {
			page, err := s.Eraser.NeverPaired(ctx, -time.Hour, last, 2)
			if err != nil {
				t.Fatal(err)
			}
			if len(page) == 0 {
				break
			}
			for _, u := range page {
				found = append(found, u.Cliente)
			}
		}
		if !slices.Equal(found, []ownership.Cliente{3, 5, 7, 9}) {
			t.Errorf("found %v", found)
		}
	})
}
