package topostgres

import (
	"bytes"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"session-manager/bench/testkit/postgres"
	"session-manager/node/store"
)

var databases postgres.Tests

func TestMain(m *testing.M) { os.Exit(databases.Run(m)) }

// fixture is a SQLite store with a row in every table, and a Postgres database with the schema but no data.
type fixture struct {
	*Migration
	t        *testing.T
	from, to *sql.DB // plain connections, which neither migrate nor lock
}

// template is the content of the fixture's SQLite file. It is built once, because the migrations take longer than most tests.
var template struct {
	sync.Mutex
	content []byte
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	f := fixtureFor(t, filepath.Join(t.TempDir(), "store.db"), newTarget(t))
	template.Lock()
	defer template.Unlock()
	if template.content != nil {
		f.must(os.WriteFile(f.File, template.content, 0o600))
		return f
	}
	f.must(open(t, "sqlite:"+f.File))
	f.fillTables()
	var err error
	template.content, err = os.ReadFile(f.File)
	f.must(err)
	return f
}

func fixtureFor(t *testing.T, file, url string) *fixture {
	t.Helper()
	f := &fixture{Migration: &Migration{File: file, To: url}, t: t}
	var err error
	f.from, err = sql.Open("sqlite", file)
	f.must(err)
	f.from.SetMaxIdleConns(0) // closing the last connection moves the write-ahead log into the file
	f.to, err = sql.Open("pgx", url)
	f.must(err)
	t.Cleanup(func() { _ = errors.Join(f.from.Close(), f.to.Close()) })
	return f
}

func newTarget(t *testing.T) string {
	return databases.Prepared(t, func(url string) {
		if err := open(t, url); err != nil {
			t.Fatal(err)
		}
	})
}

// open opens and closes a store, as a command would.
func open(t *testing.T, url string) error {
	s, err := store.Open(t.Context(), store.Config{URL: url, Process: operator, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	return s.Close()
}

// fillTables inserts a row into every empty table of the source. It derives the values from the columns, so it covers new tables too.
func (f *fixture) fillTables() {
	for _, table := range dataTables() {
		if len(f.query(f.from, "SELECT 1 FROM "+table)) > 0 {
			continue
		}
		var values []any
		for i, column := range f.query(f.from, "SELECT name, lower(type) FROM pragma_table_info('"+table+"')") {
			name, kind, _ := strings.Cut(column, "|")
			values = append(values, sampleValue(name, kind, i))
		}
		f.exec(f.from, "INSERT INTO "+table+" VALUES (?"+strings.Repeat(", ?", len(values)-1)+")", values...)
	}
	f.exec(f.from, `UPDATE birth SET generation = 7, bootstrapped = true, backup = '', file_id = '', file_in_use = false,
		system_id = '', timeline = 0, min_version = 1`)
}

// sampleValue returns a value that satisfies the constraints of a column, and differs from those of most other columns.
func sampleValue(name, kind string, position int) any {
	switch {
	case name == "jid", name == "our_jid":
		return "5491100000051:1@s.whatsapp.net"
	case name == "cliente":
		return 51
	case name == "sequence", name == "last_sequence": // messages refers to events, and search_terms to messages
		return 1 << 31
	case name == "webhook": // refers to webhooks.id
		return sampleValue("id", kind, position)
	case kind == "text":
		return name + " \t\n\\N ñ😀"
	case kind == "uuid":
		return "0b1c7e2e-6b0c-4a4c-9d0a-3f0d6f1f1f11"
	case kind == "boolean":
		return position%2 == 0
	case kind == "integer":
		return position + 1
	case kind == "bigint":
		return 1<<31 + position
	case strings.HasSuffix(name, "_sig"):
		return bytes.Repeat([]byte{0, byte(0x80 + position)}, 32)
	case name == "hash":
		return bytes.Repeat([]byte{0, byte(0x80 + position)}, 64)
	}
	return bytes.Repeat([]byte{0, byte(0x80 + position)}, 16)
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) exec(db *sql.DB, statement string, args ...any) {
	f.t.Helper()
	if _, err := db.Exec(statement, args...); err != nil {
		f.t.Fatalf("%s: %v", statement, err)
	}
}

// query returns sorted rows in a form that is the same for both databases. It omits clientes.last_change.
func (f *fixture) query(db *sql.DB, query string) (lines []string) {
	f.t.Helper()
	rows, err := db.Query(query)
	f.must(err)
	defer rows.Close()
	names, err := rows.Columns()
	f.must(err)
	for rows.Next() {
		values := make([]any, len(names))
		for i := range values {
			values[i] = new(any)
		}
		f.must(rows.Scan(values...))
		var fields []string
		for i, name := range names {
			if name == "last_change" {
				continue
			}
			switch v := (*values[i].(*any)).(type) {
			case []byte:
				fields = append(fields, string(v))
			case bool:
				fields = append(fields, map[bool]string{false: "0", true: "1"}[v])
			default:
				fields = append(fields, fmt.Sprint(v))
			}
		}
		lines = append(lines, strings.Join(fields, "|"))
	}
	f.must(rows.Err())
	if !strings.Contains(query, "pragma_") {
		slices.Sort(lines)
	}
	return lines
}

func (f *fixture) want(db *sql.DB, query string, want ...string) {
	f.t.Helper()
	if got := f.query(db, query); !slices.Equal(got, want) {
		f.t.Errorf("%s: got %q, want %q", query, got, want)
	}
}

// wantEqual checks that every table but birth has the same rows in both databases.
func (f *fixture) wantEqual() {
	f.t.Helper()
	for _, table := range dataTables() {
		if table != "birth" {
			f.want(f.to, "SELECT * FROM "+table, f.query(f.from, "SELECT * FROM "+table)...)
		}
	}
}

// wantUsable checks which databases a node could start on. A node of any release first reads birth.
func (f *fixture) wantUsable(source, target bool) {
	f.t.Helper()
	for db, want := range map[*sql.DB]bool{f.from: source, f.to: target} {
		var uuid string
		if err := db.QueryRow("SELECT uuid FROM birth").Scan(&uuid); (err == nil) != want {
			f.t.Errorf("reading the identity (source: %v): got %v, want usable = %v", db == f.from, err, want)
		}
	}
}

func (f *fixture) run() Result {
	f.t.Helper()
	result, err := f.Run(f.t.Context())
	f.must(err)
	return result
}

// wantRunFails checks that Run returns an error with the given text.
func (f *fixture) wantRunFails(text string) {
	f.t.Helper()
	if _, err := f.Run(f.t.Context()); err == nil || !strings.Contains(err.Error(), text) {
		f.t.Fatalf("got %v, want an error with %q", err, text)
	}
}

// runUntil runs a migration that is interrupted after a step.
func (f *fixture) runUntil(last int) {
	f.t.Helper()
	f.afterStep = func(step int) error {
		if step == last {
			return errors.New("interrupted")
		}
		return nil
	}
	f.wantRunFails("interrupted")
	f.afterStep = nil
}
