package purge

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/schema"
)

// The retention of plans is applied account by account, because the indexes by age would mostly find the rows of other accounts.

const (
	// nextPlanSQL reads the first account after $1 whose plan has a retention. If $2 is true, it skips the accounts whose first event
	// hasn't expired at time $3.
	nextPlanSQL = `SELECT cliente, retention_seconds, COALESCE((SELECT jid FROM clientes c WHERE c.cliente = p.cliente), '') FROM plans p
		WHERE cliente > $1::bigint AND retention_seconds > 0 AND (NOT $2::boolean OR $3::bigint - retention_seconds * 1000000 >
			(SELECT created_at FROM events e WHERE e.cliente = p.cliente ORDER BY sequence LIMIT 1))
		ORDER BY cliente LIMIT 1`

	// lastExpiredSQL reads the sequence number up to which the first $2 events of account $1 were all stored before $3.
	lastExpiredSQL = `SELECT COALESCE(MIN(CASE WHEN created_at >= $3::bigint THEN sequence END) - 1, MAX(sequence), 0)
		FROM (SELECT sequence, created_at FROM events WHERE cliente = $1::bigint ORDER BY sequence LIMIT $2::bigint) AS oldest`
)

// These statements delete up to $2 rows of account $1 from before $3. The "+ 0" rules out the indexes by age.
var (
	// An upload has the empty address as its chat. It isn't part of a conversation, and its media ID must stay valid.
	planFilesSQL = database.BatchDelete("files", "cliente = $1 AND created_at + 0 < $3 AND chat <> '@'", "cliente, id, sender")
	planItemsSQL = database.BatchDelete("outbox_items", "cliente = $1 AND finished_at + 0 BETWEEN 1 AND $3 AND report_at = 0", "cliente, id")

	planChatwootSQL = database.BatchDelete("chatwoot_messages", "cliente = $1 AND created_at + 0 < $3", "webhook, key")
)

// PlanJobs lists the jobs of the retention that PrunePlans can do. Deliveries and the indexes of messages are deleted with their events.
var PlanJobs = []string{"events", "texts", "files", "outbox_items", "chatwoot_messages"}

// plannedAccount is an account whose plan has a retention.
type plannedAccount struct {
	cliente          int64
	retentionSeconds int64
	device           string // JID; empty if the account isn't linked
}

// PrunePlans takes one step of a pass over the accounts whose plan has a retention. It deletes at most limit expired rows of one account,
// for one of PlanJobs.
//
// after is the position of the pass, which starts at 0 and which PrunePlans advances. more is false once the pass is complete.
func (p *Pruner) PrunePlans(ctx context.Context, job string, after *ownership.Cliente, limit int) (deleted int64, more bool, err error) {
	now, err := p.db.Now(ctx)
	if err != nil {
		return 0, false, err
	}

	var a plannedAccount
	err = p.db.QueryRow(ctx, nextPlanSQL, int64(*after), job == "events", database.Micros(now)).
		Scan(&a.cliente, &a.retentionSeconds, &a.device)
	if errors.Is(err, sql.ErrNoRows) {
		*after = 0
		return 0, false, nil
	} else if err != nil {
		return 0, false, p.db.WrapError(err)
	}

	deleted, err = p.pruneAccount(ctx, job, a, now, int64(limit))
	if deleted < int64(limit) { // also after an error, so that one account can't hold up the others
		*after = ownership.Cliente(a.cliente)
	}
	return deleted, true, err
}

func (p *Pruner) pruneAccount(ctx context.Context, job string, a plannedAccount, now time.Time, limit int64) (n int64, err error) {
	table, _ := schema.Find(job)
	age := max(time.Duration(a.retentionSeconds)*time.Second, table.Expiry.Age)
	cutoff := database.Micros(now.Add(-age))

	switch job {
	case "events":
		var last int64
		if err = p.db.QueryRow(ctx, lastExpiredSQL, a.cliente, limit, cutoff).Scan(&last); err == nil {
			return p.trimLog(ctx, a.cliente, last, limit)
		}
	case "texts":
		n, err = database.RowsAffected(p.db.Exec(database.Typed(ctx), pruneTextsSQL, now.Add(-age).UnixMilli(), limit, []string{a.device}))
	case "files":
		n, err = database.RowsAffected(p.db.Exec(ctx, planFilesSQL, a.cliente, limit, cutoff))
	case "outbox_items":
		n, err = database.RowsAffected(p.db.Exec(ctx, planItemsSQL, a.cliente, limit, cutoff))
	case "chatwoot_messages":
		n, err = database.RowsAffected(p.db.Exec(ctx, planChatwootSQL, a.cliente, limit, cutoff))
	default:
		return 0, fmt.Errorf("plans don't apply to the job %s", job)
	}
	return n, p.db.WrapError(err)
}
