package whatsmeowdb

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"go.mau.fi/util/dbutil"

	"session-manager/node/importexport"
)

// readTable calls put with the account's rows of a table, or with all rows if accounts share it, at most importexport.MostRows at a
// time. It leaves out rows whose keys are in seen, and adds the others' keys. seen may be nil.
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
	piece := importexport.Rows{Table: t.Name, Columns: t.Columns}
	for rows.Next() {
		values, into := make([]any, len(t.Columns)), make([]any, len(t.Columns))
		for i := range values {
			into[i] = &values[i]
		}
		if err := rows.Scan(into...); err != nil {
			return err
		}
		for i, column := range t.Columns {
			values[i] = value(values[i], slices.Contains(t.Flags, column))
		}
		if seen != nil {
			key := fmt.Sprintf("%q", values[:len(t.Key)])
			if seen[key] {
				continue
			}
			seen[key] = true
		}
		piece.Values = append(piece.Values, values)
		if len(piece.Values) == importexport.MostRows {
			if err := put(piece); err != nil {
				return err
			}
			piece.Values = nil // put may have kept them
		}
	}
	if err := rows.Err(); err != nil || len(piece.Values) == 0 {
		return err
	}
	return put(piece)
}

// value returns a value as Postgres has it. SQLite's driver returns booleans as numbers, and an empty BLOB as nil bytes.
func value(v any, flag bool) any {
	switch is := v.(type) {
	case []byte:
		if is == nil {
			return []byte{}
		}
	case int64:
		if flag {
			return is != 0
		}
	}
	return v
}
