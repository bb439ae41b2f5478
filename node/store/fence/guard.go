package fence

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"go.mau.fi/whatsmeow/store/sqlstore"

	"session-manager/node/account"
	"session-manager/node/lib/tally"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/seal"
)

// Guard runs the statements of one ownership. A write through it commits only if the account's fence holds the token of
// Hold.
type Guard struct {
	// DB is for reads, and for the statements within Transact. Any other write on it bypasses the fence.
	DB     *database.Client
	Hold   *ownership.Hold
	Sealer *seal.Sealer // seals and opens the account's secrets
	probe  *Probe

	// OnWrite, if set, receives the arguments of each statement that Exec and its variants have run. For a statement in a transaction,
	// it is called once the transaction has ended, so that a read that it triggers sees the rows. It must not block.
	OnWrite func(args []any)

	mu         sync.Mutex    // guards the fields below
	inProgress int           // number of writes in progress
	idle       chan struct{} // closed when inProgress drops to 0; nil if nobody waits
}

// NewGuard returns the guard for an ownership whose fence has been raised.
func NewGuard(db *database.Client, probe *Probe, keyring *seal.Keyring, hold *ownership.Hold) *Guard {
	return &Guard{DB: db, Hold: hold, Sealer: keyring.Sealer(hold.Cliente()), probe: probe}
}

// BeginWrite counts a write as in progress, so that Quiesce waits for it. The caller must call EndWrite.
func (g *Guard) BeginWrite() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.inProgress++
}

// EndWrite ends a write that BeginWrite has counted.
func (g *Guard) EndWrite() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.inProgress--; g.inProgress == 0 && g.idle != nil {
		close(g.idle)
		g.idle = nil
	}
}

// Quiesce waits until no write of this ownership is in progress (protocol rule 6). Call it after the ownership has
// ended, so that no new write starts.
func (g *Guard) Quiesce() {
	g.mu.Lock()
	if g.inProgress == 0 {
		g.mu.Unlock()
		return
	}
	if g.idle == nil {
		g.idle = make(chan struct{})
	}
	idle := g.idle
	g.mu.Unlock()
	<-idle
}

// MarkFenced ends the ownership and returns ErrFenced. The order matters: whatsmeow continues after a store error
// unless its context has already ended (protocol rule 12).
func (g *Guard) MarkFenced() error {
	g.Hold.End(ownership.ErrFenced)
	return fmt.Errorf("account %s: %w", g.Hold.Cliente(), ownership.ErrFenced)
}

// Check returns an error if the ownership has ended, or its deadline has passed. Every write calls it first.
func (g *Guard) Check() error {
	if err := g.Hold.Check(time.Now()); err != nil {
		return fmt.Errorf("account %s: %w", g.Hold.Cliente(), err)
	}
	return nil
}

// Fail translates a database error for the caller. If the ownership has ended, the result wraps the cause. If the
// database is unavailable, Fail first calls the function given to OnFailure.
func (g *Guard) Fail(ctx context.Context, err error) error {
	switch {
	case err == nil || errors.Is(err, errOverflow):
		return err
	case g.Hold.Context().Err() != nil && !errors.Is(err, ownership.ErrFenced):
		return fmt.Errorf("%w: %w", context.Cause(g.Hold.Context()), err)
	case isCorrupt(err):
		return fmt.Errorf("account %s: %w: %w", g.Hold.Cliente(), account.ErrCorrupt, err)
	}
	if try := g.currentAttempt(ctx); try != nil {
		if err = try.record(err); try.conflict {
			return err // the transaction will be retried
		}
	}
	if errors.Is(err, account.ErrValueRejected) {
		return err // already logged
	}
	err = g.DB.WrapError(err)
	switch {
	case errors.Is(err, account.ErrValueRejected):
		g.DB.LogRejected(g.Hold.Cliente(), err)
	case errors.Is(err, account.ErrStoreUnavailable):
		g.DB.LogFailure(g.Hold.Cliente(), err)
		ReportFailure(ctx, err)
	}
	return err
}

// txnKey is the context key that marks a transaction holding this guard's fence. The value is an *attempt.
type txnKey struct{ guard *Guard }

// currentAttempt returns the transaction attempt that ctx belongs to, or nil if it is in no transaction of this guard.
func (g *Guard) currentAttempt(ctx context.Context) *attempt {
	try, _ := ctx.Value(txnKey{g}).(*attempt)
	return try
}

// InTransaction reports whether ctx belongs to a transaction of this guard.
func (g *Guard) InTransaction(ctx context.Context) bool { return g.currentAttempt(ctx) != nil }

// PinToken returns the token for a write, and keeps it from changing until release is called: a running session may move
// to a new lease. Within a transaction the token is already held.
func (g *Guard) PinToken(ctx context.Context) (t ownership.Token, release func()) {
	if g.currentAttempt(ctx) != nil {
		return g.Hold.Token(), func() {}
	}
	return g.Hold.PinToken()
}

