package whatsmeowdb

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"go.mau.fi/util/dbutil"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/importexport"
)

// tables writes to whatsmeow's tables in a gateway's database.
type tables struct {
	db      *dbutil.Database
	columns map[string][]string // the existing columns, by table
}

func (t tables) has(ctx context.Context, account types.JID) (exists bool, err error) {
	err = t.db.QueryRow(ctx, "SELECT EXISTS (SELECT 1 FROM whatsmeow_device WHERE jid = $1)", account.String()).Scan(&exists)
	return exists, err
}

// insert stores rows, omitting columns that their table doesn't have. Existing LID mappings are kept.
func (t tables) insert(ctx context.Context, rows importexport.Rows) error {
	var columns []string
	var from []int
	for i, name := range rows.Columns {
		if slices.Contains(t.columns[rows.Table], name) {
			columns, from = append(columns, name), append(from, i)
		}
	}
	if len(columns) == 0 || len(rows.Values) == 0 {
		return nil
	}
	args := make([]any, 0, len(columns)*len(rows.Values))
	for _, row := range rows.Values {
		for _, i := range from {
			args = append(args, t.sanitize(row[i]))
		}
	}
	query := "INSERT INTO whatsmeow_" + rows.Table + " (" + strings.Join(columns, ", ") + ") VALUES " +
		placeholders(len(rows.Values), len(columns))
	if rows.Table == importexport.LIDMap {
		query += " ON CONFLICT DO NOTHING"
	}
	_, err := t.db.Exec(ctx, query, args...)
	return err
}

// sanitize replaces bytes that Postgres rejects in text. Contacts choose their own names, so these can occur.
func (t tables) sanitize(v any) any {
	if text, ok := v.(string); ok && t.db.Dialect == dbutil.Postgres {
		return strings.ReplaceAll(strings.ToValidUTF8(text, "\uFFFD"), "\x00", "\uFFFD")
	}
	return v
}

// placeholders returns "($1, $2), ($3, $4)" for two rows of two columns.
func placeholders(rows, columns int) string {
	var all strings.Builder
	for i := range rows * columns {
		switch {
		case i == 0:
			all.WriteString("(")
		case i%columns == 0:
			all.WriteString("), (")
		default:
			all.WriteString(", ")
		}
		fmt.Fprintf(&all, "$%d", i+1)
	}
	return all.String() + ")"
}
