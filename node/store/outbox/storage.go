package outbox

import (
	"context"

	"session-manager/node/ownership"
)

// StorageLimit limits what an account stores in the whole database.
type StorageLimit interface {
	// Check returns account.ErrStorageFull if the account may add no items.
	Check(ctx context.Context, c ownership.Cliente) error
	// Add records that n bytes were stored for the account.
	Add(c ownership.Cliente, n int64)
}

type noStorageLimit struct{}

func (noStorageLimit) Check(context.Context, ownership.Cliente) error { return nil }
func (noStorageLimit) Add(ownership.Cliente, int64)                   {}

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
