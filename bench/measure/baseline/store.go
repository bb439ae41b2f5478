package baseline

import (
	"database/sql"
	"fmt"
	"net/url"
	"strings"

	_ "github.com/jackc/pgx/v5/stdlib" // database/sql driver "pgx"
	_ "modernc.org/sqlite"             // database/sql driver "sqlite", in pure Go
)

// postgresConns matches the product's pool size.
const postgresConns = 16

// OpenDB opens a store, postgres://… or sqlite:FILE, and returns it with the name of its dialect. Commits survive a
// power failure, as the product's do.
func OpenDB(store string) (*sql.DB, string, error) {
	if file, ok := strings.CutPrefix(store, "sqlite:"); ok {
		settings := url.Values{"_pragma": {"busy_timeout(5000)", "journal_mode(WAL)", "synchronous(FULL)", "foreign_keys(ON)"}}
		db, err := sql.Open("sqlite", "file:"+url.PathEscape(file)+"?"+settings.Encode())
		if err != nil {
			return nil, "", err
		}
		db.SetMaxOpenConns(1) // with 100 clients, three times as fast as a pool, whose writers contend inside SQLite
		return db, "sqlite", nil
	}
	if !strings.HasPrefix(store, "postgres://") {
		return nil, "", fmt.Errorf("unsupported database %q: want postgres://… or sqlite:FILE", store)
	}
	db, err := sql.Open("pgx", store)
	if err != nil {
		return nil, "", err
	}
	db.SetMaxOpenConns(postgresConns)
	db.SetMaxIdleConns(postgresConns)
	return db, "postgres", nil
}
