package storetest

import (
	"os"
	"path/filepath"
	"sync"
	"testing"
)

// NewSQLite returns the URL of a new SQLite file with the current schema and no rows.
func NewSQLite(t *testing.T) string {
	t.Helper()
	return migratedSQLite.copy(t, func(url string) { migrateURL(t, url) })
}

// sqliteTemplate is a SQLite file that is prepared once and then copied, because migrations take longer than most tests.
type sqliteTemplate struct {
	mu      sync.Mutex // guards content
	content []byte
}

var migratedSQLite, upgradedSQLite sqliteTemplate

// copy returns the URL of a new copy of the template, alone in its directory. The first call runs prepare to fill the template.
func (s *sqliteTemplate) copy(t *testing.T, prepare func(url string)) string {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.content == nil {
		file := filepath.Join(t.TempDir(), "template.db")
		prepare("sqlite:" + file)
		var err error
		if s.content, err = os.ReadFile(file); err != nil {
			t.Fatal(err)
		}
	}
	file := filepath.Join(t.TempDir(), "store.db")
	if err := os.WriteFile(file, s.content, 0o600); err != nil {
		t.Fatal(err)
	}
	return "sqlite:" + file
}
