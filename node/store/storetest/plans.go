package storetest

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"session-manager/node/store"
)

var rowsOfStep = regexp.MustCompile(`actual rows=([\d.]+) loops=(\d+)|Rows Removed by Filter: (\d+)`)

// MostRowsRead runs a statement without keeping its changes. It returns the plan, and the most rows that a step has read in all its loops.
func MostRowsRead(t *testing.T, conn *pgx.Conn, statement, args string) (plan string, most float64) {
	t.Helper()
	if args != "" {
		args = "(" + args + ")"
	}
	results, err := conn.PgConn().Exec(t.Context(), "DEALLOCATE ALL; BEGIN; PREPARE p AS "+statement+
		"; EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF) EXECUTE p"+args+"; ROLLBACK").ReadAll()
	if err != nil {
		t.Fatalf("%s: %v", statement, err)
	}
	for _, row := range results[3].Rows {
		plan += string(row[0]) + "\n"
	}
	var loops float64
	for _, found := range rowsOfStep.FindAllStringSubmatch(plan, -1) {
		rows, _ := strconv.ParseFloat(found[1]+found[3], 64)
		if found[2] != "" {
			loops, _ = strconv.ParseFloat(found[2], 64)
		}
		most = max(most, rows*loops)
	}
	if most == 0 && !strings.Contains(plan, "actual rows=0") {
		t.Fatalf("the plan has no row counts:\n%s", plan)
	}
	return plan, most
}

var parameter = regexp.MustCompile(`\$(\d+)`)

// PlanOnSQLite returns the steps of a statement's plan.
func PlanOnSQLite(t *testing.T, s *store.Store, text string) (steps []string) {
	t.Helper()
	highest := 0
	for _, found := range parameter.FindAllStringSubmatch(text, -1) {
		n, err := strconv.Atoi(found[1])
		if err != nil {
			t.Fatal(err)
		}
		highest = max(highest, n)
	}
	rows, err := s.DB.Pool.Query("EXPLAIN QUERY PLAN\n"+text, make([]any, highest)...)
	if err != nil {
		t.Errorf("%s: %v", text, err)
		return nil
	}
	defer rows.Close()
	for rows.Next() {
		var id, parent, unused int
		var step string
		if err := rows.Scan(&id, &parent, &unused, &step); err != nil {
			t.Fatal(err)
		}
		steps = append(steps, step)
	}
	return steps
}

// PlanOf returns the plan of a statement on Postgres. mode is a value of plan_cache_mode, and args is a list of SQL literals.
func PlanOf(t *testing.T, conn *pgx.Conn, mode, statement, args string) string {
	t.Helper()
	ctx := Context(t)
	if _, err := conn.Exec(ctx, "SET plan_cache_mode = "+mode+"; DEALLOCATE ALL; PREPARE p AS "+statement); err != nil {
		t.Fatalf("%s: %v", statement, err)
	}
	execute := "EXPLAIN EXECUTE p"
	if args != "" {
		execute += "(" + args + ")"
	}
	rows, err := conn.Query(ctx, execute, pgx.QueryExecModeSimpleProtocol)
	if err != nil {
		t.Fatalf("%s: %v", statement, err)
	}
	lines, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatalf("%s: %v", statement, err)
	}
	return strings.Join(lines, "\n")
}
