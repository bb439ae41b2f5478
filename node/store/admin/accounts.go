package admin

import (
	"context"
	_ "embed"
	"encoding/json"
	"slices"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/settings"
	"session-manager/node/store/webhooks"
)

var (
	//go:embed statements/accounts.sql
	accountsSQL string
	//go:embed statements/among.sql
	amongSQL string
	//go:embed statements/queues.sql
	queuesSQL string
	//go:embed statements/not_ready.sql
	notReadySQL string
)

// Accounts lists the cluster's accounts, with their desired state and the state that their sessions have reported.
type Accounts struct {
	db        *database.Client
	webhooks  *webhooks.Store
	snapshots *snapshotBatcher
}

// NewAccounts returns the accounts in db and starts the background writer of reported states. The caller must call Close.
func NewAccounts(db *database.Client, hooks *webhooks.Store) *Accounts {
	return &Accounts{db: db, webhooks: hooks, snapshots: startSnapshotBatcher(db)}
}

// Close writes the pending states and stops the background writer.
func (a *Accounts) Close() { a.snapshots.Close() }

// Accounts returns up to limit accounts whose ID is greater than after, in order.
func (a *Accounts) Accounts(ctx context.Context, after ownership.Cliente, limit int) ([]account.Record, error) {
	return a.queryEntries(ctx, accountsSQL, int64(after), 0, limit)
}

// Among returns those of the given accounts that exist, in order.
func (a *Accounts) Among(ctx context.Context, clientes []ownership.Cliente) ([]account.Record, error) {
	return a.queryEntries(ctx, amongSQL, database.ClienteList(clientes))
}

// NotReady returns the accounts that are restricted, or whose last reported state isn't READY.
func (a *Accounts) NotReady(ctx context.Context) ([]account.Record, error) {
	return a.queryEntries(ctx, notReadySQL)
}

// CountExpected returns how many accounts should be READY: those that aren't stopped, and are linked or lost their device to a ban
// after bannedSince.
func (a *Accounts) CountExpected(ctx context.Context, bannedSince time.Time) (n int, err error) {
	err = a.db.QueryRow(ctx, `SELECT count(*) FROM clientes WHERE desired = 'running'
		AND CASE WHEN restriction = 0 THEN jid IS NOT NULL ELSE restricted_at > $1 END`, database.Micros(bannedSince)).Scan(&n)
	return n, a.db.WrapError(err)
}

// Entry returns one account, or false if it doesn't exist.
func (a *Accounts) Entry(ctx context.Context, c ownership.Cliente) (account.Record, bool, error) {
	all, err := a.queryEntries(ctx, accountsSQL, int64(c)-1, int64(c), 1)
	if err != nil || len(all) == 0 {
		return account.Record{}, false, err
	}
	return all[0], true, nil
}

func (a *Accounts) queryEntries(ctx context.Context, query string, args ...any) ([]account.Record, error) {
	rows, err := a.db.Query(ctx, query, args...)
	all, err := dbutil.ConvertRowFn[account.Record](func(row dbutil.Scannable) (e account.Record, err error) {
		var jid, snapshot string
		var since int64
		var plan settings.PlanRow
		fields := []any{&e.Cliente, &jid, &e.Restriction.Code, &e.Restriction.Reason, &since, &e.Desired, &e.Incarnation, &snapshot, &e.Label}
		if err := row.Scan(append(fields, plan.Fields()...)...); err != nil {
			return e, err
		}

		e.Plan = plan.Plan()
		e.Phone, e.Restriction.Since = contacts.PhoneOf(jid), database.FromMicros(since)
		return e, json.Unmarshal([]byte(snapshot), &e.Last)
	}).NewRowIter(rows, err).AsList()
	return all, a.db.WrapError(err)
}

// inFlightTimeout is how long an unacknowledged send may still be in progress. No caller waits longer.
const inFlightTimeout = 30 * time.Second

// Queues returns how many events, sends and dead letters of an account are waiting, each capped at webhooks.MaxCount,
// and how many webhooks are disabled.
func (a *Accounts) Queues(ctx context.Context, c ownership.Cliente) (q account.Queues, err error) {
	err = a.db.QueryRow(ctx, queuesSQL, int64(c), database.Micros(time.Now().Add(-inFlightTimeout)), webhooks.MaxCount).
		Scan(&q.Sends, &q.DeadLetters)
	if err != nil {
		return q, a.db.WrapError(err)
	}
	q.Events, q.DisabledWebhooks, err = a.webhooks.CountForAccount(ctx, c)
	return q, err
}

// HasBot reports whether one of the account's webhooks, or one for all accounts, obeys pauses of the bot.
func (a *Accounts) HasBot(ctx context.Context, c ownership.Cliente) (bool, error) {
	all, err := a.webhooks.Webhooks(ctx, []ownership.Cliente{0, c}, nil)
	return slices.ContainsFunc(all, func(w account.Webhook) bool { return w.UnlessBotPaused }), err
}

// StatusEvents returns the times and payloads of an account's latest session.status events, the latest first.
func (a *Accounts) StatusEvents(ctx context.Context, c ownership.Cliente, limit int) ([]account.Event, error) {
	scan := func(row dbutil.Scannable) (account.Event, error) {
		var at int64
		var payload []byte
		err := row.Scan(&at, &payload)
		return account.Event{At: database.FromMicros(at), Payload: payload}, err
	}

	rows, err := a.db.Query(ctx, `SELECT happened_at, payload FROM events
		WHERE cliente = $1 AND event = 'session.status' ORDER BY sequence DESC LIMIT $2`, int64(c), limit)
	all, err := dbutil.NewRowIterWithError(rows, scan, err).AsList()
	return all, a.db.WrapError(err)
}

// Paired reports whether the account has a device.
func (a *Accounts) Paired(ctx context.Context, c ownership.Cliente) (bool, error) {
	return a.db.Exists(ctx, "SELECT 1 FROM clientes WHERE cliente = $1 AND jid IS NOT NULL", c)
}

// Exists reports whether the account exists.
func (a *Accounts) Exists(ctx context.Context, c ownership.Cliente) (bool, error) {
	return a.db.Exists(ctx, "SELECT 1 FROM clientes WHERE cliente = $1 AND desired <> 'deleted'", c)
}
