package overview

import (
	"context"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/store/database"
)

// nowSQL is the database's clock in microseconds.
const nowSQL = "(extract(epoch FROM clock_timestamp()) * 1000000)::bigint"

// nodeLifetime is how long a dead node is remembered. Its replacement may have another name, so it may never return.
const nodeLifetime = 24 * time.Hour

// Nodes records the nodes that have joined the cluster and haven't shut down cleanly.
type Nodes struct{ db *database.Client }

// NewNodes returns the nodes in db.
func NewNodes(db *database.Client) *Nodes { return &Nodes{db: db} }

// Renew records that this node is running, and deletes the records that have expired.
func (n *Nodes) Renew(ctx context.Context) error {
	_, err := n.db.Exec(ctx, `INSERT INTO nodes (name, incarnation, seen_at) VALUES ($1, $2, `+nowSQL+`)
		ON CONFLICT (name) DO UPDATE SET incarnation = excluded.incarnation, seen_at = excluded.seen_at`,
		n.db.Process.Node, n.db.Process.Incarnation)
	if err == nil {
		_, err = n.db.Exec(ctx, "DELETE FROM nodes WHERE seen_at < "+nowSQL+" - $1::bigint", nodeLifetime.Microseconds())
	}
	return n.db.WrapError(err)
}

// Leave deletes this node's record, unless another process has taken over its name.
func (n *Nodes) Leave(ctx context.Context) error {
	_, err := n.db.Exec(ctx, "DELETE FROM nodes WHERE name = $1 AND incarnation = $2", n.db.Process.Node, n.db.Process.Incarnation)
	return n.db.WrapError(err)
}

// Delete deletes the record of any node. A node that is still running writes it again.
func (n *Nodes) Delete(ctx context.Context, name string) error {
	_, err := n.db.Exec(ctx, "DELETE FROM nodes WHERE name = $1", name)
	return n.db.WrapError(err)
}

// List returns the records that haven't expired, by name.
func (n *Nodes) List(ctx context.Context) ([]account.NodeRecord, error) {
	rows, err := n.db.Query(ctx, "SELECT name, seen_at FROM nodes WHERE seen_at >= "+nowSQL+" - $1::bigint ORDER BY name",
		nodeLifetime.Microseconds())
	all, err := dbutil.ConvertRowFn[account.NodeRecord](func(row dbutil.Scannable) (r account.NodeRecord, err error) {
		var seen int64
		err = row.Scan(&r.Name, &seen)
		r.LastSeen = database.FromMicros(seen)
		return r, err
	}).NewRowIter(rows, err).AsList()
	return all, n.db.WrapError(err)
}
