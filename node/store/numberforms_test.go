package store_test

import (
	"testing"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/storetest"
)

// TestNumberFormsBelongToOneAccount checks that the form of a number that an account has resolved is visible only to
// that account. The form lasts until it expires or is replaced, or until the person or the account is deleted.
func TestNumberFormsBelongToOneAccount(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		b, _, _ := storetest.PairedAccount(t, s, 6, 11, "5491100000002")
		ctx := storetest.Context(t)
		expect := func(want string) {
			t.Helper()
			if known, err := b.NumberForms.KnownForm(ctx, "541155550001"); err != nil || known != "" {
				t.Fatalf("another account has %q, %v", known, err)
			}
			if known, err := a.NumberForms.KnownForm(ctx, "541155550001"); err != nil || known != want {
				t.Fatalf("%q %v, want %q", known, err, want)
			}
		}
		expect("")
		for _, known := range []string{"5491155550001", "", "5491155550001"} {
			if err := a.NumberForms.PutForm(ctx, "541155550001", known); err != nil {
				t.Fatal(err)
			}
			expect(known)
		}
		if _, err := s.DB.Exec(ctx, "UPDATE number_forms SET checked_at = $1",
			database.Micros(time.Now().Add(-contacts.FormTTL-time.Minute))); err != nil {
			t.Fatal(err)
		}
		expect("")
		if err := a.NumberForms.PutForm(ctx, "1", "2"); err != nil {
			t.Fatal(err)
		}
		rows := 0
		if err := s.DB.QueryRow(ctx, "SELECT count(*) FROM number_forms").Scan(&rows); err != nil || rows != 1 {
			t.Fatalf("got %d rows, %v; want the expired row to be deleted", rows, err)
		}
		if err := b.NumberForms.PutForm(ctx, "1", "2"); err != nil {
			t.Fatal(err)
		}
		if err := a.Purge.ErasePerson(ctx, []string{"2@s.whatsapp.net"}, nil); err != nil {
			t.Fatal(err)
		}
		if left := storetest.Column(t, s, "SELECT asked FROM number_forms"); len(left) != 1 || left[0] != "6/1" {
			t.Errorf("%q are left, want only the other account's", left)
		}
		if err := s.Eraser.Erase(ctx, 6, ownership.Token{Generation: 1, Revision: 11}); err != nil {
			t.Fatal(err)
		}
		if left := storetest.Column(t, s, "SELECT asked FROM number_forms"); len(left) != 0 {
			t.Errorf("%q are left after the account was erased", left)
		}
	})
}
