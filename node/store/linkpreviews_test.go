package store

import (
	"testing"

	"session-manager/node/account"
)

func TestLinkPreviewsSurviveWritesOfThePreviousRelease(t *testing.T) {
	t.Parallel()
	onEmpty(t, func(t *testing.T, url string) {
		db := loadSchema20(t, url)
		s, ctx := openStore(t, url, "n2"), testContext(t)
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
		a, _ := acquire(t, s, 5, 21)
		if _, err := a.Container.Device(ctx); err != nil || a.Settings.Settings() != want {
			t.Errorf("the next owner loads %+v, %v", a.Settings.Settings(), err)
		}
	})
}
