package store_test

import (
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

func setLabel(t *testing.T, s *store.Store, c ownership.Cliente, label string) {
	t.Helper()
	change := func(set *account.Settings) error { set.Label = label; return nil }
	if _, err := s.Settings.ChangeSettings(storetest.Context(t), c, change); err != nil {
		t.Fatal(err)
	}
}

// checkLabel checks an account's label in its settings and in its row of the account list.
func checkLabel(t *testing.T, s *store.Store, c ownership.Cliente, want string) {
	t.Helper()
	if set, err := s.Settings.Settings(storetest.Context(t), c); err != nil || set.Label != want {
		t.Errorf("the settings have the label %q, %v; want %q", set.Label, err, want)
	}
	if entry, _, err := s.Accounts.Entry(storetest.Context(t), c); err != nil || entry.Label != want {
		t.Errorf("the list has the label %q, %v; want %q", entry.Label, err, want)
	}
}

func TestLabelIsDeletedWithItsAccount(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 6, 11, "5491100000001")
		setLabel(t, s, 6, "Shop")
		checkLabel(t, s, 6, "Shop")
		if set, err := a.Settings.ReadSettings(ctx); err != nil || set != (account.Settings{}) {
			t.Errorf("the session sees a change of its settings: %+v, %v", set, err)
		}
		if err := s.Eraser.Erase(ctx, 6, a.Guard.Hold.Token()); err != nil {
			t.Fatal(err)
		}
		checkLabel(t, s, 6, "")
	})
}
