package dump

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"time"

	"session-manager/node/account"
	"session-manager/node/importexport"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/seal"
)

// A device that is imported from another gateway, or exported to one, has a row in portings. Its rows in whatsmeow's
// tables belong to its JID, and clientes.jid is NULL until they are complete. So nothing can start the account in
// between.

// transfer has the steps that imports and exports share.
type transfer struct {
	db      *database.Client
	keyring *seal.Keyring
}

// moveState is the stored state of an account and of the device that is being moved.
type moveState struct {
	token       ownership.Token // the token in the account's fence
	node        string          // the node that raised the fence
	incarnation string
	device      string // JID of the account's current device, or ""
	desired     account.Desired
	exists      bool             // the account had a row before
	session     account.Snapshot // the state that its last session reported
	reporter    string           // incarnation of that session's process, or ""

	stage      importexport.Stage
	target     ownership.Cliente // the account in the device's row in portings
	place      string
	startToken ownership.Token   // generation and revision of that row
	other      ownership.Cliente // another account that has the device, or 0
}

// transact runs fn in a transaction that locks the account's fence, so that no node can take the account over. It
// retries after a conflict.
func (t *transfer) transact(ctx context.Context, m importexport.Move, fn func(ctx context.Context, state moveState) error) error {
	ctx, cancel := context.WithTimeout(ctx, transactTimeout)
	defer cancel()
	for n := 1; ; n++ {
		err := t.db.DoTxn(ctx, nil, func(ctx context.Context) error {
			state, err := t.lockState(ctx, m)
			if err != nil {
				return err
			}
			return fn(ctx, state)
		})
		if _, rejected := errors.AsType[*importexport.RejectedError](err); rejected {
			return err
		}
		if !database.IsConflict(err) || !database.WaitBeforeRetry(ctx, n) {
			return t.db.WrapError(err)
		}
	}
}

// transactTimeout is the time limit of one transaction with its retries. A running node on SQLite may keep it waiting.
const transactTimeout = 30 * time.Second

// lockState locks the account and reads its state. It adds missing rows in the same order as a raise does. A fence with
// the lowest token is equivalent to no fence.
func (t *transfer) lockState(ctx context.Context, m importexport.Move) (state moveState, err error) {
	c := int64(m.Cliente)
	added, err := database.RowsAffected(t.db.Exec(ctx, `INSERT INTO clientes (cliente, created_at, desired) VALUES ($1, $2, 'stopped')
		ON CONFLICT (cliente) DO NOTHING`, c, database.Micros(time.Now())))
	if err != nil {
		return state, err
	}
	state.exists = added == 0
	for _, lock := range []string{
		"INSERT INTO fences (cliente, generation, revision, node, incarnation) VALUES ($1, 0, 0, '', '') ON CONFLICT (cliente) DO NOTHING",
		"UPDATE fences SET settled = settled WHERE cliente = $1",
	} {
		if _, err := t.db.Exec(ctx, lock, c); err != nil {
			return state, err
		}
	}
	err = t.db.QueryRow(ctx, "SELECT generation, revision, node, incarnation FROM fences WHERE cliente = $1", c).
		Scan(&state.token.Generation, &state.token.Revision, &state.node, &state.incarnation)
	if err != nil {
		return state, err
	}
	var snapshot string
	err = t.db.QueryRow(ctx, `SELECT COALESCE(c.jid, ''), c.desired, COALESCE(s.incarnation, ''), COALESCE(s.snapshot, '{}')
		FROM clientes c LEFT JOIN states s ON s.cliente = c.cliente WHERE c.cliente = $1`, c).
		Scan(&state.device, &state.desired, &state.reporter, &snapshot)
	if err == nil {
		err = json.Unmarshal([]byte(snapshot), &state.session)
	}
	if err != nil {
		return state, err
	}
	err = t.db.QueryRow(ctx, "SELECT cliente, stage, place, generation, revision FROM portings WHERE jid = $1", m.JID.String()).
		Scan(&state.target, &state.stage, &state.place, &state.startToken.Generation, &state.startToken.Revision)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return state, err
	}
	err = t.db.QueryRow(ctx, "SELECT cliente FROM clientes WHERE jid = $1 AND cliente <> $2", m.JID.String(), c).Scan(&state.other)
	if errors.Is(err, sql.ErrNoRows) {
		err = nil
	}
	return state, err
}

// bumpFence ends the account's current ownership, whose next write will find another token. That is needed because even
// a stopped session has caches, which no longer match the stored rows. The next owner's token is greater still, because
// the current owner's etcd key must be deleted first. bumpFence returns the new token.
func (t *transfer) bumpFence(ctx context.Context, c ownership.Cliente, state moveState) (ownership.Token, error) {
	token := ownership.Token{Generation: state.token.Generation, Revision: state.token.Revision + 1}
	_, err := t.db.Exec(ctx, "UPDATE fences SET revision = $2 WHERE cliente = $1", int64(c), token.Revision)
	return token, err
}

// putMove records that a command begins to move an account, or takes over from an earlier one.
func (t *transfer) putMove(ctx context.Context, m importexport.Move, stage importexport.Stage) error {
	_, err := t.db.Exec(ctx, `INSERT INTO portings (jid, cliente, stage, place, run, generation, revision, shared_until)
		VALUES ($1, $2, $3, $4, $5, 0, 0, 0) ON CONFLICT (jid) DO UPDATE SET cliente = excluded.cliente, stage = excluded.stage,
			place = excluded.place, run = excluded.run, shared_until = 0`, m.JID.String(), int64(m.Cliente), string(stage), m.Place, m.Run)
	return err
}

func (t *transfer) findMove(ctx context.Context, where string, arg any) (m importexport.Move, stage importexport.Stage, err error) {
	err = t.db.QueryRow(ctx, "SELECT cliente, jid, stage, place FROM portings p WHERE "+where+` ORDER BY stage IN ('started', 'exported'),
		NOT EXISTS (SELECT 1 FROM clientes c WHERE c.jid = p.jid), jid LIMIT 1`, arg).
		Scan(&m.Cliente, &m.JID, &stage, &m.Place)
	if errors.Is(err, sql.ErrNoRows) {
		return importexport.Move{}, importexport.None, nil
	}
	return m, stage, t.db.WrapError(err)
}

// errDryRun rolls back a transaction that only checks the state.
var errDryRun = errors.New("dry run")

// advance runs a statement that changes the row of a move, and fails if a command other than m.Run has taken over the
// move.
func (t *transfer) advance(ctx context.Context, m importexport.Move, statement string) error {
	n, err := database.RowsAffected(t.db.Exec(ctx, statement, m.JID.String(), m.Run))
	if err == nil && n == 0 {
		err = errTakenOver(m)
	}
	return err
}

func errTakenOver(m importexport.Move) error {
	return importexport.Rejectf("another command is moving %s; wait for it to finish, then try again", m.JID)
}
