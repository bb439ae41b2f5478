package storetest

import (
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"testing"

	"session-manager/node/store"
)

// DumpTables returns the content of all tables except the fences, as text.
func DumpTables(t *testing.T, s *store.Store) string {
	t.Helper()
	query := "SELECT table_name FROM information_schema.tables WHERE table_schema = 'public' ORDER BY 1"
	if s.DB.Kind() == "sqlite" {
		query = "SELECT name FROM sqlite_master WHERE type = 'table' ORDER BY 1"
	}
	var text strings.Builder
	for _, table := range Column(t, s, query) {
		if table == "fences" {
			continue
		}
		rows, err := s.DB.RawDB.Query("SELECT * FROM " + table)
		if err != nil {
			t.Fatal(err)
		}
		names, _ := rows.Columns()
		var lines []string
		for rows.Next() {
			values := make([]any, len(names))
			for i := range values {
				values[i] = new(any)
			}
			if err := rows.Scan(values...); err != nil {
				t.Fatal(err)
			}
			line := table
			for i, v := range values {
				value := *v.(*any)
				if text, ok := value.([]byte); ok {
					value = string(text)
				}
				line += fmt.Sprintf(" %s=%v", names[i], value)
			}
			lines = append(lines, line)
		}
		if err := errors.Join(rows.Err(), rows.Close()); err != nil {
			t.Fatal(err)
		}
		text.WriteString(strings.Join(lines, "\n") + "\n")
	}
	return text.String()
}

// Column runs a query with one column and returns its values as text.
func Column(t *testing.T, s *store.Store, query string) (list []string) {
	t.Helper()
	rows, err := s.DB.RawDB.Query(query)
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	for rows.Next() {
		var v sql.NullString
		if err := rows.Scan(&v); err != nil {
			t.Fatal(err)
		}
		list = append(list, v.String)
	}
	return list
}

// NumbersUpTo returns a table whose column n counts to its column total.
func NumbersUpTo(total int) string {
	return fmt.Sprintf("(WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < %[1]d) SELECT n, %[1]d AS total FROM r) r",
		total)
}

// Exec runs a statement without checking any fence.
func Exec(t *testing.T, s *store.Store, statement string, args ...any) {
	t.Helper()
	if _, err := s.DB.Exec(Context(t), statement, args...); err != nil {
		t.Fatal(err)
	}
}
