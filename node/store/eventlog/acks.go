package eventlog

import (
	"cmp"
	_ "embed"
	"maps"
	"slices"
	"sync"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

//go:embed statements/acknowledge.sql
var acknowledgeSQL string

// ackBatcher records which sends WhatsApp has acknowledged, and which callers have received their response. It writes
// the entries of all accounts in one statement, shortly after the responses. If the process dies before that, nothing
// is lost: a retry under the same key sends the same message ID, and the recipients' phones drop the duplicate.
type ackBatcher struct {
	*database.Batcher
	db *database.Client

	mu      sync.Mutex // guards the fields below
	entries map[sendID]ack
	writing map[sendID]ack // taken from entries, and being written
}

type sendID struct {
	cliente ownership.Cliente
	key     string
}

// ack is a pending update of a send. It counts as a write in progress of its account.
type ack struct {
	guard     *fence.Guard
	at        time.Time // when WhatsApp acknowledged it; zero if it hasn't
	delivered bool      // the caller has received the response
}

const (
	// ackDelay is how long acknowledgements are collected before a write.
	ackDelay = 10 * time.Millisecond
	// maxAcks is the maximum number of acknowledgements in one statement.
	maxAcks = 200
)

func startAckBatcher(db *database.Client) *ackBatcher {
	b := &ackBatcher{db: db, entries: make(map[sendID]ack)}
	b.Batcher = database.StartBatcher(ackDelay, b.write)
	return b
}

// add queues an entry for the next write. at is when WhatsApp acknowledged the send, or zero. delivered means that the
// caller has received the response.
func (b *ackBatcher) add(g *fence.Guard, key string, at time.Time, delivered bool) {
	g.BeginWrite()
	b.mu.Lock()
	id := sendID{g.Hold.Cliente(), key}
	e, exists := b.entries[id]
	if exists {
		g.EndWrite()
	} else {
		e = ack{guard: g}
	}
	if e.at.IsZero() {
		e.at = at
	}
	e.delivered = e.delivered || delivered
	b.entries[id] = e
	b.mu.Unlock()
	b.Schedule()
}

// pending returns the time of an acknowledgement that isn't stored yet.
func (b *ackBatcher) pending(g *fence.Guard, key string) (time.Time, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, entries := range []map[sendID]ack{b.entries, b.writing} {
		if e := entries[sendID{g.Hold.Cliente(), key}]; !e.at.IsZero() {
			return e.at, true
		}
	}
	return time.Time{}, false
}

// write stores all queued entries.
func (b *ackBatcher) write() {
	b.mu.Lock()
	b.entries, b.writing = make(map[sendID]ack), b.entries
	ids := slices.Collect(maps.Keys(b.writing))
	b.mu.Unlock()
	// Sort, so that statements which lock several fences cannot deadlock.
	slices.SortFunc(ids, func(x, y sendID) int { return cmp.Or(cmp.Compare(x.cliente, y.cliente), cmp.Compare(x.key, y.key)) })
	for batch := range slices.Chunk(ids, maxAcks) {
		if err := b.writeBatch(batch); err != nil {
			b.db.Logger.Warn("marking sends as acknowledged failed", "sends", len(batch), "err", err)
		}
		b.mu.Lock()
		for _, id := range batch {
			b.writing[id].guard.EndWrite()
			delete(b.writing, id)
		}
		b.mu.Unlock()
	}
}

// writeBatch writes acknowledgements in one statement. It skips accounts whose fence no longer holds the owner's token.
func (b *ackBatcher) writeBatch(ids []sendID) error {
	tokens := make(map[*ownership.Hold]ownership.Token)
	clientes, keys, at := make([]int64, len(ids)), make([]string, len(ids)), make([]int64, len(ids))
	generations, revisions, delivered := make([]int64, len(ids)), make([]int64, len(ids)), make([]bool, len(ids))
	for i, id := range ids {
		b.mu.Lock()
		e := b.writing[id]
		b.mu.Unlock()
		hold := e.guard.Hold
		token, ok := tokens[hold]
		if !ok { // only once per hold: a second PinToken would wait for a swap that waits for the first
			var release func()
			token, release = hold.PinToken()
			defer release()
			tokens[hold] = token
		}
		clientes[i], keys[i], at[i] = int64(id.cliente), id.key, database.Micros(e.at)
		generations[i], revisions[i], delivered[i] = token.Generation, token.Revision, e.delivered
	}
	ctx, cancel := fence.WhileOwned(b.db, slices.Collect(maps.Keys(tokens))...)
	defer cancel()
	_, err := b.db.Exec(database.Typed(ctx), acknowledgeSQL, clientes, keys, at, generations, revisions, delivered)
	return b.db.WrapError(err)
}
