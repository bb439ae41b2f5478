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
)

// An account that comes from another gateway, or goes to one, has a row in portings. Its rows in whatsmeow's tables belong to its JID, and
// clientes.jid is NULL until they are complete. So nothing can start the account in between, not even a node of the release before.

// transfer has the steps that imports and exports share.
type transfer struct{ db *database.Client }

// standing is what the store has of a cliente and of the account that is to be moved.
type standing struct {
	token    ownership.Token // of the cliente's fence
	node     string          // whose process raised it
	process  string
	device   string // of the cliente; "": none
	desired  account.Desired
	exists   bool             // the cliente had a row before
	session  account.Snapshot // what its last session reported
	reporter string           // the process of that session; "": none

	stage  importexport.Stage
	target ownership.Cliente // cliente of the account's row in portings
	place  string
	taken  ownership.Token   // generation and revision of that row
	other  ownership.Cliente // another cliente whose device it is; 0: none
}

// moving runs fn in a transaction that keeps the cliente from being taken: a raise of its fence waits for the lock. It repeats a
// transaction that lost a conflict.
func (t *transfer) moving(ctx context.Context, m importexport.Move, fn func(ctx context.Context, now standing) error) error {
	ctx, cancel := context.WithTimeout(ctx, movingTime)
	defer cancel()
	for n := 1; ; n++ {
		err := t.db.DoTxn(ctx, nil, func(ctx context.Context) error {
			now, err := t.standing(ctx, m)
			if err != nil {
				return err
			}
			return fn(ctx, now)
		})
		if _, refused := errors.AsType[*importexport.Refusal](err); refused {
			return err
		}
		if !database.LostRace(err) || !database.PauseBefore(ctx, n) {
			return t.db.WrapError(err)
		}
	}
}

// movingTime is the time limit of one transaction with its retries. A running node on SQLite may keep it waiting.
const movingTime = 30 * time.Second

// standing locks the cliente and reads what there is. It adds the rows that are missing, in the order in which a raise does. A fence with
// the lowest token stands for none.
func (t *transfer) standing(ctx context.Context, m importexport.Move) (now standing, err error) {
	c := int64(m.Cliente)
	added, err := database.RowsAffected(t.db.Exec(ctx, `INSERT INTO clientes (cliente, created_at, desired) VALUES ($1, $2, 'stopped')
		ON CONFLICT (cliente) DO NOTHING`, c, database.Micros(time.Now())))
	if err != nil {
		return now, err
	}
	now.exists = added == 0
	for _, lock := range []string{
		"INSERT INTO fences (cliente, generation, revision, node, incarnation) VALUES ($1, 0, 0, '', '') ON CONFLICT (cliente) DO NOTHING",
		"UPDATE fences SET settled = settled WHERE cliente = $1",
	} {
		if _, err := t.db.Exec(ctx, lock, c); err != nil {
			return now, err
		}
	}
	err = t.db.QueryRow(ctx, "SELECT generation, revision, node, incarnation FROM fences WHERE cliente = $1", c).
		Scan(&now.token.Generation, &now.token.Revision, &now.node, &now.process)
	if err != nil {
		return now, err
	}
	var snapshot string
	err = t.db.QueryRow(ctx, `SELECT COALESCE(c.jid, ''), c.desired, COALESCE(s.incarnation, ''), COALESCE(s.snapshot, '{}')
		FROM clientes c LEFT JOIN states s ON s.cliente = c.cliente WHERE c.cliente = $1`, c).
		Scan(&now.device, &now.desired, &now.reporter, &snapshot)
	if err == nil {
		err = json.Unmarshal([]byte(snapshot), &now.session)
	}
	if err != nil {
		return now, err
	}
	err = t.db.QueryRow(ctx, "SELECT cliente, stage, place, generation, revision FROM portings WHERE jid = $1", m.JID.String()).
		Scan(&now.target, &now.stage, &now.place, &now.taken.Generation, &now.taken.Revision)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return now, err
	}
	err = t.db.QueryRow(ctx, "SELECT cliente FROM clientes WHERE jid = $1 AND cliente <> $2", m.JID.String(), c).Scan(&now.other)
	if errors.Is(err, sql.ErrNoRows) {
		err = nil
	}
	return now, err
}

// fenceOff ends the cliente's present ownership: its next write finds another token. A session that is stopped has caches that no longer
// match the stored rows. The next owner's token is greater still, because the key of this one has to go first. fenceOff returns the new
// token.
func (t *transfer) fenceOff(ctx context.Context, c ownership.Cliente, now standing) (ownership.Token, error) {
	token := ownership.Token{Generation: now.token.Generation, Revision: now.token.Revision + 1}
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

func (t *transfer) findMove(ctx context.Context, which string, arg any) (m importexport.Move, stage importexport.Stage, err error) {
	err = t.db.QueryRow(ctx, "SELECT cliente, jid, stage, place FROM portings p WHERE "+which+` ORDER BY stage IN ('started', 'exported'),
		NOT EXISTS (SELECT 1 FROM clientes c WHERE c.jid = p.jid), jid LIMIT 1`, arg).
		Scan(&m.Cliente, &m.JID, &stage, &m.Place)
	if errors.Is(err, sql.ErrNoRows) {
		return importexport.Move{}, importexport.None, nil
	}
	return m, stage, t.db.WrapError(err)
}

// errLook rolls back a transaction that only looks.
var errLook = errors.New("nothing is to be changed")

// advance runs a statement that changes the row of a move if m.Run is still the command that carries it out.
func (t *transfer) advance(ctx context.Context, m importexport.Move, statement string) error {
	n, err := database.RowsAffected(t.db.Exec(ctx, statement, m.JID.String(), m.Run))
	if err == nil && n == 0 {
		err = anotherCommand(m)
	}
	return err
}

func anotherCommand(m importexport.Move) error {
	return importexport.Refuse("another command is moving %s: wait for it, and repeat this one", m.JID)
}
