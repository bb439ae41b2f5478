package chatindex_test

import (
	"context"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"session-manager/node/store/storetest"
)

// Postgres keeps the plans of foreign keys and triggers, which it makes before the new tables have statistics. auto_explain shows them.
func TestWritesToTheIndexReadNoWholeAccount(t *testing.T) {
	t.Parallel()
	url, ctx := storetest.NewPostgres(t), storetest.Context(t)
	l := newIndexedLog(t, url)
	l.storeAsOldNode(1, storetest.MessageIn(storetest.AnaLID, "A"), storetest.MessageIn(storetest.AnaLID, "B"))
	config, err := pgx.ParseConfig(url)
	l.must(err)
	var plans strings.Builder
	config.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) { plans.WriteString(n.Message + "\n") }
	conn, err := pgx.ConnectConfig(ctx, config)
	l.must(err)
	defer conn.Close(context.WithoutCancel(ctx))
	l.must(storetest.ErrorOf(conn.Exec(ctx, `LOAD 'auto_explain'; SET auto_explain.log_min_duration = 0; SET auto_explain.log_level = notice;
		SET auto_explain.log_nested_statements = on; SET plan_cache_mode = force_generic_plan;
		INSERT INTO messages VALUES (5, 1, 1, 0, false, 'c', 'A'), (5, 2, 2, 0, false, 'c', 'B');
		DELETE FROM events WHERE cliente = 5 AND sequence = 2`)))
	if !strings.Contains(plans.String(), "messages_by_chat") {
		t.Errorf("the plans of the triggers are missing:\n%s", &plans)
	}
	for name, args := range map[string]string{
		"chatindex.unindexedEventsSQL":  "7, 1, 256",
		"chatindex.backfillMessagesSQL": "7, '{1}', '{c}', '{ID}', '{0}', '{false}', '{1}'",
		"chatindex.ownChangesSQL":       "7, 1, 256",
	} {
		plans.WriteString(storetest.PlanOf(t, conn, "force_generic_plan", storetest.SQL(name), args) + "\n")
	}
	whole := regexp.MustCompile(`(?m)Seq Scan on (events|messages|chats)\b|Index Cond: \(cliente = [^ ]+\)$|` +
		`messages_by_id.*\n +Index Cond: \(\(cliente = [^ ]+\) AND \((sequence|kind)`)
	cursor := regexp.MustCompile(`using usage_cursors_pkey.*\n.*`) // an account has only one
	if found := whole.FindString(cursor.ReplaceAllString(plans.String(), "")); found != "" {
		t.Errorf("a plan has %q:\n%s", found, &plans)
	}
}
