package admin

import (
	"context"
	_ "embed"
	"encoding/json"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/webhooks"
)

var (
	//go:embed statements/accounts.sql
	accountsSQL string
	//go:embed statements/queues.sql
	queuesSQL string
	//go:embed statements/backlog.sql
	backlogSQL string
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
	return a.queryEntries(ctx, int64(after), 0, limit)
}

// Entry returns one account, or false if it doesn't exist.
func (a *Accounts) Entry(ctx context.Context, c ownership.Cliente) (account.Record, bool, error) {
	all, err := a.queryEntries(ctx, int64(c)-1, int64(c), 1)
	if err != nil || len(all) == 0 {
		return account.Record{}, false, err
	}
	return all[0], true, nil
}

func (a *Accounts) queryEntries(ctx context.Context, after, only int64, limit int) ([]account.Record, error) {
	rows, err := a.db.Query(ctx, accountsSQL, after, only, limit)
	all, err := dbutil.ConvertRowFn[account.Record](func(row dbutil.Scannable) (e account.Record, err error) {
		var jid, snapshot string
		var since int64
		err = row.Scan(&e.Cliente, &jid, &e.Restriction.Code, &e.Restriction.Reason, &since, &e.Desired, &e.Incarnation, &snapshot, &e.Label)
		if err != nil {
			return e, err
		}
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
		Scan(&q.Events, &q.Sends, &q.DeadLetters)
	if err != nil {
		return q, a.db.WrapError(err)
	}
	q.DisabledWebhooks, err = a.webhooks.CountDisabled(ctx, c)
	return q, err
}

const needsOwner = "(jid IS NOT NULL AND desired = 'running')"

// NeedingOwner returns the accounts that need an owner: those that are paired and neither stopped nor deleted. If only
// isn't empty, it considers just those accounts.
func (a *Accounts) NeedingOwner(ctx context.Context, only ...ownership.Cliente) ([]ownership.Cliente, error) {
	var rows dbutil.Rows
	var err error
	if len(only) == 0 {
		rows, err = a.db.Query(ctx, "SELECT cliente FROM clientes WHERE "+needsOwner)
	} else {
		list := make([]int64, len(only))
		for i, c := range only {
			list[i] = int64(c)
		}
		rows, err = a.db.Query(ctx, "SELECT cliente FROM clientes WHERE "+needsOwner+" AND cliente = ANY ($1::bigint[])", list)
	}
	scan := dbutil.ConvertRowFn[ownership.Cliente](dbutil.ScanSingleColumn[ownership.Cliente])
	all, err := scan.NewRowIter(rows, err).AsList()
	return all, a.db.WrapError(err)
}

// PendingDeletion returns the accounts that an operator has deleted and whose data hasn't been completely erased.
func (a *Accounts) PendingDeletion(ctx context.Context) ([]ownership.Cliente, error) {
	rows, err := a.db.Query(ctx, "SELECT cliente FROM clientes WHERE desired = 'deleted'")
	all, err := dbutil.ConvertRowFn[ownership.Cliente](dbutil.ScanSingleColumn[ownership.Cliente]).NewRowIter(rows, err).AsList()
	return all, a.db.WrapError(err)
}

// WithBacklog returns the accounts that are unpaired or stopped but have undelivered events for a webhook. They need an
// owner, too. If only isn't 0, it considers just that account.
func (a *Accounts) WithBacklog(ctx context.Context, only ownership.Cliente) ([]ownership.Cliente, error) {
	rows, err := a.db.Query(ctx, backlogSQL, int64(only))
	all, err := dbutil.ConvertRowFn[ownership.Cliente](dbutil.ScanSingleColumn[ownership.Cliente]).NewRowIter(rows, err).AsList()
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
