package database

import (
	"path/filepath"
	"strings"
	"testing"
)

// A plan that depends on a parameter's value is compiled again for every execution. The use of a partial index shows such a dependence.
func TestSQLitePlansIgnoreTheValuesOfParameters(t *testing.T) {
	t.Parallel()
	db, err := connectSQLite(filepath.Join(t.TempDir(), "plans.db"), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.Exec("CREATE TABLE t (a INTEGER, b INTEGER); CREATE INDEX partial ON t (a) WHERE b = 7"); err != nil {
		t.Fatal(err)
	}
	for condition, usesIndex := range map[string]bool{"b = 7": true, "b = $1": false} {
		var id, parent, unused int
		var plan string
		err := db.QueryRow("EXPLAIN QUERY PLAN SELECT * FROM t WHERE a = $1 AND "+condition, 7).Scan(&id, &parent, &unused, &plan)
		if err != nil || strings.Contains(plan, "partial") != usesIndex {
			t.Errorf("%s: got the plan %q and the error %v; want the index to be used: %v", condition, plan, err, usesIndex)
		}
	}
}