// Read runs a read with the store's time limit and translates its error.
func Read[T any](ctx context.Context, g *Guard, read func(ctx context.Context) (T, error)) (T, error) {
	ctx, cancel := context.WithTimeout(ctx, g.DB.Timeout)
	defer cancel()
	v, err := read(ctx)
	return v, g.Fail(ctx, err)
}

// CheckFence returns nil if the fence holds our token. Tokens only grow, so the fence held it before, too.
func (g *Guard) CheckFence(ctx context.Context) error {
	token, release := g.PinToken(ctx)
	defer release()
	f, _, err := Current(ctx, g.DB, g.Hold.Cliente())
	if err != nil {
		return g.Fail(ctx, err)
	}
	if f.Token != token {
		return g.MarkFenced()
	}
	return nil
}

// Exec runs one of the statements in statements/fenced, which write nothing unless the fence holds our token. args
// start at $4. It returns the number of rows written. Whether 0 means that we are fenced depends on the statement.
func (g *Guard) Exec(ctx context.Context, statement string, args ...any) (int64, error) {
	n, err := g.ExecRaw(ctx, statement, args...)
	return n, g.Fail(ctx, err)
}

// ExecRaw is like Exec, but returns errors untranslated.
func (g *Guard) ExecRaw(ctx context.Context, statement string, args ...any) (int64, error) {
	if err := cmp.Or(g.Check(), g.checkCollector(ctx)); err != nil {
		return 0, err
	}
	g.BeginWrite()
	defer g.EndWrite()
	token, release := g.PinToken(ctx)
	defer release()

	caller := ctx
	limit, trial := g.DB.Breaker.Begin(g.DB.Timeout)
	if try := g.currentAttempt(ctx); try != nil && try.isJob {
		// The job holds SQLite's write lock, so its small statements wait for nothing. A cancelable context costs each a goroutine.
		ctx = context.WithoutCancel(ctx)
	} else {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, limit)
		defer cancel()
	}
	result, err := g.DB.Exec(database.Typed(ctx), statement,
		append([]any{int64(g.Hold.Cliente()), token.Generation, token.Revision}, args...)...)
	g.DB.Breaker.End(err, trial)
	g.countResult(caller, err)
	if err != nil {
		return 0, err
	}
	g.recordWrite(ctx, args)
	return result.RowsAffected()
}

// countResult counts a write, unless it is part of a transaction or its caller has given up.
func (g *Guard) countResult(caller context.Context, err error) {
	if !g.InTransaction(caller) && (err == nil || caller.Err() == nil && database.IsOwnFault(err)) {
		g.DB.Results.Record(tally.Writes, int64(g.Hold.Cliente()), err)
	}
}

// recordWrite passes the arguments of a statement to OnWrite, or keeps them for reportWrites if ctx belongs to a transaction.
func (g *Guard) recordWrite(ctx context.Context, args []any) {
	if g.OnWrite == nil {
		return
	}

	if try := g.currentAttempt(ctx); try != nil {
		try.writes = append(try.writes, args)
		return
	}
	g.OnWrite(args)
}

// reportWrites passes the statements of an ended transaction to OnWrite. Call it even after an error, because a commit that has timed
// out may have taken effect.
func (g *Guard) reportWrites(try *attempt) {
	for _, args := range try.writes {
		g.OnWrite(args)
	}
}

// ExecChecked is like Exec, for statements that may have nothing to write: if no row was written, it checks the fence.
func (g *Guard) ExecChecked(ctx context.Context, statement string, args ...any) (int64, error) {
	n, err := g.Exec(ctx, statement, args...)
	if err == nil && n == 0 {
		err = g.CheckFence(ctx)
	}
	return n, err
}

// failureHandlerKey is the context key of the function given to OnFailure.
//
// whatsmeow continues after a store error. If the database is down, it requests an undecrypted message again but still
// acknowledges it, so the message is lost. It also skips devices that it couldn't encrypt for. Only canceling its
// context stops it, so the store must have that context canceled before it returns the error.

type failureHandlerKey struct{}

// OnFailure returns a context that reports database failures. If a call made with that context fails with
// account.ErrStoreUnavailable, failed runs before the call returns.
func (*Guard) OnFailure(ctx context.Context, failed func(error)) context.Context {
	return context.WithValue(ctx, failureHandlerKey{}, failed)
}

// HasFailureHandler reports whether ctx comes from OnFailure.
func HasFailureHandler(ctx context.Context) bool { return ctx.Value(failureHandlerKey{}) != nil }

// ReportFailure calls the function that OnFailure has put into ctx, if there is one.
func ReportFailure(ctx context.Context, err error) {
	if failed, ok := ctx.Value(failureHandlerKey{}).(func(error)); ok {
		failed(err)
	}
}

// isCorrupt reports whether an error is due to the content of a row, not to the query.
func isCorrupt(err error) bool {
	return errors.Is(err, sqlstore.ErrInvalidLength) || strings.Contains(err.Error(), "sql: Scan error") // database/sql has no sentinel
}
