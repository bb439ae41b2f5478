package harness

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	_ "github.com/jackc/pgx/v5/stdlib" // database/sql driver "pgx"
)

// Audit uses Postgres triggers to record every write to an account's rows by a process that doesn't hold the account's
// fence. The connection's application name identifies the process. A fenced write locks the fence until its transaction
// ends, so the trigger sees the same fence as the write did, unless the write skipped the check.
//
// There are three exceptions. A fence that has never been raised, as after an import, excludes no one. The node that
// creates a webhook inserts the first cursors for all accounts. And any node may add to an outbox or cancel its items.
type Audit struct{ DB *sql.DB }

// notAudited lists the tables that belong to a node, or that are append-only and shared by all accounts. Fences are
// exempt because a node raises a fence before it holds it. Any node may write settings, erasures, the outbox's queues and files, link
// tokens and search terms. Message counts are sums, to which a former owner adds what it counted while it was the owner.
var notAudited = map[string]bool{
	"birth": true, "notes": true, "probes": true, "crashes": true, "goose_db_version": true, "fences": true, "clientes": true,
	"audit": true, "audit_count": true, "whatsmeow_lid_map": true, "whatsmeow_version": true,
	"settings": true, "outbox_queues": true, "outbox_files": true, "outbox_item_files": true, "erasures": true,
	"link_tokens": true, "search_terms": true, "message_counts": true,
	"usage_progress": true, "usage_cursors": true, "usage_days": true, "usage_placeholders": true, // any node counts usage
	"rejected_sends": true, // written by the node that responds, because the account may have no owner
}

const auditSetup = `
CREATE TABLE audit (at TIMESTAMPTZ NOT NULL DEFAULT clock_timestamp(), who TEXT, what TEXT, cliente BIGINT, owner TEXT);
CREATE SEQUENCE audit_seen`

// auditTable is a format string whose arguments are a table name, an expression for the account of a row, and an
// exception. Each table gets its own function to avoid converting rows, because the audit shares the machine with the
// nodes being measured.
const auditTable = `
CREATE FUNCTION audited_%[1]s() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
	line %[1]s := CASE TG_OP WHEN 'DELETE' THEN OLD ELSE NEW END;
	whose bigint := %[2]s;
	process text := split_part(current_setting('application_name'), ' ', 2);
	keeper text;
BEGIN
	PERFORM nextval('audit_seen');
	SELECT incarnation INTO keeper FROM fences WHERE cliente = whose AND incarnation NOT IN ('', process);
	IF FOUND%[3]s THEN
		INSERT INTO audit (who, what, cliente, owner) VALUES (current_setting('application_name'), TG_OP || ' ' || TG_TABLE_NAME, whose, keeper);
	END IF;
	RETURN NULL;
END $$;
CREATE TRIGGER audited AFTER INSERT OR UPDATE OR DELETE ON %[1]s FOR EACH ROW EXECUTE FUNCTION audited_%[1]s()`

// firstCursorException exempts the cursors that are inserted together with their webhook.
const firstCursorException = ` AND NOT (TG_OP = 'INSERT' AND
		EXISTS (SELECT 1 FROM webhooks WHERE id = line.webhook AND xmin = pg_current_xact_id()::xid))`

// outboxItemException leaves the changes that only an owner may make: reserving an item's send, and recording its success.
const outboxItemException = ` AND TG_OP = 'UPDATE' AND NEW.state <> OLD.state AND NEW.state IN ('sending', 'sent')`

func newAudit(ctx context.Context, url string) (*Audit, error) {
	db, err := sql.Open("pgx", url)
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(2)
	a := &Audit{db}
	if err := a.setUp(ctx); err != nil {
		return nil, fmt.Errorf("audit: %w", errors.Join(err, db.Close()))
	}
	return a, nil
}

func (a *Audit) setUp(ctx context.Context) error {
	columns, err := a.Column(ctx, `SELECT table_name || ' ' ||
			(array_agg(column_name::text ORDER BY column_name <> 'cliente', column_name = 'jid'))[1]
		FROM information_schema.columns JOIN information_schema.tables USING (table_schema, table_name)
		WHERE table_schema = current_schema() AND table_type = 'BASE TABLE' AND column_name IN ('cliente', 'our_jid', 'jid')
		GROUP BY table_name`)
	if err != nil {
		return err
	}
	statements := []string{auditSetup}
	for _, c := range columns {
		table, column, _ := strings.Cut(c, " ")
		accountExpr, except := "line.cliente", ""
		if column != "cliente" {
			accountExpr = fmt.Sprintf("(SELECT cliente FROM clientes WHERE jid = line.%s)", column)
		}
		switch table {
		case "webhook_cursors":
			except = firstCursorException
		case "outbox_items":
			except = outboxItemException
		}
		if !notAudited[table] {
			statements = append(statements, fmt.Sprintf(auditTable, table, accountExpr, except))
		}
	}
	for _, s := range statements {
		if _, err := a.DB.ExecContext(ctx, s); err != nil {
			return fmt.Errorf("%s: %w", strings.SplitN(s, "\n", 2)[0], err)
		}
	}
	return nil
}

// Record adds the number of stale rows to the result.
func (a *Audit) Record(ctx context.Context, r *Result) error {
	stale, err := a.Column(
		ctx, "SELECT at || ' ' || who || ': ' || what || ' of account ' || cliente || ', fence held by ' || owner FROM audit ORDER BY at")
	if err != nil {
		return err
	}
	seen, err := a.Column(ctx, "SELECT last_value FROM audit_seen")
	if err != nil {
		return err
	}
	if seen[0] == "1" {
		return errors.New("the audit triggers never fired")
	}
	r.RequireZero("rows written by a stale owner", len(stale))
	r.NoteAll("written by a stale owner: %s", stale)
	return nil
}

// Column runs a query that returns one column, and returns its values as text.
func (a *Audit) Column(ctx context.Context, query string) (all []string, err error) {
	rows, err := a.DB.QueryContext(ctx, query)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var s string
		if err := rows.Scan(&s); err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	return all, rows.Err()
}

func (a *Audit) close() { _ = a.DB.Close() }
