package store_test

import (
	"slices"
	"strings"
	"testing"

	"session-manager/node/store/schema"
	"session-manager/node/store/storetest"
)

// schemaQueries read the structure of a database. In each but the first, {table} stands for the name of a table.
type schemaQueries struct{ tables, columns, binaryColumns, parents string }

var schemaQueriesByKind = map[string]schemaQueries{
	"sqlite": {
		"SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite_%'",
		"SELECT name FROM pragma_table_info('{table}')",
		"SELECT name FROM pragma_table_info('{table}') WHERE lower(type) IN ('blob', 'bytea')",
		`SELECT "table" FROM pragma_foreign_key_list('{table}')`,
	},
	"postgres": {
		"SELECT table_name FROM information_schema.tables WHERE table_schema = current_schema()",
		"SELECT attname FROM pg_attribute WHERE attrelid = '{table}'::regclass AND attnum > 0 AND NOT attisdropped",
		"SELECT attname FROM pg_attribute WHERE attrelid = '{table}'::regclass AND atttypid = 'bytea'::regtype",
		"SELECT confrelid::regclass::text FROM pg_constraint WHERE conrelid = '{table}'::regclass AND contype = 'f'",
	},
}

// TestSchemaListsEveryTable makes sure that deletion, migration and encryption account for every table.
func TestSchemaListsEveryTable(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		queries := schemaQueriesByKind[s.DB.Kind()]
		existing := storetest.Column(t, s, queries.tables)
		for _, name := range existing {
			if _, listed := schema.Find(name); !listed {
				t.Errorf("Add the table %s to node/store/schema/tables.go. Say whose rows it has and which columns are secret.", name)
			}
		}
		var earlier []string
		for _, table := range schema.Tables {
			if !slices.Contains(existing, table.Name) || slices.Contains(earlier, table.Name) {
				t.Errorf("The table %s does not exist, or is listed twice.", table.Name)
				continue
			}
			read := func(query string) []string {
				return storetest.Column(t, s, strings.ReplaceAll(query, "{table}", table.Name))
			}
			checkTableColumns(t, table, read(queries.columns), read(queries.binaryColumns))
			needsKey := table.Bounded || table.EraseAccountSQL()+table.EraseDeviceSQL()+table.ErasePersonSQL()+table.PruneSQL() != ""
			if key := primaryKey(t, s, table.Name); needsKey && key != table.Key {
				t.Errorf("The primary key of %s is %q, but its Key is %q.", table.Name, key, table.Key)
			}
			for _, parent := range read(queries.parents) {
				if !slices.Contains(earlier, parent) {
					t.Errorf("The table %s must be listed after %s, which it refers to.", table.Name, parent)
				}
			}
			earlier = append(earlier, table.Name)
		}
	})
}

// checkTableColumns compares the description of a table with its columns.
func checkTableColumns(t *testing.T, table schema.Table, columns, binary []string) {
	t.Helper()
	nonEmpty := func(list ...string) []string { return slices.DeleteFunc(list, func(s string) bool { return s == "" }) }
	if len(nonEmpty(table.Account, table.Device, table.Shared)) != 1 {
		t.Errorf("The table %s needs exactly one of Account, Device and Shared.", table.Name)
	}
	if table.Shared != "" && (slices.Contains(columns, "cliente") || slices.Contains(columns, "our_jid")) {
		t.Errorf("The table %s names an account or a device in its rows, so it is not shared.", table.Name)
	}
	classified := slices.Concat(table.Secret, table.Plain)
	for _, column := range append(nonEmpty(table.Account, table.Device), classified...) {
		if !slices.Contains(columns, column) {
			t.Errorf("The column %s.%s does not exist.", table.Name, column)
		}
	}
	for _, column := range binary {
		if column != "sealed" && !slices.Contains(classified, column) { // sealed holds the encrypted form of other columns
			t.Errorf("List the binary column %s.%s as Secret or as Plain.", table.Name, column)
		}
	}
}
