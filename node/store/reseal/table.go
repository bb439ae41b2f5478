package reseal

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"go.mau.fi/util/dbutil"

	"session-manager/node/store/database"
	"session-manager/node/store/schema"
)

const (
	// pageRows is how many rows are read at a time. It also limits how many rows a transaction locks against their owner.
	pageRows = 100
	// pageBytes ends a page early, because copies of messages can be large.
	pageBytes = 4 << 20
)

// table reads and replaces the rows of a table that has secret columns.
type table struct {
	schema.Table
	format format
	key    []string // the columns of the primary key
}

// row is a row as it was read. Its values have the driver's types, so that they compare equal to the stored ones.
type row struct {
	owner  any // the account or the device
	key    []any
	values []any // in the order of format.columns
}

// secretTables returns the tables that have secret columns.
func secretTables(ctx context.Context, db *database.Client) (tables []*table, err error) {
	for _, t := range schema.Tables {
		if len(t.Secret) == 0 {
			continue
		}
		key, err := primaryKey(ctx, db, t.Name)
		if err != nil {
			return nil, db.WrapError(err)
		}
		if len(key) == 0 {
			return nil, fmt.Errorf("table %s is missing or has no primary key", t.Name)
		}
		tables = append(tables, &table{Table: t, format: formatOf(t), key: key})
	}
	return tables, nil
}

func primaryKey(ctx context.Context, db *database.Client, table string) ([]string, error) {
	query := "SELECT name FROM pragma_table_info($1) WHERE pk > 0 ORDER BY pk"
	if db.Kind() == "postgres" {
		query = `SELECT a.attname FROM pg_index i JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = ANY (i.indkey)
			WHERE i.indrelid = to_regclass($1) AND i.indisprimary ORDER BY array_position(i.indkey, a.attnum)`
	}
	rows, err := db.Query(ctx, query, table)
	return dbutil.ConvertRowFn[string](dbutil.ScanSingleColumn[string]).NewRowIter(rows, err).AsList()
}

// readPage returns the rows that follow the given primary key, or the first ones if after is nil. It returns none at the end of the table.
func (t *table) readPage(ctx context.Context, db *database.Client, after []any) (page []row, err error) {
	key, where := strings.Join(t.key, ", "), ""
	if after != nil {
		parameters := make([]string, len(after))
		for i := range after {
			parameters[i] = fmt.Sprint("$", i+1)
		}
		where = fmt.Sprintf("WHERE (%s) > (%s)", key, strings.Join(parameters, ", "))
	}
	columns := slices.Concat([]string{cmp.Or(t.Account, t.Device)}, t.key, t.format.columns)
	query := fmt.Sprintf("SELECT %s FROM %s %s ORDER BY %s LIMIT %d", strings.Join(columns, ", "), t.Name, where, key, pageRows)
	rows, err := db.Query(ctx, query, after...)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for size := 0; size < pageBytes && rows.Next(); {
		fields, targets := make([]any, len(columns)), make([]any, len(columns))
		for i := range fields {
			targets[i] = &fields[i]
		}
		if err := rows.Scan(targets...); err != nil {
			return nil, err
		}
		for i, field := range fields {
			if value, ok := field.([]byte); ok && value == nil {
				fields[i] = []byte{} // SQLite's driver reads an empty value as nil, but would write that as NULL
			}
			size += len(bytesOf(field))
		}
		page = append(page, row{owner: fields[0], key: fields[1 : 1+len(t.key)], values: fields[1+len(t.key):]})
	}
	return page, rows.Err()
}

// swap replaces the values of a row unless they have changed since it was read, and reports whether it did.
func (t *table) swap(ctx context.Context, db *database.Client, r row, converted [][]byte) (bool, error) {
	var args []any
	term := func(column, operator string, value any) string {
		args = append(args, value)
		return fmt.Sprintf("%s %s $%d", column, operator, len(args))
	}
	var assignments, conditions []string
	for i, column := range t.format.columns {
		var value any
		switch {
		case t.format.isText:
			value = string(converted[i])
		case converted[i] != nil:
			value = converted[i]
		}
		assignments = append(assignments, term(column, "=", value))
	}
	for i, column := range t.key {
		conditions = append(conditions, term(column, "=", r.key[i]))
	}
	for i, column := range t.format.columns {
		conditions = append(conditions, term(column, "IS NOT DISTINCT FROM", r.values[i]))
	}
	n, err := database.RowsAffected(db.Exec(ctx,
		"UPDATE "+t.Name+" SET "+strings.Join(assignments, ", ")+" WHERE "+strings.Join(conditions, " AND "), args...))
	return n > 0, err
}

// stored returns the row's values as bytes. NULL is nil.
func (r row) stored() [][]byte {
	values := make([][]byte, len(r.values))
	for i, value := range r.values {
		values[i] = bytesOf(value)
	}
	return values
}

func bytesOf(field any) []byte {
	if text, ok := field.(string); ok {
		return []byte(text)
	}
	value, _ := field.([]byte)
	return value
}
