package testbed

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"session-manager/bench/measure/report"
	"session-manager/bench/testkit"
)

const (
	CountedTexts = 5 // texts per account while statements are logged
	// logSettle is the time for Postgres to apply a setting and flush its log.
	logSettle = 300 * time.Millisecond
)

// StatementCounts holds the queries and the transaction control statements per operation.
type StatementCounts struct{ Queries, Control float64 }

// RecordStatements adds the counts of both sides as figures without thresholds.
func RecordStatements(into *report.Scenario, prefix, what string, counts [2]StatementCounts) {
	for i, side := range []string{ProductName, RivalName} {
		into.Record(fmt.Sprintf("%s%s, database queries per %s", prefix, side, what), "", counts[i].Queries)
		into.Record(fmt.Sprintf("%s%s, transaction control statements per %s", prefix, side, what), "", counts[i].Control)
	}
}

// CountStatements runs both sides' work, each of ops operations, and counts the statements per operation in Postgres's
// log. It lists them in a note. It subtracts the product's background statements, such as sweeps, which it counts
// during an equally long idle period.
func (tb *Testbed) CountStatements(ctx context.Context, what string, ops float64, into *report.Scenario, product,
	rival func() error) (counts [2]StatementCounts, err error) {
	var busy time.Duration
	worked, err := tb.logged(ctx, func() error {
		start := time.Now()
		defer func() { busy = time.Since(start) }()
		return product()
	})
	if err != nil {
		return counts, err
	}
	idle, err := tb.logged(ctx, func() error { return testkit.Sleep(ctx, busy) })
	if err != nil {
		return counts, err
	}
	bare, err := tb.logged(ctx, rival)
	if err != nil {
		return counts, err
	}
	queries, control := worked.count(productDatabase)
	idleQueries, idleControl := idle.count(productDatabase)
	bareQueries, bareControl := bare.count(rivalDatabase)
	into.Notes = append(into.Notes, fmt.Sprintf("SQL statements per %s. In %s: %s. In %s: %s.", what, ProductName,
		worked.list(productDatabase, ops), RivalName, bare.list(rivalDatabase, ops)))
	return [2]StatementCounts{{(queries - idleQueries) / ops, (control - idleControl) / ops}, {bareQueries / ops, bareControl / ops}}, nil
}

// IdleStatements counts the statements that the product runs during d. It returns their number per minute, and a list of them.
func (tb *Testbed) IdleStatements(ctx context.Context, d time.Duration) (perMinute float64, list string, err error) {
	log, err := tb.logged(ctx, func() error { return testkit.Sleep(ctx, d) })
	queries, control := log.count(productDatabase)
	return (queries + control) / d.Minutes(), log.list(productDatabase, d.Minutes()), err
}

// StatementsDuring counts and lists the product's statements during work whose digests match a pattern.
func (tb *Testbed) StatementsDuring(ctx context.Context, pattern *regexp.Regexp, work func() error) (count int, list string, err error) {
	log, err := tb.logged(ctx, work)
	maps.DeleteFunc(log, func(s statement, _ int) bool { return !pattern.MatchString(s.text) })

	queries, control := log.count(productDatabase)
	return int(queries + control), log.list(productDatabase, 1), err
}

// logged runs work with statement logging enabled, and returns the logged statements.
func (tb *Testbed) logged(ctx context.Context, work func() error) (statementLog, error) {
	conn, err := pgx.Connect(ctx, tb.server.URL())
	if err != nil {
		return nil, err
	}
	defer conn.Close(context.WithoutCancel(ctx))
	set := func(settings ...string) error {
		for _, s := range append(settings, "SELECT pg_reload_conf()") {
			if _, err := conn.Exec(ctx, s); err != nil {
				return fmt.Errorf("%s: %w", s, err)
			}
		}
		return testkit.Sleep(ctx, logSettle)
	}
	if err := set("ALTER SYSTEM SET log_line_prefix = '@%d@ '", "ALTER SYSTEM SET log_statement = 'all'"); err != nil {
		return nil, err
	}
	before, err := os.Stat(tb.server.LogPath())
	if err != nil {
		return nil, err
	}
	if err := work(); err != nil {
		return nil, err
	}
	if err := set("ALTER SYSTEM RESET log_statement"); err != nil {
		return nil, err
	}
	raw, err := os.ReadFile(tb.server.LogPath())
	if err != nil {
		return nil, err
	}
	return readStatements(string(raw[before.Size():])), nil
}

// statementLog counts statements by database and digest.
type statementLog map[statement]int

type statement struct{ database, text string }

// A statement is logged as "@database@ LOG: statement: BEGIN" or "… execute NAME: INSERT INTO …".
var (
	statementLine  = regexp.MustCompile(`^@([^@]*)@ LOG:  (?:statement|execute [^:]*): (.*)$`)
	controlPattern = regexp.MustCompile(`(?i)^(begin|commit|rollback|savepoint|release|start transaction|end)\b`)
	writePattern   = regexp.MustCompile(`(?i)\b(?:INTO|UPDATE|DELETE FROM) (\w+)`)
	readPattern    = regexp.MustCompile(`(?i)\bFROM (\w+)(?:[^\w(]|$)`) // a table, not a function
)

// readStatements parses a Postgres log. A statement may span several lines.
func readStatements(log string) statementLog {
	counts := make(statementLog)
	var current *statement
	add := func() {
		if current != nil {
			counts[statement{current.database, digest(current.text)}]++
		}
		current = nil
	}
	for line := range strings.Lines(log) {
		line = strings.TrimRight(line, "\n")
		if m := statementLine.FindStringSubmatch(line); m != nil {
			add()
			if !strings.HasPrefix(m[2], "-- ping") { // database/sql pings connections that were idle for a second
				current = &statement{m[1], m[2]}
			}
		} else if current != nil && strings.HasPrefix(line, "\t") {
			current.text += " " + strings.TrimSpace(line)
		} else {
			add()
		}
	}
	add()
	return counts
}

// digest summarizes a statement as an operation and its tables.
func digest(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	if m := controlPattern.FindString(text); m != "" {
		return strings.ToUpper(m)
	}
	var tables []string
	for _, m := range writePattern.FindAllStringSubmatch(text, -1) {
		if !strings.EqualFold(m[1], "SET") { // part of ON CONFLICT DO UPDATE SET
			tables = append(tables, m[1])
		}
	}
	if tables != nil {
		return "write " + strings.Join(slices.Compact(tables), "+")
	}
	if m := readPattern.FindStringSubmatch(text); m != nil {
		return "read " + m[1]
	}
	return text[:min(len(text), 30)]
}

// count returns a database's numbers of queries and of transaction control statements.
func (l statementLog) count(database string) (queries, control float64) {
	for s, n := range l {
		switch {
		case s.database != database:
		case controlPattern.MatchString(s.text):
			control += float64(n)
		default:
			queries += float64(n)
		}
	}
	return queries, control
}

// list formats a database's statements per operation, most frequent first, omitting rare ones.
func (l statementLog) list(database string, ops float64) string {
	var words []string
	for _, s := range slices.SortedFunc(maps.Keys(l), func(x, y statement) int { return cmp.Or(l[y]-l[x], strings.Compare(x.text, y.text)) }) {
		if per := float64(l[s]) / ops; s.database == database && per >= 0.01 {
			words = append(words, fmt.Sprintf("%.2f × %s", per, s.text))
		}
	}
	return strings.Join(words, ", ")
}
