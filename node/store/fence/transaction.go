package fence

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"

	"github.com/jackc/pgx/v5"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

var (
	//go:embed statements/hold_fence.sql
	holdFenceSQL string
	//go:embed statements/await_writes.sql
	awaitWritesSQL string
)

// RunInGroup runs fn in a transaction shared with other accounts (a group commit). It returns errors untranslated.
func (g *Guard) RunInGroup(ctx context.Context, fn func(ctx context.Context) error) error {
	return g.runJob(ctx, &database.Job{Run: fn})
}

// runJob runs a group commit job under this ownership.
func (g *Guard) runJob(ctx context.Context, j *database.Job) error {
	if err := g.Check(); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, g.DB.Timeout)
	defer cancel()
	g.BeginWrite()
	_, release := g.Hold.PinToken()

	var try attempt // the latest; the job runs again if another job rolls the transaction back
	run := j.Run
	j.Run = func(ctx context.Context) error {
		try = attempt{isJob: true}
		return run(context.WithValue(ctx, txnKey{g}, &try))
	}
	j.OnDone = func() {
		g.reportWrites(&try)
		release()
		g.EndWrite()
	}

	err := g.DB.RunJob(limited, j)
	g.countResult(ctx, err)
	return err
}

// Transact runs fn in a transaction that commits only if the fence holds our token. Inside another transaction of this
// ownership it just runs fn, because the outer one already holds the fence.
func (g *Guard) Transact(ctx context.Context, fn func(ctx context.Context) error) error {
	return g.Fail(ctx, g.TransactRaw(ctx, fn))
}

// TransactRaw is like Transact, but returns errors untranslated. It calls fn again if the transaction is aborted by a
// conflict.
func (g *Guard) TransactRaw(ctx context.Context, fn func(ctx context.Context) error) error {
	if err := g.Check(); err != nil {
		return err
	}
	if g.currentAttempt(ctx) != nil {
		return fn(ctx)
	}
	if err := g.checkCollector(ctx); err != nil {
		return err
	}
	g.BeginWrite()
	defer g.EndWrite()
	token, release := g.PinToken(ctx)
	defer release()
	limited, cancel := context.WithTimeout(ctx, g.DB.Timeout)
	defer cancel()
	for n := 1; ; n++ {
		try := new(attempt)
		err := g.runAttempt(limited, token, try, fn)
		g.reportWrites(try)
		if errors.Is(err, pgx.ErrTxCommitRollback) && try.firstErr != nil {
			err = try.firstErr // fn continued after this error, so the commit failed
		}
		if !try.conflict && !database.IsConflict(err) || !database.WaitBeforeRetry(limited, n) {
			g.countResult(ctx, err)
			return err
		}
	}
}

// TransactShared is like TransactRaw, for a few small statements. On SQLite they share a commit with other accounts' writes, so fn may
// run again, or after TransactShared has returned with an error, and its context has none of the caller's values.
func (g *Guard) TransactShared(ctx context.Context, fn func(ctx context.Context) error) error {
	if g.DB.HasWritableCTEs() || g.InTransaction(ctx) || g.Collector(ctx) != nil {
		return g.TransactRaw(ctx, fn)
	}

	return g.RunInGroup(ctx, func(ctx context.Context) error {
		if err := g.holdFence(ctx, g.Hold.Token()); err != nil {
			return err
		}
		return fn(ctx)
	})
}

// lockFence locks an account's fence until the transaction of ctx ends. It returns ownership.ErrFenced unless the fence holds token.
func lockFence(ctx context.Context, db *database.Client, c ownership.Cliente, token ownership.Token) error {
	var one int
	err := db.QueryRow(ctx, holdFenceSQL, int64(c), token.Generation, token.Revision).Scan(&one)
	if errors.Is(err, sql.ErrNoRows) {
		return ownership.ErrFenced
	}
	return err
}

// holdFence locks this ownership's fence, and ends the ownership if the fence no longer holds token.
func (g *Guard) holdFence(ctx context.Context, token ownership.Token) error {
	err := lockFence(ctx, g.DB, g.Hold.Cliente(), token)
	if errors.Is(err, ownership.ErrFenced) {
		return g.MarkFenced()
	}
	return err
}

// runAttempt runs fn once in a transaction.
func (g *Guard) runAttempt(ctx context.Context, token ownership.Token, try *attempt, fn func(ctx context.Context) error) error {
	return g.DB.DoTxn(ctx, nil, func(ctx context.Context) error {
		if err := g.holdFence(ctx, token); err != nil {
			return err
		}
		return fn(context.WithValue(ctx, txnKey{g}, try))
	})
}

// attempt records the errors and writes of one attempt at a transaction.
type attempt struct {
	firstErr error // first error of a statement; Postgres rejects all later statements
	conflict bool  // aborted by a conflict, and must be retried
	isJob    bool  // part of a group commit

	writes [][]any // arguments of the statements, for Guard.OnWrite
}

// record records an error of a statement and returns its root cause.
func (a *attempt) record(err error) error {
	if a.firstErr == nil {
		a.firstErr = err
	} else if database.IsCode(err, "25P02") { // in_failed_sql_transaction
		err = a.firstErr
	}
	a.conflict = a.conflict || database.IsConflict(err)
	return err
}

// AwaitWrites waits until no abandoned statement of this ownership is still running.
func (g *Guard) AwaitWrites(ctx context.Context) error {
	token, release := g.PinToken(ctx)
	defer release()
	ctx, cancel := context.WithTimeout(ctx, g.DB.Timeout)
	defer cancel()
	var one int
	err := g.DB.QueryRow(ctx, awaitWritesSQL, int64(g.Hold.Cliente()), token.Generation, token.Revision).Scan(&one)
	if errors.Is(err, sql.ErrNoRows) {
		return g.MarkFenced()
	}
	return g.Fail(ctx, err)
}

// RunUninterrupted runs fn with a context that has the values of ctx, but ends only with the ownership. Each statement
// still has the store's time limit. If ctx has already ended, fn doesn't run.
func (g *Guard) RunUninterrupted(ctx context.Context, fn func(ctx context.Context) error) error {
	if ctx.Err() != nil {
		return g.Fail(ctx, ctx.Err())
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(g.Hold.Context(), cancel)()
	return fn(ctx)
}

// Transact runs fn in a transaction if the account's fence holds token. Otherwise it returns ownership.ErrFenced.
func Transact(
	ctx context.Context, db *database.Client, c ownership.Cliente, token ownership.Token, fn func(ctx context.Context) error,
) error {
	ctx, cancel := context.WithTimeout(ctx, db.Timeout) // the limit of all account transactions
	defer cancel()
	return db.WrapError(db.DoTxn(ctx, nil, func(ctx context.Context) error {
		if err := lockFence(ctx, db, c, token); err != nil {
			return err
		}
		return fn(ctx)
	}))
}
