package admin

import (
	"context"
	_ "embed"
	"maps"
	"slices"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

//go:embed statements/invited.sql
var invitedSQL string

// Invited is like Accounts, but returns the IDs that are set up and were never linked, with their Setup. keyed has the IDs that API keys
// list, because some keys are in files.
func (a *Accounts) Invited(ctx context.Context, keyed []ownership.Cliente, after ownership.Cliente, limit int) ([]account.Record, error) {
	invited, err := a.storedInvitations(ctx, after, limit)
	if err != nil {
		return nil, err
	}

	linked, err := a.everLinked(ctx, keyed)
	if err != nil {
		return nil, err
	}
	for _, c := range keyed {
		if c <= after || linked[c] {
			continue
		}
		if _, ok := invited[c]; !ok {
			invited[c] = account.Record{Cliente: int64(c), Setup: new(account.Setup)}
		}
		invited[c].Setup.APIKey = true
	}

	// An ID has an account, and so a state, while someone is trying to link it.
	ids := slices.Sorted(maps.Keys(invited))[:min(limit, len(invited))]
	existing, err := a.Among(ctx, ids)
	if err != nil {
		return nil, err
	}
	for _, e := range existing {
		c := ownership.Cliente(e.Cliente)
		e.Setup = invited[c].Setup
		invited[c] = e
	}

	page := make([]account.Record, len(ids))
	for i, c := range ids {
		page[i] = invited[c]
	}
	return page, nil
}

func (a *Accounts) storedInvitations(
	ctx context.Context, after ownership.Cliente, limit int,
) (map[ownership.Cliente]account.Record, error) {
	scan := func(row dbutil.Scannable) (e account.Record, err error) {
		e.Setup = new(account.Setup)
		err = row.Scan(&e.Cliente, &e.Label, &e.Setup.Settings, &e.Setup.Webhook, &e.Setup.LinkingURL, &e.Setup.Plan, &e.Plan.Suspended)
		return e, err
	}

	rows, err := a.db.Query(ctx, invitedSQL, int64(after), database.Micros(time.Now()), limit)
	found, err := dbutil.RowIterAsMap(dbutil.NewRowIterWithError(rows, scan, err),
		func(e account.Record) (ownership.Cliente, account.Record) { return ownership.Cliente(e.Cliente), e })
	return found, a.db.WrapError(err)
}

// everLinked returns those of the given accounts that are linked, or once were.
func (a *Accounts) everLinked(ctx context.Context, clientes []ownership.Cliente) (map[ownership.Cliente]bool, error) {
	rows, err := a.db.Query(ctx, "SELECT cliente FROM clientes WHERE cliente = ANY ($1::bigint[]) AND paired AND desired <> 'deleted'",
		database.ClienteList(clientes))
	linked, err := dbutil.RowIterAsMap(dbutil.NewRowIterWithError(rows, dbutil.ScanSingleColumn[ownership.Cliente], err),
		func(c ownership.Cliente) (ownership.Cliente, bool) { return c, true })
	return linked, a.db.WrapError(err)
}
