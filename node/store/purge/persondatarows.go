package purge

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"go.mau.fi/util/dbutil"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"session-manager/node/ownership"
	"session-manager/node/store/outbox"
	"session-manager/node/store/schema"
)

// These conditions select a person's rows in tables that the erasure deletes with its own code.
const (
	filesOfPerson = "cliente = $1 AND (sender IN ($2, $3) OR chat IN ($2, $3))"
	pairOfPerson  = "cliente = $1 AND (lid = $2 OR pn = $3)"
)

// declaredSources reads the rows that schema.Tables selects for the person with these JIDs.
func (e *Eraser) declaredSources(c ownership.Cliente, device, lid, pn string) (sources []dataSource) {
	for _, table := range schema.Tables {
		var owner any = int64(c)
		if table.Device != "" {
			owner = device
		}
		if where := table.PersonRows(); where != "" {
			sources = append(sources, e.rowSource(table.Name, where, owner, lid, pn))
		}
	}
	return sources
}

// rowSource reads the rows of a table that match a condition.
func (e *Eraser) rowSource(name, where string, args ...any) dataSource {
	table, _ := schema.Find(name)
	key := slices.DeleteFunc(strings.Split(cmp.Or(table.PageKey, table.Key), ", "), table.IsOwner)

	return dataSource{table: name, read: func(ctx context.Context, at *dataCursor, limit int) (records []record, more bool, err error) {
		after, args, err := afterKey(table, key, at.Key, args)
		if err != nil {
			return nil, false, err
		}
		query := fmt.Sprintf("SELECT * FROM %s WHERE %s AND %s ORDER BY %s LIMIT $%d", name, where, after, strings.Join(key, ", "), len(args)+1)
		rows, err := e.readRows(ctx, query, append(args, int64(limit)))
		if err != nil || len(rows) == 0 {
			return nil, false, e.db.WrapError(err)
		}

		for _, row := range rows {
			records = append(records, shownColumns(table, row))
		}
		at.Key = keyOf(rows[len(rows)-1], key)
		return records, len(rows) == limit, nil
	}}
}

func keyOf(row record, key []string) (values [][]byte) {
	for _, column := range key {
		value, isBinary := row[column].([]byte)
		if !isBinary {
			value = fmt.Append(nil, row[column])
		}
		values = append(values, value)
	}
	return values
}

// afterKey returns the condition for the rows that follow a result of keyOf, and appends its parameters to args.
func afterKey(table schema.Table, key []string, values [][]byte, args []any) (condition string, _ []any, _ error) {
	if len(values) == 0 {
		return "true", args, nil
	}
	if len(values) != len(key) {
		return "", nil, errCursor
	}

	var parameters []string
	for i, value := range values {
		switch {
		case slices.Contains(table.Plain, key[i]):
			args = append(args, value)
		case utf8.Valid(value) && !bytes.ContainsRune(value, 0):
			args = append(args, string(value))
		default:
			return "", nil, errCursor
		}
		parameters = append(parameters, fmt.Sprint("$", len(args)))
	}
	return fmt.Sprintf("(%s) > (%s)", strings.Join(key, ", "), strings.Join(parameters, ", ")), args, nil
}

func (e *Eraser) readRows(ctx context.Context, query string, args []any) ([]record, error) {
	rows, err := e.db.Query(ctx, query, args...)
	return dbutil.NewRowIterWithError(rows, func(dbutil.Scannable) (record, error) {
		columns, err := rows.Columns()
		if err != nil {
			return nil, err
		}
		values := make([]any, len(columns))
		for i := range values {
			values[i] = new(any)
		}
		err = rows.Scan(values...)

		row := make(record)
		for i, column := range columns {
			row[column] = *values[i].(*any)
		}
		return row, err
	}, err).AsList()
}

// shownColumns returns the part of a row that a person may see.
func shownColumns(table schema.Table, row record) record {
	shown := make(record)
	for column, value := range row {
		if data, isBinary := value.([]byte); isBinary {
			value = decodeColumn(table.Name+"."+column, data)
		}
		if value != nil && !table.IsOwner(column) && !slices.Contains(table.Secret, column) && !slices.Contains(table.Withheld, column) {
			shown[column] = value
		}
	}
	return shown
}

// decodeColumn returns the readable part of a binary column, or nil. Columns without a case are never shown, because they may hold keys.
func decodeColumn(name string, data []byte) any {
	switch name {
	case "outbox_items.message":
		if c, err := outbox.DecodeContent(data); err == nil {
			return record{"type": c.Type, "text": c.Text, "caption": c.Caption, "filename": c.Filename, "callback_data": c.CallbackData}
		}
	case "files.message":
		var m waE2E.Message
		if proto.Unmarshal(data, &m) == nil && m.DocumentMessage != nil {
			return record{"filename": m.DocumentMessage.GetFileName()}
		}
	case "collection_values.path":
		return string(data)
	case "collection_values.data":
		var value waSyncAction.SyncActionValue
		if proto.Unmarshal(data, &value) != nil {
			return nil
		}
		if encoded, err := protojson.Marshal(&value); err == nil {
			return json.RawMessage(encoded)
		}
	}
	return nil
}
