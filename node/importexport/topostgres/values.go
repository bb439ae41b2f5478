package topostgres

import (
	"cmp"
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/google/uuid"

	"session-manager/node/store/database"
)

// ErrInvalidText means that SQLite holds a text that Postgres can't store.
var ErrInvalidText = errors.New("the text contains NUL or invalid UTF-8, which Postgres can't store; " +
	"pass --replace-invalid-text to replace those bytes with U+FFFD")

// sourceRows reads a SQLite table, and converts its values to the types of the target's columns.
type sourceRows struct {
	*sql.Rows
	table    table
	replace  bool  // see Migration.ReplaceInvalidText
	replaced int64 // texts that were changed so far
}

func (c *copier) read(ctx context.Context, t table) (*sourceRows, error) {
	// A table without a rowid has no number by which an error could name a row.
	rowID, err := c.src.names(ctx, "SELECT CASE WHEN wr THEN 'NULL' ELSE 'rowid' END FROM pragma_table_list($1)", t.name)
	if err != nil || len(rowID) == 0 {
		return nil, cmp.Or(err, fmt.Errorf("SQLite has no table %s", t.name))
	}
	rows, err := c.src.db.RawDB.QueryContext(ctx, "SELECT "+rowID[0]+", "+quoteAll(t.columnNames())+" FROM "+quote(t.name))
	return &sourceRows{Rows: rows, table: t, replace: c.ReplaceInvalidText}, err
}

// next returns the next row, or nil after the last one. An error names the row but not the value, which may be secret.
func (r *sourceRows) next() ([]any, error) {
	if !r.Next() {
		return nil, r.Err()
	}
	var rowID sql.NullInt64
	row := make([]any, len(r.table.columns))
	into := []any{&rowID}
	for i := range row {
		into = append(into, &row[i])
	}
	if err := r.Scan(into...); err != nil {
		return nil, err
	}
	for i, column := range r.table.columns {
		var err error
		if row[i], err = r.convert(row[i], column.Type); err != nil && rowID.Valid {
			return nil, fmt.Errorf("column %s of the row with rowid %d: %w", column.Name, rowID.Int64, err)
		} else if err != nil {
			return nil, fmt.Errorf("column %s: %w", column.Name, err)
		}
	}
	return row, nil
}

// convert returns a value in the form that pgx both writes and reads for a Postgres type. SQLite lets any column hold a value of any type.
// Text and bytes convert to each other without loss, and other mismatches are errors.
func (r *sourceRows) convert(value any, postgresType string) (any, error) {
	switch v := value.(type) {
	case nil:
		return nil, nil
	case []byte:
		if postgresType == "bytea" && len(v) > 0 { // an empty blob may be a nil slice, which pgx would write as NULL
			return v, nil
		}
		return r.convert(string(v), postgresType)
	case string:
		switch postgresType {
		case "bytea":
			return append([]byte{}, v...), nil
		case "text":
			clean := database.SanitizeText(v)
			if clean != v {
				if !r.replace {
					return nil, ErrInvalidText
				}
				r.replaced++
			}
			return clean, nil
		case "uuid":
			if id, err := uuid.Parse(v); err == nil {
				return [16]byte(id), nil
			}
		}
	case int64:
		switch {
		case postgresType == "int8":
			return v, nil
		case postgresType == "int4" && v == int64(int32(v)):
			return int32(v), nil
		case postgresType == "bool" && (v == 0 || v == 1):
			return v == 1, nil
		}
	}
	return nil, fmt.Errorf("the value, of type %T, doesn't fit the Postgres type %s; correct or delete the row", value, postgresType)
}

// digest summarizes rows independently of their order, because the two databases sort text differently. It is the sum of their hashes.
type digest struct {
	rows int64
	sum  [sha256.Size / 8]uint64
}

func (d *digest) add(row []any) {
	h := sha256.New()
	for _, value := range row {
		switch v := value.(type) {
		case []byte:
			fmt.Fprintf(h, "bytes %d:%s", len(v), v)
		case string:
			fmt.Fprintf(h, "text %d:%s", len(v), v)
		default:
			fmt.Fprintf(h, "%T %v;", v, v)
		}
	}
	hash := h.Sum(nil)
	for i := range d.sum {
		d.sum[i] += binary.BigEndian.Uint64(hash[8*i:])
	}
	d.rows++
}
