package purge

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/seal"
)

// The deletion of an account or a person ends with a row in the table erasures. The row tells every node to drop the account's cached
// files and a deleted account's usage, and lasts through a crash as a reminder of the work that Run does.

// finishInterval is how often a node looks for erasures that were interrupted.
const finishInterval = time.Minute

// erasure is a row of the table erasures.
type erasure struct {
	cliente ownership.Cliente
	at      int64
}

// recordErasure must run in the last transaction of a deletion.
func recordErasure(ctx context.Context, db *database.Client, c ownership.Cliente) error {
	_, err := db.Exec(ctx, `INSERT INTO erasures (cliente, erased_at, finished)
		VALUES ($1, (extract(epoch FROM clock_timestamp()) * 1000000)::bigint, false) ON CONFLICT (cliente) DO UPDATE SET finished = false,
		erased_at = CASE WHEN excluded.erased_at > erasures.erased_at THEN excluded.erased_at ELSE erasures.erased_at + 1 END`, int64(c))
	return err
}

// RecentlyErased returns the accounts that were deleted, or have deleted a person's data, less than age ago.
func (e *Eraser) RecentlyErased(ctx context.Context, age time.Duration) ([]ownership.Cliente, error) {
	return e.listSince(ctx, age, "SELECT cliente FROM erasures WHERE erased_at > $1")
}

// RecentlyDeleted is like RecentlyErased, but omits the accounts that have existed all that time, which have only deleted a person's data.
func (e *Eraser) RecentlyDeleted(ctx context.Context, age time.Duration) ([]ownership.Cliente, error) {
	return e.listSince(ctx, age, `SELECT cliente FROM erasures e WHERE erased_at > $1
		AND NOT EXISTS (SELECT 1 FROM clientes c WHERE c.cliente = e.cliente AND c.created_at <= $1)`)
}

// listSince runs a query for accounts, whose $1 is the database's time minus age.
func (e *Eraser) listSince(ctx context.Context, age time.Duration, query string) ([]ownership.Cliente, error) {
	now, err := e.db.Now(ctx)
	if err != nil {
		return nil, err
	}
	rows, err := e.db.Query(ctx, query, database.Micros(now.Add(-age)))
	all, err := dbutil.NewRowIterWithError(rows, dbutil.ScanSingleColumn[ownership.Cliente], err).AsList()
	return all, e.db.WrapError(err)
}

// pass is one attempt of Run to finish all deletions that precede it, so concurrent deletions share the work.
type pass struct {
	done chan struct{} // closed when the pass has ended
	err  error         // set before done is closed
}

func newPass() *pass { return &pass{done: make(chan struct{})} }

// Finish waits until Run has finished the latest deletion for account c, or until a pass fails. The work continues if ctx ends first.
func (e *Eraser) Finish(ctx context.Context, c ownership.Cliente) error {
	if err := e.awaitPlaintexts(ctx, c); err != nil {
		return e.db.WrapError(err)
	}

	for {
		p := e.pass.Load()
		if unfinished, err := e.isUnfinished(ctx, c); err != nil || !unfinished {
			return e.db.WrapError(err)
		}
		e.wake()
		select {
		case <-p.done: // it may have started before the deletion
			if p.err != nil {
				return p.err
			}
		case <-ctx.Done():
			return e.db.WrapError(ctx.Err())
		}
	}
}

func (e *Eraser) isUnfinished(ctx context.Context, c ownership.Cliente) (bool, error) {
	return e.db.Exists(ctx, "SELECT 1 FROM erasures WHERE cliente = $1 AND NOT finished", c)
}

// runPass deletes the rows of devices that are no longer used and wipes a SQLite file, if any deletion is unfinished.
func (e *Eraser) runPass(ctx context.Context) error {
	unfinished, err := e.awaitPass(ctx)
	if err != nil || len(unfinished) == 0 {
		return e.db.WrapError(err)
	}
	// A device that was logged out earlier no longer names its account, so all of them must go.
	for deleted := int64(database.DeleteBatchSize); deleted == database.DeleteBatchSize; {
		if deleted, err = e.PruneDevices(ctx, 0, database.DeleteBatchSize); err != nil {
			return err
		}
	}
	if err := e.db.Pool.Wipe(ctx); err != nil {
		return e.db.WrapError(err)
	}
	for _, u := range unfinished {
		_, err := e.db.Exec(ctx, "UPDATE erasures SET finished = true WHERE cliente = $1 AND erased_at = $2", int64(u.cliente), u.at)
		if err != nil {
			return e.db.WrapError(err)
		}
	}
	return nil
}

