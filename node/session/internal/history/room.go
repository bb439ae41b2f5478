package history

import (
	"context"
	"slices"

	"session-manager/node/account"
)

// StorageLimit keeps old messages from evicting recent ones.
type StorageLimit interface {
	// HistoryRoom returns how many bytes of old messages the account may store.
	HistoryRoom(ctx context.Context) (int64, error)
}

// eventOverhead estimates the bytes that a stored message takes besides its content, which is stored as JSON and as it arrived.
const eventOverhead = 1200

// checkRoom returns account.ErrStorageFull unless a page of short messages would fit.
func (r *Requester) checkRoom(ctx context.Context) error {
	room, err := r.storage.HistoryRoom(ctx)
	if err == nil && room < pageSize*eventOverhead {
		return account.ErrStorageFull
	}
	return err
}

// trimToRoom drops the oldest messages until the rest fit into the account's storage, and reports whether it has dropped any.
func (im *Importer) trimToRoom(ctx context.Context, old *messageHeap) (trimmed bool, _ error) {
	if len(old.all) == 0 {
		return false, nil
	}
	room, err := im.requester.storage.HistoryRoom(ctx)
	if err != nil {
		return false, err
	}

	for i, m := range slices.Backward(old.sorted()) {
		room -= int64(2*len(m.Encoded) + eventOverhead)
		if room < 0 {
			for _, dropped := range old.all[:i+1] {
				old.cutoffs.add(dropped.Info)
			}
			old.all = old.all[i+1:]
			im.conn.Log.Warn("the storage limit leaves no room for some old messages", "skipped", i+1)
			return true, nil
		}
	}
	return false, nil
}
