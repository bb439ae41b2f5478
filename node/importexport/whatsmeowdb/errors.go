package whatsmeowdb

import (
	"errors"
	"fmt"

	"go.mau.fi/whatsmeow/store/sqlstore/upgrades"
	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
)

const pathHint = "GOWA's is storages/whatsapp.db, wuzapi's is dbdata/main.db"

func errScheme(scheme string) error {
	return fmt.Errorf("%q is no kind of database: want sqlite:FILE or postgres://USER@HOST/DATABASE", scheme)
}

func errNotWhatsmeow(name string) error {
	return fmt.Errorf("%s is not a whatsmeow database, or is encrypted. %s", name, pathHint)
}

func errSchemaTooNew(name string, version, compatible int) error {
	return fmt.Errorf("%s has schema version %d, compatible down to %d, but this release knows %d: update session-manager",
		name, version, compatible, len(upgrades.Table))
}

// isNotDatabase reports whether SQLite doesn't recognize a file, for example because it is encrypted.
func isNotDatabase(err error) bool {
	var lite *sqlite.Error
	return errors.As(err, &lite) && lite.Code()&0xff == sqlite3.SQLITE_NOTADB
}
