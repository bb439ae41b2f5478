package admin

import (
	"context"
	_ "embed"
	"encoding/json"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

//go:embed statements/put_snapshots.sql
var putSnapshotsSQL string

// Reporter stores the state of one account's session, so that any node can describe the account.
type Reporter struct {
	guard     *fence.Guard
	snapshots *snapshotBatcher
}

// NewReporter returns the reporter of guard's account.
func NewReporter(guard *fence.Guard, accounts *Accounts) *Reporter {
	return &Reporter{guard: guard, snapshots: accounts.snapshots}
}

// snapshotBatcher stores the state that sessions report. It writes only the latest state of each, and those of many accounts
// in one statement.
type snapshotBatcher struct {
	*database.Batcher
	db *database.Client

	mu      sync.Mutex // guards pending
	pending map[*fence.Guard]account.Snapshot
}

// snapshotDelay is how long states are collected before a write. A starting session passes through several of them within
// that time.
const snapshotDelay = 250 * time.Millisecond

func startSnapshotBatcher(db *database.Client) *snapshotBatcher {
	b := &snapshotBatcher{db: db, pending: make(map[*fence.Guard]account.Snapshot)}
	b.Batcher = database.StartBatcher(snapshotDelay, b.write)
	return b
}

// SaveSnapshot schedules a write of the state that the account's session reports. It doesn't block. Pairing secrets (QR
// code, pairing code) are not stored.
func (r *Reporter) SaveSnapshot(snapshot account.Snapshot) {
	snapshot.QR, snapshot.Pairing.Code, snapshot.Pairing.Request = "", "", ""
	b := r.snapshots
	b.mu.Lock()
	b.pending[r.guard] = snapshot
	b.mu.Unlock()
	b.Schedule()
}

// FlushSnapshots waits until all states passed to SaveSnapshot are stored, or ctx ends.
func (r *Reporter) FlushSnapshots(ctx context.Context) { r.snapshots.Flush(ctx) }

// write stores the pending states. It retries those that fail, unless a newer one has arrived.
func (b *snapshotBatcher) write() {
	b.mu.Lock()
	pending := b.pending
	b.pending = make(map[*fence.Guard]account.Snapshot)
	b.mu.Unlock()
	retry := fence.WriteBatches(b.db, pending, func(
		ctx context.Context, owners []fence.Owner, accounts map[*ownership.Hold]*fence.Guard,
	) error {
		var clientes, generations, revisions []int64
		var snapshots []string
		for _, o := range owners {
			text, err := json.Marshal(pending[accounts[o.Hold]])
			if err != nil {
				return err
			}
			clientes, generations = append(clientes, int64(o.Cliente())), append(generations, o.Pinned.Generation)
			revisions, snapshots = append(revisions, o.Pinned.Revision), append(snapshots, string(text))
		}
		_, err := b.db.Exec(database.Typed(ctx), putSnapshotsSQL, clientes, generations, revisions, snapshots, b.db.Process.Incarnation)
		return err
	})
	if len(retry) == 0 {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, g := range retry {
		if _, newer := b.pending[g]; !newer {
			b.pending[g] = pending[g]
		}
	}
	time.AfterFunc(fence.RetryDelay, b.Schedule)
}
