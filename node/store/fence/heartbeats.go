package fence

import (
	"context"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// A process that cannot reach etcd may keep its accounts by running on heartbeats (protocol rule 5). Each poll renews
// its heartbeat and then reads the fences. A successor first raises the fence and then looks for the heartbeat.
// Whichever comes first, one of them notices: either the successor finds a fresh heartbeat and delays the takeover, or
// the poll finds the fence raised and the session ends. For that, the heartbeat must be committed before the poll reads
// the fences, and the raise before the successor reads the heartbeat.
//
// Only the database's clock decides whether a heartbeat is fresh. A stale one counts as none, so no process has to
// delete another's.

// Heartbeats writes this process's heartbeat, a row in the table notes, and reads those of other processes.
type Heartbeats struct {
	db       *database.Client
	identity *IdentityStore
}

// NewHeartbeats returns the heartbeats in db.
func NewHeartbeats(db *database.Client, identity *IdentityStore) *Heartbeats {
	return &Heartbeats{db: db, identity: identity}
}

// PollResult is the result of a poll.
type PollResult struct {
	Generation int64                      // the cluster's generation, from the identity row
	Clientes   map[ownership.Cliente]bool // accounts whose fence still belongs to this process
	Moved      bool                       // the database isn't the one in the identity row (rule 13)
}

// Poll renews this process's heartbeat and then reads which fences the process still holds. It doesn't queue
// behind other writers. Calls may overlap.
func (h *Heartbeats) Poll(ctx context.Context) (PollResult, error) {
	_, err := h.db.HeartbeatWriter().ExecContext(ctx,
		`INSERT INTO notes (incarnation, node, noted_at, touched_at, stopped_generation, stopped_revision)
		SELECT $1, $2, now, now, 0, 0 FROM (SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::bigint AS now) AS clock WHERE true
		ON CONFLICT (incarnation) DO UPDATE SET noted_at = excluded.noted_at, touched_at = excluded.touched_at`,
		h.db.Process.Incarnation, h.db.Process.Node)
	if err != nil {
		return PollResult{}, h.db.WrapError(err)
	}
	rows, err := h.db.Polls.QueryContext(ctx, h.identity.lineage.poll, h.db.Process.Incarnation)
	if err != nil {
		return PollResult{}, h.db.WrapError(err)
	}
	defer rows.Close()
	result := PollResult{Clientes: make(map[ownership.Cliente]bool)}
	for rows.Next() {
		var c ownership.Cliente
		var generation int64
		var same bool
		if err := rows.Scan(&c, &generation, &same); err != nil {
			return PollResult{}, h.db.WrapError(err)
		}
		if c == 0 {
			result.Generation, result.Moved = generation, !same
		} else {
			result.Clientes[c] = true
		}
	}
	return result, h.db.WrapError(rows.Err())
}

// EndHeartbeat records that this process no longer runs on heartbeats.
func (h *Heartbeats) EndHeartbeat(ctx context.Context) error {
	_, err := h.db.HeartbeatWriter().ExecContext(ctx,
		`UPDATE notes SET noted_at = 0, touched_at = (extract(epoch FROM clock_timestamp()) * 1000000)::bigint
		WHERE incarnation = $1`, h.db.Process.Incarnation)
	return h.db.WrapError(err)
}

// MarkAllStopped records that this process runs no session under token or a smaller one.
func (h *Heartbeats) MarkAllStopped(ctx context.Context, token ownership.Token) error {
	_, err := h.db.HeartbeatWriter().ExecContext(ctx,
		`INSERT INTO notes (incarnation, node, noted_at, touched_at, stopped_generation, stopped_revision)
		VALUES ($1, $2, 0, (extract(epoch FROM clock_timestamp()) * 1000000)::bigint, $3, $4)
		ON CONFLICT (incarnation) DO UPDATE SET noted_at = 0, touched_at = excluded.touched_at,
			stopped_generation = excluded.stopped_generation, stopped_revision = excluded.stopped_revision`,
		h.db.Process.Incarnation, h.db.Process.Node, token.Generation, token.Revision)
	return h.db.WrapError(err)
}

// RunningOnHeartbeats returns the incarnations whose last heartbeat is more recent than maxAge.
func (h *Heartbeats) RunningOnHeartbeats(ctx context.Context, maxAge time.Duration) (map[string]bool, error) {
	rows, err := h.db.Query(database.Urgent(ctx), `SELECT incarnation FROM notes
		WHERE noted_at > (extract(epoch FROM clock_timestamp()) * 1000000)::bigint - $1::bigint`, maxAge.Microseconds())
	list, err := dbutil.ConvertRowFn[string](dbutil.ScanSingleColumn[string]).NewRowIter(rows, err).AsList()
	if err != nil {
		return nil, h.db.WrapError(err)
	}
	running := make(map[string]bool, len(list))
	for _, incarnation := range list {
		running[incarnation] = true
	}
	return running, nil
}
