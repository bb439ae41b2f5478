package device

import (
	"context"
	_ "embed"
	"sync"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

//go:embed statements/clear_plaintexts.sql
var clearPlaintextsSQL string

// handledBatcher deletes the plaintexts of handled messages, with a short delay and for many accounts in one statement. A
// plaintext that is left behind only takes space: if WhatsApp delivers the message again, its event is already stored.
type handledBatcher struct {
	*database.Batcher
	db *database.Client

	mu      sync.Mutex // guards waiting
	waiting map[*fence.Guard][]handled
}

// handled is a message that was decrypted and handled.
type handled struct {
	device string // JID of the device that received it
	hash   []byte // of the ciphertext
}

// handledEvery is how long handled messages are collected before a write.
const handledEvery = 50 * time.Millisecond

func startHandledBatcher(db *database.Client) *handledBatcher {
	l := &handledBatcher{db: db, waiting: make(map[*fence.Guard][]handled)}
	l.Batcher = database.StartBatcher(handledEvery, l.write)
	return l
}

// write deletes the waiting plaintexts. What the database doesn't accept now is retried.
func (b *handledBatcher) write() {
	b.mu.Lock()
	waiting := b.waiting
	b.waiting = make(map[*fence.Guard][]handled)
	b.mu.Unlock()
	left := fence.WriteBatches(b.db, waiting, func(
		ctx context.Context, owners []fence.Owner, accounts map[*ownership.Hold]*fence.Guard,
	) error {
		var clientes, generations, revisions []int64
		var devices []string
		var hashes [][]byte
		for _, o := range owners {
			for _, h := range waiting[accounts[o.Hold]] {
				clientes, generations = append(clientes, int64(o.Cliente())), append(generations, o.Pinned.Generation)
				revisions, devices, hashes = append(revisions, o.Pinned.Revision), append(devices, h.device), append(hashes, h.hash)
			}
		}
		_, err := b.db.Exec(database.Typed(ctx), clearPlaintextsSQL, clientes, generations, revisions, devices, hashes)
		return err
	})
	for _, g := range left {
		b.add(g, waiting[g]...)
	}
	if len(left) > 0 {
		time.AfterFunc(fence.RetryDelay, b.Schedule)
	}
}

// add queues messages for the next statement.
func (b *handledBatcher) add(g *fence.Guard, more ...handled) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.waiting[g] = append(b.waiting[g], more...)
}
