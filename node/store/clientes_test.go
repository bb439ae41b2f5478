package store

import (
	"errors"
	"slices"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waAdv"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/ownership"
	"session-manager/node/store/purge"
)

// TestFaultB6Rows checks that the data of a cliente that was never paired is deleted, with and without a fence, and
// that a cliente that was ever paired stays.
func TestFaultB6Rows(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		token := func(revision int64) ownership.Token { return ownership.Token{Generation: 1, Revision: revision} }
		own(t, s, 5, 10)
		a, device, _ := paired(t, s, 6, 11, "5491100000001")
		if err := a.Container.DeleteDevice(ctx, device); err != nil { // unlinked on the phone
			t.Fatal(err)
		}
		paired(t, s, 7, 12, "5491100000002")
		for c := 5; c <= 7; c++ {
			if _, err := s.DB.Exec(ctx, "INSERT INTO states (cliente, incarnation, snapshot) VALUES ($1, '', '{}')", c); err != nil {
				t.Fatal(err)
			}
		}
		for c, known := range map[ownership.Cliente]bool{5: false, 6: true, 7: true} {
			if err := s.Eraser.Forsake(ctx, c, token(9)); err != nil {
				t.Fatal(err)
			}
			if known, err := s.Accounts.Known(ctx, c); err != nil || !known {
				t.Errorf("cliente %s was deleted under a stale token: %v", c, err)
			}
			if err := s.Eraser.Forsake(ctx, c, token(int64(c)+5)); err != nil {
				t.Fatal(err)
			}
			if is, err := s.Accounts.Known(ctx, c); err != nil || is != known {
				t.Errorf("cliente %s: known is %v, %v", c, is, err)
			}
		}
		if said, err := s.DB.Exists(ctx, "SELECT 1 FROM states WHERE cliente = $1", 5); err != nil || said {
			t.Errorf("what the session of a forgotten cliente has said is kept: %v, %v", said, err)
		}
		// An owner that has been paused since before cannot raise the fence to an old token.
		if _, _, err := open(t, url, "n2").Fences.Raise(ctx, 5, token(8), nil); !errors.Is(err, ownership.ErrFenced) {
			t.Errorf("a stale raise: %v", err)
		}
		// This one is paired although its row was deleted during its raise.
		b, _ := own(t, s, 5, 20)
		device, err := b.Container.Device(ctx)
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Eraser.Forsake(ctx, 5, token(20)); err != nil {
			t.Fatal(err)
		}
		device.ID, device.Account = &types.JID{User: "5491100000003", Device: 1, Server: types.DefaultUserServer}, &waAdv.ADVSignedDeviceIdentity{
			Details: []byte{1}, AccountSignature: make([]byte, 64), AccountSignatureKey: make([]byte, 32), DeviceSignature: make([]byte, 64),
		}
		if err := device.Save(ctx); err != nil {
			t.Fatal(err)
		}
		if wanted, err := s.Accounts.Wanted(ctx, 5); err != nil || len(wanted) != 1 {
			t.Errorf("paired without a row: %v, %v", wanted, err)
		}
		own(t, s, 8, 30)
		for age, want := range map[time.Duration]int{time.Hour: 0, -time.Hour: 1} {
			if all, err := s.Eraser.NeverPaired(ctx, age, 0, 10); err != nil || len(all) != want ||
				want > 0 && all[0] != (purge.Unpaired{Cliente: 8, Token: token(30)}) {
				t.Errorf("never paired: %v, %v", all, err)
			}
		}
	})
}

// TestFaultB6Pages checks that every cliente that was never paired is found, however many before it stay.
func TestFaultB6Pages(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		for _, c := range []ownership.Cliente{9, 3, 7, 5} {
			own(t, s, c, int64(c))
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
