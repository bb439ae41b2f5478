package outbox

import (
	"context"
	"fmt"
	"math"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

// StorageLimit limits what an account stores in the whole database.
type StorageLimit interface {
	// OutboxRoom returns how many bytes all files of the outbox and one more item for chat may take together, or account.ErrStorageFull.
	OutboxRoom(ctx context.Context, c ownership.Cliente, chat address.Chat) (int64, error)
	// Add records that n bytes were stored for the account.
	Add(c ownership.Cliente, n int64)
}

var errNoRoom = fmt.Errorf("%w: queued items and their files can take at most half of the account's storage limit", account.ErrOutboxFull)

// A full outbox keeps this much room for items with a priority, so that a batch can't keep people from answering.
const (
	reservedItems   = 1000
	reservedFiles   = account.MaxOutboxFile // bytes
	reservedStorage = 256 << 10             // bytes
)

// capacity is what an outbox can still take under each of its limits.
type capacity struct{ items, fileBytes, storage int64 }

// roomFor returns the capacity for a new item. storage is the result of StorageLimit.OutboxRoom.
func (s *Store) roomFor(q lockedQueue, priority account.Priority, storage int64) capacity {
	left := capacity{items: s.MaxItems - q.open, fileBytes: s.MaxBytes - q.fileBytes, storage: storage - q.fileBytes}
	if priority > account.PriorityNormal {
		left.items += reservedItems
		left.fileBytes += reservedFiles
		left.storage = min(left.storage, math.MaxInt64-reservedStorage) + reservedStorage
	}
	return left
}

type noStorageLimit struct{}

func (noStorageLimit) OutboxRoom(context.Context, ownership.Cliente, address.Chat) (int64, error) {
	return math.MaxInt64, nil
}

func (noStorageLimit) Add(ownership.Cliente, int64) {}

// itemSize returns how many bytes an item adds at most. It adds less if another item has the same file.
func itemSize(message []byte, files map[string][]byte) int64 {
	const otherColumns = 300
	n := len(message) + otherColumns
	for _, content := range files {
		n += len(content)
	}
	return int64(n)
}

// References returns the IDs of the earlier messages and the media IDs that an item needs in order to be sent. message is the value of
// its column. An item that can't be decoded needs nothing, because it is never sent.
func References(message []byte) (ids []string) {
	m, err := decodeMessage(message)
	if err != nil {
		return nil
	}
	if m.ReplyTo != nil {
		ids = append(ids, m.ReplyTo.ID)
	}
	for _, f := range filesOf(&m) {
		if f.Of != nil {
			ids = append(ids, f.Of.ID)
		}
		if f.MediaID != "" {
			ids = append(ids, f.MediaID)
		}
	}
	return ids
}
