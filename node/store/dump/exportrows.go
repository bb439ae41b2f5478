package dump

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"session-manager/node/address"
	"session-manager/node/importexport"
	"session-manager/node/store/device"
)

// ReadRows calls put with all rows of a device, in batches, each table after those that it refers to. It reads outside
// of a transaction, because Postgres would end one that waits for the other gateway's database. Nothing changes the rows'
// plaintexts in the meantime.
func (ex *Exporter) ReadRows(ctx context.Context, m importexport.Move, put func(importexport.Rows) error) error {
	for _, t := range importexport.Tables {
		var err error
		if t.Name == importexport.LIDMap {
			err = ex.readPairs(ctx, m, t, put)
		} else {
			err = ex.readTable(ctx, m, t, put)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// readTable calls put with the rows of m's device in one table, with their secrets opened.
func (t *transfer) readTable(ctx context.Context, m importexport.Move, table importexport.Table, put func(importexport.Rows) error) error {
	if _, isPacked := device.PackedKeysOf("whatsmeow_" + table.Name); isPacked {
		table.Columns = append(slices.Clip(table.Columns), sealedColumn)
	}
	sealer := t.keyring.Sealer(m.Cliente)
	columns := strings.Join(table.Columns, ", ")
	key := table.Key[1:] // the first column is the owner
	page := fmt.Sprintf("SELECT %s FROM whatsmeow_%s WHERE %s = $1", columns, table.Name, table.Owner)
	order := fmt.Sprintf(" ORDER BY %s LIMIT %d", strings.Join(table.Key, ", "), importexport.MaxBatchRows)
	var last []any
	for {
		query := page
		if last != nil {
			query += fmt.Sprintf(" AND (%s) > (%s)", strings.Join(key, ", "), placeholders(2, len(key)))
		}
		rows, err := t.readPage(ctx, table, query+order, append([]any{m.JID.String()}, last...))
		if err == nil {
			err = openRows(ctx, sealer, &rows)
		}
		if err != nil {
			return t.db.WrapError(err)
		}
		if len(rows.Values) == 0 {
			return nil
		}
		if err := put(rows); err != nil {
			return err
		}
		if len(rows.Values) < importexport.MaxBatchRows || len(key) == 0 {
			return nil
		}
		last = rows.Values[len(rows.Values)-1][1:len(table.Key)]
	}
}

// placeholders returns n placeholders, starting with $first.
func placeholders(first, n int) string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprintf("$%d", first+i)
	}
	return strings.Join(list, ", ")
}

func (t *transfer) readPage(ctx context.Context, table importexport.Table, query string, args []any) (importexport.Rows, error) {
	page := importexport.Rows{Table: table.Name, Columns: table.Columns}
	found, err := t.db.Query(ctx, query, args...)
	if err != nil {
		return page, err
	}
	defer found.Close()
	for found.Next() {
		row := make([]any, len(table.Columns))
		dest := make([]any, len(row))
		for i := range row {
			dest[i] = &row[i]
		}
		if err := found.Scan(dest...); err != nil {
			return page, err
		}
		for i, column := range table.Columns {
			if n, isNumber := row[i].(int64); isNumber && slices.Contains(table.Flags, column) { // SQLite has no booleans
				row[i] = n != 0
			}
		}
		page.Values = append(page.Values, row)
	}
	return page, found.Err()
}

// readPairs reads the pairs of LID and phone number that the account knows. The whole shared table would disclose other
// accounts' contacts.
func (ex *Exporter) readPairs(ctx context.Context, m importexport.Move, t importexport.Table, put func(importexport.Rows) error) error {
	putPeople := func(people []address.Person) error {
		rows := importexport.Rows{Table: t.Name, Columns: t.Columns}
		for _, person := range people {
			rows.Values = append(rows.Values, []any{strings.TrimSuffix(person.LID, address.LIDSuffix), person.Phone})
		}
		if len(people) == 0 {
			return nil
		}
		return put(rows)
	}
	return ex.contacts.ScanPairs(ctx, m.Cliente, m.JID.String(), importexport.MaxBatchRows, putPeople)
}