// awaitPass waits until the next pass may start, and returns the deletions that it will finish.
func (e *Eraser) awaitPass(ctx context.Context) ([]erasure, error) {
	for {
		rows, err := e.db.Query(ctx, "SELECT cliente, erased_at FROM erasures WHERE NOT finished")
		unfinished, err := dbutil.NewRowIterWithError(rows, func(row dbutil.Scannable) (u erasure, err error) {
			err = row.Scan(&u.cliente, &u.at)
			return u, err
		}, err).AsList()
		if err != nil || len(unfinished) == 0 {
			return nil, err
		}
		delay := e.db.Pool.WipeDelay()
		if delay == 0 {
			return unfinished, nil
		}
		if err := sleep(ctx, delay); err != nil { // the pass also serves the deletions that arrive meanwhile
			return nil, err
		}
	}
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Run finishes deletions until ctx ends. Requests only wait for it, because wiping a large file takes longer than they last.
func (e *Eraser) Run(ctx context.Context) {
	tick := time.NewTicker(finishInterval)
	defer tick.Stop()
	for {
		err := e.runPass(ctx)
		p := e.pass.Swap(newPass())
		p.err = err
		close(p.done)
		if err != nil && ctx.Err() == nil {
			e.db.Logger.Warn("removing deleted data failed; retrying", "err", err)
		}
		select {
		case <-tick.C:
		case <-e.erased:
		case <-ctx.Done():
			return
		}
	}
}

// wake makes Run look for unfinished deletions.
func (e *Eraser) wake() {
	select {
	case e.erased <- struct{}{}:
	default:
	}
}

// Resume continues to erase a deleted account that its owner has released, and returns nil when nothing of it is left. token is that
// owner's. If another node has acquired the account in order to erase the rest, Resume returns ownership.ErrFenced.
func (e *Eraser) Resume(ctx context.Context, c ownership.Cliente, token ownership.Token) error {
	err := fence.CheckNotDeleted(ctx, e.db, c)
	if errors.Is(err, account.ErrDeleted) {
		err = e.Erase(ctx, c, token)
	}
	if err != nil {
		return err
	}
	return e.Finish(ctx, c)
}

// errExists rolls back EraseRemains for an account that has just been created.
var errExists = errors.New("the account exists")

// EraseRemains deletes what is stored under the ID of an account that doesn't exist: the settings, webhooks and unfinished import of
// one that was never linked, or the rest of an unfinished deletion. found reports whether there was anything. If so, an error means that it
// isn't gone yet.
func (e *Eraser) EraseRemains(ctx context.Context, c ownership.Cliente) (found bool, err error) {
	err = e.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		// The key goes first. That waits for the transactions that use it, so the check sees an account that one of them has created.
		if err := seal.DeleteKey(ctx, e.db, c); err != nil {
			return err
		}
		var desired account.Desired
		switch err := e.db.QueryRow(ctx, "SELECT desired FROM clientes WHERE cliente = $1", int64(c)).Scan(&desired); {
		case desired == account.Deleted: // only an owner may erase it
			return account.ErrDeleted
		case err == nil:
			return errExists
		case !errors.Is(err, sql.ErrNoRows):
			return err
		}
		if err := markMovingDevicesDeleted(ctx, e.db, c); err != nil {
			return err
		}
		for _, table := range []string{"portings", "webhook_cursors", "webhooks", "settings"} {
			n, err := database.RowsAffected(e.db.Exec(ctx, "DELETE FROM "+table+" WHERE cliente = $1", int64(c)))
			if err != nil {
				return err
			}
			found = found || n > 0
		}
		if found {
			return recordErasure(ctx, e.db, c)
		}
		found, err = e.isUnfinished(ctx, c)
		return err
	})
	if errors.Is(err, errExists) {
		return false, nil
	}
	if err != nil || !found {
		return errors.Is(err, account.ErrDeleted), e.db.WrapError(err)
	}
	defer e.wake() // in case ctx ends first
	return true, e.Finish(ctx, c)
}
