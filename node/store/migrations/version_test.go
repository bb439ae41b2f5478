package migrations_test

import (
	"errors"
	"testing"

	"session-manager/node/store"
	"session-manager/node/store/database"
	"session-manager/node/store/migrations"
	"session-manager/node/store/storetest"
)

func TestOnlyTheMinimumVersionKeepsAProgramOut(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.OpenBootstrapped(t, url)
		storetest.Exec(t, s, "INSERT INTO goose_db_version (version_id, is_applied) VALUES (9999, true)")
		if err := open(t, store.Config{URL: url}); err != nil {
			t.Errorf("a newer schema: %v", err)
		}

		storetest.Exec(t, s, "UPDATE birth SET min_version = $1", migrations.Version+1)
		if err := open(t, store.Config{URL: url}); !errors.Is(err, migrations.ErrProgramTooOld) || !errors.Is(err, database.ErrMisconfigured) {
			t.Errorf("a higher minimum: got %v, want a permanent ErrProgramTooOld", err)
		}
	})
}

func TestOnlyAnEarlierReleasesDatabaseCountsAsUpgraded(t *testing.T) {
	t.Parallel()
	check := func(t *testing.T, s *store.Store, want bool) {
		if got, err := s.Versions.WasUpgraded(storetest.Context(t)); err != nil || got != want {
			t.Errorf("got %v, %v; want %v", got, err, want)
		}
	}
	storetest.OnBoth(t, func(t *testing.T, url string) { check(t, storetest.OpenBootstrapped(t, url), false) })
	storetest.OnUpgraded(t, func(t *testing.T, url string) { check(t, storetest.Open(t, url, "n1"), true) })
}
