package fence

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"fmt"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

var (
	//go:embed statements/raise.sql
	raiseSQL string
	//go:embed statements/settle.sql
	settleSQL string
	//go:embed statements/has_stopped.sql
	hasStoppedSQL string
)

// Fences raises the fences of accounts for this process, and records when their former owners have stopped.
type Fences struct {
	db      *database.Client
	dialect dialect
}

// NewFences returns the fences in db.
func NewFences(db *database.Client) *Fences { return &Fences{db: db, dialect: dialectOf(db)} }

// Fence is an account's row in the table fences.
type Fence struct {
	Token   ownership.Token
	Process ownership.Process // the process that raised it
}

// Current reads the fence of an account. It returns false if there is none.
func Current(ctx context.Context, db *database.Client, c ownership.Cliente) (Fence, bool, error) {
	var f Fence
	err := db.QueryRow(ctx, "SELECT generation, revision, node, incarnation FROM fences WHERE cliente = $1", int64(c)).
		Scan(&f.Token.Generation, &f.Token.Revision, &f.Process.Node, &f.Process.Incarnation)
	if errors.Is(err, sql.ErrNoRows) {
		return Fence{}, false, nil
	}
	return f, err == nil, db.WrapError(err)
}

// Raise raises the account's fence to token and returns the fence of the last owner that may have run (protocol rule
// 3b). Once Raise has returned, no write under a smaller token commits.
//
// settled reports that the former owner has certainly stopped: its incarnation is in ended, the processes known to have
// ended. Include "" in ended to accept that there was no former owner. If settled is false, Settle decides.
//
// Raise retries until ctx ends if the fence is locked or the database is slow. The same process may repeat it with the
// same token. Any other token that isn't greater than the fence's is stale, and the error is ownership.ErrFenced.
func (fs *Fences) Raise(
	ctx context.Context, c ownership.Cliente, token ownership.Token, ended []string,
) (former Fence, settled bool, err error) {
	var r *raiseResult
	err = fs.dialect.raise(ctx, fs.db, c, func(ctx context.Context, q querier) (err error) {
		r, err = fs.raise(ctx, q, c, token, ended)
		return err
	})
	if err != nil {
		return Fence{}, false, fs.db.WrapError(err)
	}
	return r.former, r.settled, nil
}

// raiseResult is the outcome of a successful raise.
type raiseResult struct {
	former  Fence
	settled bool
}

