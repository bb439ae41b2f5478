package session

import (
	"context"
	"maps"
	"slices"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// PutChunk stores chunk notifications in import order.
func (acct *fakeAccount) PutChunk(_ context.Context, p account.HistoryChunk) error {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if acct.chunks == nil {
		acct.chunks = map[string][]byte{}
	}
	if key := string(rune('0'+p.Priority)) + p.ID; acct.chunks[key] == nil {
		acct.chunks[key] = p.Announcement
	}
	return nil
}

func (acct *fakeAccount) HasChunks() bool {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	return len(acct.chunks) > 0
}

func (acct *fakeAccount) NextChunk(_ context.Context, after []byte) (key, announcement []byte, err error) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	for _, key := range slices.Sorted(maps.Keys(acct.chunks)) {
		if key > string(after) {
			return []byte(key), acct.chunks[key], nil
		}
	}
	return nil, nil, nil
}

func (acct *fakeAccount) MarkChunkDone(_ context.Context, key []byte) error {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	delete(acct.chunks, string(key))
	return nil
}

func (acct *fakeAccount) PutNames(_ context.Context, names map[types.JID]string) error {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if acct.names == nil {
		acct.names = map[types.JID]string{}
	}
	maps.Copy(acct.names, names)
	return nil
}
