package whatsmeowdb

import (
	"errors"
	"fmt"

	"go.mau.fi/whatsmeow/store/sqlstore/upgrades"
	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
)

const pathHint = "GOWA uses storages/whatsapp.db, and wuzapi uses dbdata/main.db"

func errScheme(scheme string) error {
	return fmt.Errorf("unsupported database type %q; use sqlite:FILE or postgres://USER@HOST/DATABASE", scheme)
}

func errNotWhatsmeow(name string) error {
	return fmt.Errorf("%s is not a whatsmeow database, or is encrypted. %s", name, pathHint)
}

func errSchemaTooNew(name string, version, compatible int) error {
	return fmt.Errorf("%s has schema version %d (compatible with %d and later), but this release supports only %d; update session-manager",
		name, version, compatible, len(upgrades.Table))
}

// isNotDatabase reports whether SQLite doesn't recognize a file, for example because it is encrypted.
func isNotDatabase(err error) bool {
	var lite *sqlite.Error
	return errors.As(err, &lite) && lite.Code()&0xff == sqlite3.SQLITE_NOTADB
}
