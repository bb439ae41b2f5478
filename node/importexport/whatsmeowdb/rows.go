package whatsmeowdb

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"go.mau.fi/util/dbutil"

	"session-manager/node/importexport"
)

// readTable calls put with the account's rows of a table, or with all rows if accounts share it, at most
// importexport.MaxBatchRows at a time. It skips rows whose keys are in seen, and adds the keys of the others. seen may
// be nil.
func readTable(
	ctx context.Context, db *dbutil.Database, t importexport.Table, account string, seen map[string]bool, put func(importexport.Rows) error,
) error {
	query, args := "SELECT "+strings.Join(t.Columns, ", ")+" FROM whatsmeow_"+t.Name, []any{}
	if owner := t.Owner; owner != "" {
		query, args = query+" WHERE "+owner+" = $1", append(args, account)
	}
	rows, err := db.Query(ctx, query, args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	batch := importexport.Rows{Table: t.Name, Columns: t.Columns}
	for rows.Next() {
		values, into := make([]any, len(t.Columns)), make([]any, len(t.Columns))
		for i := range values {
			into[i] = &values[i]
		}
		if err := rows.Scan(into...); err != nil {
			return err
		}
		for i, column := range t.Columns {
			values[i] = normalize(values[i], slices.Contains(t.Flags, column))
		}
		if seen != nil {
			key := fmt.Sprintf("%q", values[:len(t.Key)])
			if seen[key] {
				continue
			}
			seen[key] = true
		}
		batch.Values = append(batch.Values, values)
		if len(batch.Values) == importexport.MaxBatchRows {
			if err := put(batch); err != nil {
				return err
			}
			batch.Values = nil // put may retain the slice
		}
	}
	if err := rows.Err(); err != nil || len(batch.Values) == 0 {
		return err
	}
	return put(batch)
}

// normalize converts a value to the type that Postgres returns. SQLite's driver returns booleans as numbers, and an
// empty BLOB as nil.
func normalize(v any, flag bool) any {
	switch typed := v.(type) {
	case []byte:
		if typed == nil {
			return []byte{}
		}
	case int64:
		if flag {
			return typed != 0
		}
	}
	return v
}