// querier is a connection to the database, or a transaction.
type querier interface {
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// raise tries once to raise the fence.
func (fs *Fences) raise(ctx context.Context, q querier, c ownership.Cliente, token ownership.Token, ended []string) (*raiseResult, error) {
	var r raiseResult
	err := q.QueryRowContext(ctx, raiseSQL, int64(c), token.Generation, token.Revision, fs.db.Process.Node, fs.db.Process.Incarnation,
		append([]string{}, ended...), database.Micros(time.Now())). // a nil list would be NULL
		Scan(&r.former.Token.Generation, &r.former.Token.Revision, &r.former.Process.Node, &r.former.Process.Incarnation, &r.settled)
	if errors.Is(err, sql.ErrNoRows) {
		return fs.previousRaise(ctx, q, c, token)
	}
	return &r, err
}

// previousRaise returns the result of an earlier raise by this process to the same token.
func (fs *Fences) previousRaise(ctx context.Context, q querier, c ownership.Cliente, token ownership.Token) (*raiseResult, error) {
	var current Fence
	var r raiseResult
	err := q.QueryRowContext(ctx, `SELECT generation, revision, node, incarnation, settled,
			former_generation, former_revision, former_node, former_incarnation
		FROM fences WHERE cliente = $1`, int64(c)).
		Scan(&current.Token.Generation, &current.Token.Revision, &current.Process.Node, &current.Process.Incarnation, &r.settled,
			&r.former.Token.Generation, &r.former.Token.Revision, &r.former.Process.Node, &r.former.Process.Incarnation)
	if err != nil {
		return nil, err
	}
	if current != (Fence{token, fs.db.Process}) {
		return nil, fmt.Errorf("account %s: token %s against %s: %w", c, token, current.Token, ownership.ErrFenced)
	}
	return &r, nil
}

// MarkStopped records that this process's session of the account under token has completely ended, so its successor can
// skip the takeover delay.
func (fs *Fences) MarkStopped(ctx context.Context, c ownership.Cliente, token ownership.Token) error {
	_, err := fs.db.HeartbeatWriter().ExecContext(ctx, `UPDATE fences SET stopped_generation = $2, stopped_revision = $3
		WHERE cliente = $1 AND (stopped_generation < $2 OR stopped_generation = $2 AND stopped_revision < $3)`,
		int64(c), token.Generation, token.Revision)
	return fs.db.WrapError(err)
}

// Settle records that the former owner of the account can no longer run, so that the owner with token may start. If
// certain is true, the caller vouches for that. Otherwise the database must confirm it: either the former owner's
// session is recorded as stopped, or its last heartbeat is older than maxAge.
//
// Settle returns false if the caller must wait out the takeover delay. It returns ownership.ErrFenced if the fence
// doesn't hold token.
func (fs *Fences) Settle(
	ctx context.Context, c ownership.Cliente, token ownership.Token, certain bool, maxAge time.Duration,
) (bool, error) {
	result, err := fs.db.Exec(ctx, settleSQL, int64(c), token.Generation, token.Revision, certain, maxAge.Microseconds())
	if err != nil {
		return false, fs.db.WrapError(err)
	}
	n, err := result.RowsAffected()
	if err != nil || n == 1 {
		return err == nil, fs.db.WrapError(err)
	}
	f, _, err := Current(ctx, fs.db, c)
	if err == nil && f.Token != token {
		err = fmt.Errorf("account %s: token %s against %s: %w", c, token, f.Token, ownership.ErrFenced)
	}
	return false, err
}

// HasStopped reports whether the former owner of the account is known to have stopped.
func (fs *Fences) HasStopped(ctx context.Context, c ownership.Cliente) (bool, error) {
	var stopped bool
	err := fs.db.QueryRow(ctx, hasStoppedSQL, int64(c)).Scan(&stopped)
	return stopped, fs.db.WrapError(err)
}

// Swap changes the fence of a running session from this process's old token to token, which is greater. Repeating a
// successful swap is no error. If the fence holds neither token, the error is ownership.ErrFenced. After any other
// error the outcome is unknown, and the caller may try again.
func (fs *Fences) Swap(ctx context.Context, c ownership.Cliente, old, token ownership.Token) error {
	ctx = database.Urgent(ctx)
	result, err := fs.db.Exec(ctx, `UPDATE fences SET generation = $2, revision = $3
		WHERE cliente = $1 AND generation = $4 AND revision = $5 AND incarnation = $6`,
		int64(c), token.Generation, token.Revision, old.Generation, old.Revision, fs.db.Process.Incarnation)
	if err != nil {
		return fs.db.WrapError(err)
	}
	n, err := result.RowsAffected()
	if err != nil || n == 1 {
		return fs.db.WrapError(err)
	}
	f, _, err := Current(ctx, fs.db, c)
	if err == nil && (f.Token != token || f.Process != fs.db.Process) {
		err = fmt.Errorf("account %s: token %s against %s: %w", c, old, f.Token, ownership.ErrFenced)
	}
	return err
}

// CheckNotDeleted returns account.ErrDeleted while an account's data is being deleted, because anything stored now would be
// deleted too. It is for transactions of callers that don't own the account.
func CheckNotDeleted(ctx context.Context, db *database.Client, c ownership.Cliente) error {
	deleting, err := db.Exists(ctx, "SELECT 1 FROM clientes WHERE cliente = $1 AND desired = 'deleted'", c)
	if err == nil && deleting {
		err = account.ErrDeleted
	}
	return err
}
