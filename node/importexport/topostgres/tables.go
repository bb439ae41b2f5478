package topostgres

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"session-manager/node/store/schema"
)

// versionQueries has a query for each table that records the version of a schema. Such a table is compared instead of copied.
var versionQueries = map[string]string{
	"goose_db_version":  "SELECT max(version_id) FROM goose_db_version",
	"whatsmeow_version": "SELECT max(version) FROM whatsmeow_version",
}

// localColumns lists the columns whose values mean nothing in another database. They get their defaults.
var localColumns = map[string][]string{
	"birth":    {"file_id", "file_in_use", "file_id_stable"},
	"clientes": {"last_change"}, // a time in SQLite, but a transaction ID in Postgres
}

func isVersionTable(name string) bool { return versionQueries[name] != "" }

// dataTables returns the tables to copy, in an order that satisfies their foreign keys.
func dataTables() (names []string) {
	for _, t := range schema.Tables {
		if !isVersionTable(t.Name) {
			names = append(names, t.Name)
		}
	}
	return names
}

// table is a table that both databases have.
type table struct {
	name    string
	columns []column // those that are copied
}

// column is a column of the target.
type column struct {
	Name     string
	Type     string // as in pg_type, such as int8
	Sequence string // the sequence that generates its values, if any
}

func (t table) columnNames() (names []string) {
	for _, c := range t.columns {
		names = append(names, c.Name)
	}
	return names
}

const adviceOnSchemas = "use the release that the node ran, with a new, empty database"

// checkVersions returns an error unless both schemas have the same version.
func (c *copier) checkVersions(ctx context.Context) error {
	for name, query := range versionQueries {
		var from, to int64
		if err := c.src.db.QueryRow(ctx, query).Scan(&from); err != nil {
			return err
		}
		if err := c.dst.conn.QueryRow(ctx, query).Scan(&to); err != nil {
			return err
		}
		if from != to {
			return fmt.Errorf("%s is %d in SQLite, but %d in Postgres: %s", name, from, to, adviceOnSchemas)
		}
	}
	return nil
}

// columns returns the names of a table's columns in the source, and the table as the target has it.
func (c *copier) columns(ctx context.Context, name string) (from []string, to table, err error) {
	rows, _ := c.dst.conn.Query(ctx, `SELECT attname::text, typname::text, COALESCE(pg_get_serial_sequence($1, attname), '')
		FROM pg_attribute JOIN pg_type t ON t.oid = atttypid
		WHERE attrelid = $1::text::regclass AND attnum > 0 AND NOT attisdropped ORDER BY attnum`, quote(name))
	columns, err := pgx.CollectRows(rows, pgx.RowToStructByPos[column])
	if err != nil {
		return nil, table{}, err
	}
	from, err = c.src.names(ctx, "SELECT name FROM pragma_table_info($1) ORDER BY cid", name)
	return from, table{name, columns}, err
}

// describe returns a table, or an error if the two databases disagree about its columns.
func (c *copier) describe(ctx context.Context, name string) (table, error) {
	from, t, err := c.columns(ctx, name)
	if err != nil {
		return table{}, err
	}
	to := t.columnNames()
	for _, column := range slices.Concat(from, to) {
		if !slices.Contains(from, column) || !slices.Contains(to, column) {
			return table{}, fmt.Errorf("only one of the databases has the column %s.%s: %s", name, column, adviceOnSchemas)
		}
	}
	t.columns = slices.DeleteFunc(t.columns, func(c column) bool { return slices.Contains(localColumns[name], c.Name) })
	return t, nil
}

// quote quotes an identifier for both databases.
func quote(name string) string { return pgx.Identifier{name}.Sanitize() }

func quoteAll(names []string) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = quote(name)
	}
	return strings.Join(quoted, ", ")
}
