package store

import (
	"context"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Postgres keeps the plans of foreign keys and triggers, which it makes before the new tables have statistics. auto_explain shows them.
func TestWritesToTheIndexReadNoWholeAccount(t *testing.T) {
	t.Parallel()
	url, ctx := newPostgres(t), testContext(t)
	l := newIndexedLog(t, url)
	l.storeAsOldNode(1, messageIn(anaLID, "A"), messageIn(anaLID, "B"))
	config, err := pgx.ParseConfig(url)
	l.must(err)
	var plans strings.Builder
	config.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) { plans.WriteString(n.Message + "\n") }
	conn, err := pgx.ConnectConfig(ctx, config)
	l.must(err)
	defer conn.Close(context.WithoutCancel(ctx))
	l.must(errorOf(conn.Exec(ctx, `LOAD 'auto_explain'; SET auto_explain.log_min_duration = 0; SET auto_explain.log_level = notice;
		SET auto_explain.log_nested_statements = on; SET plan_cache_mode = force_generic_plan;
		INSERT INTO messages VALUES (5, 1, 1, 0, false, 'c', 'A'), (5, 2, 2, 0, false, 'c', 'B');
		DELETE FROM events WHERE cliente = 5 AND sequence = 2`)))
	if !strings.Contains(plans.String(), "messages_by_chat") {
		t.Errorf("the plans of the triggers are missing:\n%s", &plans)
	}
	for _, name := range []string{"unindexed", "backfill", "own changes"} {
		plans.WriteString(planOf(t, conn, "force_generic_plan", frequentStatements[name]) + "\n")
	}
	whole := regexp.MustCompile(`(?m)Seq Scan on (events|messages|chats)\b|Index Cond: \(cliente = [^ ]+\)$|` +
		`messages_by_id.*\n +Index Cond: \(\(cliente = [^ ]+\) AND \((sequence|kind)`)
	if found := whole.FindString(plans.String()); found != "" {
		t.Errorf("a plan has %q:\n%s", found, &plans)
	}
}
