package storetest

import (
	"path/filepath"
	"testing"

	"session-manager/node/store"
)

// OnBoth runs a test on a Postgres database and on a SQLite file. Both have the current schema and no rows.
func OnBoth(t *testing.T, test func(t *testing.T, url string)) {
	onEach(t, NewPostgres, NewSQLite, test)
}

// OnBothInBothForms is like OnBoth, and runs the test on a plain and on an encrypted store of each kind.
func OnBothInBothForms(t *testing.T, test func(t *testing.T, s *store.Store)) {
	t.Run("plain", func(t *testing.T) {
		t.Parallel()
		OnBoth(t, func(t *testing.T, url string) { test(t, Open(t, url, "n1")) })
	})
	t.Run("encrypted", func(t *testing.T) {
		t.Parallel()
		OnBoth(t, func(t *testing.T, url string) { test(t, OpenEncrypted(t, url)) })
	})
}

// OnEmpty runs a test on a Postgres database and on a SQLite file that have no tables.
func OnEmpty(t *testing.T, test func(t *testing.T, url string)) {
	onEach(t,
		EmptyPostgres,
		func(t *testing.T) string { return "sqlite:" + filepath.Join(t.TempDir(), "store.db") },
		test)
}

// OnUpgraded runs a test on a Postgres database and on a SQLite file that have the data of release 700ff08, migrated to the
// current schema.
func OnUpgraded(t *testing.T, test func(t *testing.T, url string)) {
	upgrade := func(t *testing.T, url string) string {
		LoadRelease(t, url, "700ff08")
		migrateURL(t, url)
		return url
	}
	onEach(t,
		func(t *testing.T) string { return upgrade(t, EmptyPostgres(t)) },
		func(t *testing.T) string { return upgradedSQLite.copy(t, func(url string) { upgrade(t, url) }) },
		test)
}

// onEach runs a test as two parallel subtests, each with the URL that its function returns.
func onEach(t *testing.T, postgresURL, sqliteURL func(*testing.T) string, test func(t *testing.T, url string)) {
	t.Run("postgres", func(t *testing.T) {
		t.Parallel()
		test(t, postgresURL(t))
	})
	t.Run("sqlite", func(t *testing.T) {
		t.Parallel()
		test(t, sqliteURL(t))
	})
}
