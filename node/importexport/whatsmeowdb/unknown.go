package whatsmeowdb

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"session-manager/node/importexport"
)

// findUnknown records, for each account, the whatsmeow tables and columns that have its data and that this release doesn't know. A fork
// or a newer version of whatsmeow may have added them. An import can't copy their data, and deleting the device would delete it.
func (g *gateway) findUnknown(ctx context.Context, accounts []importexport.Account) error {
	schema, err := columnsOf(ctx, g.reader)
	if err != nil {
		return err
	}
	delete(schema, "version")
	for _, known := range importexport.Tables {
		for _, column := range schema[known.Name] {
			if known.Owner == "" || slices.Contains(known.Columns, column) {
				continue
			}
			filter := "CAST(" + quote(column) + " AS TEXT) <> ''"
			err := g.eachAccountIn(ctx, accounts, known.Name, known.Owner, filter, func(a *importexport.Account) {
				a.Notes = append(a.Notes, fmt.Sprintf("the unknown column whatsmeow_%s.%s is not imported", known.Name, column))
			})
			if err != nil {
				return err
			}
		}
		delete(schema, known.Name)
	}
	for _, table := range slices.Sorted(maps.Keys(schema)) {
		for _, column := range schema[table] { // any of them may name the account
			err := g.eachAccountIn(ctx, accounts, table, column, "true", func(a *importexport.Account) {
				if name := "whatsmeow_" + table; !slices.Contains(a.UnknownTables, name) {
					a.UnknownTables = append(a.UnknownTables, name)
				}
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// eachAccountIn calls found for each account whose JID is in a column of a table, in a row that matches the SQL condition filter.
func (g *gateway) eachAccountIn(
	ctx context.Context, accounts []importexport.Account, table, column, filter string, found func(*importexport.Account),
) error {
	rows, err := g.reader.Query(ctx, fmt.Sprintf("SELECT jid FROM whatsmeow_device WHERE jid IN (SELECT CAST(%s AS TEXT) FROM %s WHERE %s)",
		quote(column), quote("whatsmeow_"+table), filter))
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		var jid string
		if err := rows.Scan(&jid); err != nil {
			return err
		}
		if i := slices.IndexFunc(accounts, func(a importexport.Account) bool { return a.JID.String() == jid }); i >= 0 {
			found(&accounts[i])
		}
	}
	return rows.Err()
}

// quote returns a name as an SQL identifier.
func quote(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }
