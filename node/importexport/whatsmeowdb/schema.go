package whatsmeowdb

import (
	"context"
	"strings"

	"go.mau.fi/util/dbutil"
	_ "modernc.org/sqlite" // registers the driver
)

// columnsOf returns the columns that exist in a database, by table.
func columnsOf(ctx context.Context, db *dbutil.Database) (map[string][]string, error) {
	query := `SELECT t.name, c.name FROM sqlite_master t, pragma_table_info(t.name) c
		WHERE t.type = 'table' AND t.name LIKE 'whatsmeow\_%' ESCAPE '\'`
	if db.Dialect == dbutil.Postgres {
		query = `SELECT t.relname, c.attname FROM pg_class t JOIN pg_attribute c ON c.attrelid = t.oid
			WHERE pg_table_is_visible(t.oid) AND t.relkind IN ('r', 'p') AND t.relname LIKE 'whatsmeow\_%'
			AND c.attnum > 0 AND NOT c.attisdropped`
	}
	rows, err := db.Query(ctx, query)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	columns := make(map[string][]string)
	for rows.Next() {
		var table, column string
		if err := rows.Scan(&table, &column); err != nil {
			return nil, err
		}
		table = strings.TrimPrefix(table, "whatsmeow_")
		columns[table] = append(columns[table], column)
	}
	return columns, rows.Err()
}

// versionOf returns the version of a database's schema, and the oldest version that a program must support to use it.
// compat is false for old schemas, which lack the column for the latter.
func versionOf(ctx context.Context, db *dbutil.Database, compat bool) (version, compatible int, err error) {
	column := "version"
	if compat {
		column = "coalesce(nullif(compat, 0), version)"
	}
	err = db.QueryRow(ctx, "SELECT version, "+column+" FROM whatsmeow_version").Scan(&version, &compatible)
	return version, compatible, err
}
