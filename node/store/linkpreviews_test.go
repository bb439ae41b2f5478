package store_test

import (
	"testing"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

func TestLinkPreviewsSurviveWritesOfThePreviousRelease(t *testing.T) {
	t.Parallel()
	storetest.OnEmpty(t, func(t *testing.T, url string) {
		db := storetest.LoadSchema20(t, url)
		s, ctx := storetest.Open(t, url, "n2"), storetest.Context(t)
		if set, err := s.Settings.Settings(ctx, 5); err != nil || set.LinkPreviews {
			t.Fatalf("after the migration: %+v, %v", set, err)
		}
		if _, err := s.Settings.ChangeSettings(ctx, 5, func(set *account.Settings) error { set.LinkPreviews = true; return nil }); err != nil {
			t.Fatal(err)
		}
		if _, err := db.ExecContext(ctx, `UPDATE settings SET settings = '{}', online = false, watched = '' WHERE cliente = 5`); err != nil {
			t.Fatal(err)
		}
		want := account.Settings{LinkPreviews: true}
		if got, err := s.Settings.Settings(ctx, 5); err != nil || got != want {
			t.Errorf("got %+v, %v", got, err)
		}
		a, _ := storetest.Acquire(t, s, 5, 21)
		if _, err := a.Container.Device(ctx); err != nil || a.Settings.Settings() != want {
			t.Errorf("the next owner loads %+v, %v", a.Settings.Settings(), err)
		}
	})
}
