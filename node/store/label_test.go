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

func TestLabelSurvivesWritesOfThePreviousRelease(t *testing.T) {
	t.Parallel()
	storetest.OnEmpty(t, func(t *testing.T, url string) {
		db := storetest.LoadSchema20(t, url)
		s, ctx := storetest.Open(t, url, "n2"), storetest.Context(t)
		checkLabel(t, s, 5, "")
		setLabel(t, s, 5, "Panadería")
		for _, statement := range []string{ // as release 0.3 changes settings; account 77 has none yet
			`INSERT INTO settings (cliente, settings) VALUES (77, '{}') ON CONFLICT (cliente) DO UPDATE SET settings = settings.settings`,
			`INSERT INTO settings (cliente, settings) VALUES (5, '{}') ON CONFLICT (cliente) DO UPDATE SET settings = settings.settings`,
			`UPDATE settings SET settings = '{"send_pace_ms":7}', online = false, watched = '' WHERE cliente = 5`,
		} {
			if _, err := db.ExecContext(ctx, statement); err != nil {
				t.Fatal(err)
			}
		}
		if got, err := s.Settings.Settings(ctx, 5); err != nil || got != (account.Settings{SendPace: 7, Label: "Panadería"}) {
			t.Errorf("got %+v, %v", got, err)
		}
		checkLabel(t, s, 5, "Panadería")
		checkLabel(t, s, 77, "")
	})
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
