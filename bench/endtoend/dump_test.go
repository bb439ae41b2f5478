package endtoend_test

import (
	"context"
	"database/sql"
	"fmt"
	"sort"
	"strings"
	"testing"

	_ "github.com/jackc/pgx/v5/stdlib" // database/sql driver "pgx"
	_ "modernc.org/sqlite"             // database/sql driver "sqlite"
)

// nodeTables lists the tables that hold the state of nodes rather than accounts. They may change at any time.
var nodeTables = map[string]bool{
	"birth": true, "notes": true, "probes": true, "crashes": true, "goose_db_version": true, "sqlite_sequence": true,
	"rejected_sends": true,                                                 // written by the node that responds
	"nodes":          true, "message_counts": true, "message_totals": true, // any node adds to the counters, seconds after the messages
	"usage_progress": true, "usage_cursors": true, "usage_days": true, "usage_placeholders": true,
}

// openDatabase opens a cluster's database for reading.
func openDatabase(t *testing.T, url string) *sql.DB {
	t.Helper()
	driver, source := "pgx", url
	if file, ok := strings.CutPrefix(url, "sqlite:"); ok {
		driver, source = "sqlite", "file:"+file+"?mode=ro&_pragma=busy_timeout(5000)"
	}
	db, err := sql.Open(driver, source)
	if err != nil {
		t.Fatal(err)
	}
	return db
}

// dump returns all rows of account state as sorted lines.
func dump(ctx context.Context, t *testing.T, url string) string {
	t.Helper()
	list := "SELECT table_name FROM information_schema.tables WHERE table_schema = current_schema()"
	if strings.HasPrefix(url, "sqlite:") {
		list = "SELECT name FROM sqlite_master WHERE type = 'table'"
	}
	db := openDatabase(t, url)
	defer db.Close()
	var lines []string
	tables := column(ctx, t, db, list)
	if len(tables) < 10 {
		t.Fatalf("got %d tables, want at least 10: %v", len(tables), tables)
	}
	for _, table := range tables {
		if !nodeTables[table] {
			lines = append(lines, rows(ctx, t, db, table)...)
		}
	}
	sort.Strings(lines)
	return strings.Join(lines, "\n")
}

func column(ctx context.Context, t *testing.T, db *sql.DB, query string) (all []string) {
	t.Helper()
	r, err := db.QueryContext(ctx, query)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	for r.Next() {
		var s string
		if err := r.Scan(&s); err != nil {
			t.Fatal(err)
		}
		all = append(all, s)
	}
	if err := r.Err(); err != nil {
		t.Fatal(err)
	}
	return all
}

// rows returns the rows of a table as text.
func rows(ctx context.Context, t *testing.T, db *sql.DB, table string) (lines []string) {
	t.Helper()
	r, err := db.QueryContext(ctx, `SELECT * FROM "`+table+`"`)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	names, err := r.Columns()
	if err != nil {
		t.Fatal(err)
	}
	for r.Next() {
		values := make([]any, len(names))
		for i := range values {
			values[i] = new(any)
		}
		if err := r.Scan(values...); err != nil {
			t.Fatal(err)
		}
		line := table
		for i, v := range values {
			line += fmt.Sprintf(" %s=%v", names[i], *v.(*any))
		}
		lines = append(lines, line)
	}
	if err := r.Err(); err != nil {
		t.Fatal(err)
	}
	return lines
}

// firstDifference returns the start of a line that only one of two dumps contains.
func firstDifference(before, after string) string {
	in := func(text string) map[string]bool {
		set := make(map[string]bool)
		for line := range strings.SplitSeq(text, "\n") {
			set[line] = true
		}
		return set
	}
	old, now := in(before), in(after)
	for line := range now {
		if !old[line] {
			return "new: " + line[:min(len(line), 300)]
		}
	}
	for line := range old {
		if !now[line] {
			return "gone: " + line[:min(len(line), 300)]
		}
	}
	return ""
}
