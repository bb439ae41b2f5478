package testbed

import (
	"context"
	"database/sql"
	"strings"

	_ "github.com/jackc/pgx/v5/stdlib" // the driver pgx
	_ "modernc.org/sqlite"             // the driver sqlite
)

// DatabaseSize returns the size in bytes of the product's database, without its write-ahead log and, on SQLite, its free pages.
func (tb *Testbed) DatabaseSize(ctx context.Context) (size int64, err error) {
	driver, source, query := "pgx", tb.store, "SELECT pg_database_size(current_database())"
	if file, ok := strings.CutPrefix(tb.store, "sqlite:"); ok {
		driver, source = "sqlite", "file:"+file+"?mode=ro&_pragma=busy_timeout(5000)"
		query = "SELECT (page_count - freelist_count) * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size"
	}
	db, err := sql.Open(driver, source)
	if err != nil {
		return 0, err
	}
	defer db.Close()
	err = db.QueryRowContext(ctx, query).Scan(&size)
	return size, err
}
