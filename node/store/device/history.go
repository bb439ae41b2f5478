package device

import (
	"bytes"
	"context"
	"crypto/sha256"
	"database/sql"
	_ "embed"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/erased"
	"session-manager/node/store/seal"
)

// A phone sends its contacts and chats to a new device in chunks. A message announces each chunk, which is then
// downloaded. Until then, the announcement is kept in whatsmeow_event_buffer, whatsmeow's table of unhandled messages,
// so that the next owner can continue. Other rows have the hash of a ciphertext as their key. An announcement's key
// starts with chunkPrefix, followed by a byte that defines the download order.

//go:embed statements/fenced/put_buffered.sql
var putBufferedSQL string

// History stores the progress of a device's history sync, and the names that the sync delivers.
type History struct {
	container *Container
	pending   atomic.Bool // see HasChunks
	unlinking atomic.Pointer[account.Unlinking]
}

// PutNames stores push names by JID. It skips those of erased people, which it returns, and names that the database rejects.
func (h *History) PutNames(ctx context.Context, names map[types.JID]string) (skipped map[types.JID]string, err error) {
	s, err := h.container.currentStores()
	if err != nil {
		return nil, err
	}

	defer s.marks.BeginWrite()()
	people := slices.SortedFunc(maps.Keys(names), compareJIDs)
	people, err = erased.WithoutAbsent(ctx, s.marks, people, func(jid types.JID) []string { return plainJIDs(jid) })
	if err != nil {
		return nil, err
	}

	for batch := range slices.Chunk(people, contacts.WriteBatchSize) {
		err := database.PutSkippingRejected(batch, func(batch []types.JID) error { return s.contacts.putNames(ctx, batch, names) })
		if err != nil {
			return nil, err
		}
	}

	skipped = maps.Clone(names)
	for _, jid := range people {
		delete(skipped, jid)
	}
	return skipped, nil
}

const chunkPrefix = "history of chats"

// chunkKey returns the key of an announcement.
func chunkKey(p account.HistoryChunk) []byte {
	sum := sha256.Sum256([]byte(p.ID))
	key := append([]byte(chunkPrefix), p.Priority)
	return append(key, sum[:sha256.Size-len(key)]...)
}

// IsChunkKey reports whether a key of whatsmeow_event_buffer is that of an announcement.
func IsChunkKey(key []byte) bool { return bytes.HasPrefix(key, []byte(chunkPrefix)) }

// chunkKeyRange returns the bounds, exclusive, of the keys of all announcements.
func chunkKeyRange() (first, last []byte) {
	rest := sha256.Size - len(chunkPrefix)
	return append([]byte(chunkPrefix), make([]byte, rest)...), append([]byte(chunkPrefix), bytes.Repeat([]byte{0xff}, rest)...)
}

// PutChunk stores the announcement of a history chunk for about BufferTTL. Storing it again has no effect, except for a reupload.
func (h *History) PutChunk(ctx context.Context, p account.HistoryChunk) error {
	s, err := h.container.currentStores()
	if err != nil {
		return err
	}
	e := bufferedEvent{chunkKey(p), p.Announcement, time.Now(), time.Now()}
	return transactSealing(ctx, s.guard, func(ctx context.Context, w seal.Write) error {
		if p.IsReupload {
			const query = "DELETE FROM whatsmeow_event_buffer WHERE our_jid = $1 AND ciphertext_hash = $2"
			if _, err := s.guard.DB.Exec(ctx, query, s.inner.JID, chunkKey(p)); err != nil {
				return err
			}
		}

		_, err := s.guard.ExecChecked(ctx, putBufferedSQL, append([]any{s.inner.JID}, e.args(w)...)...)
		return err
	})
}

// NextChunk returns the announcement that follows the key after, and its own key. If after is nil, it returns the
// first. If there is none, it returns nil.
func (h *History) NextChunk(ctx context.Context, after []byte) (key, announcement []byte, err error) {
	s, err := h.container.currentStores()
	if err != nil {
		return nil, nil, err
	}
	first, last := chunkKeyRange()
	if after != nil {
		first = after
	}
	announcement, err = readSecret(ctx, s.guard, bufferedColumn, func(ctx context.Context) (announcement []byte, err error) {
		err = s.guard.DB.QueryRow(ctx, `SELECT ciphertext_hash, plaintext FROM whatsmeow_event_buffer
			WHERE our_jid = $1 AND ciphertext_hash > $2 AND ciphertext_hash < $3 AND plaintext IS NOT NULL
			ORDER BY ciphertext_hash LIMIT 1`, s.inner.JID, first, last).Scan(&key, &announcement)
		if errors.Is(err, sql.ErrNoRows) {
			return nil, nil
		}
		return announcement, err
	})
	return key, announcement, err
}

// MarkChunkDone deletes the announcement with that key, but keeps its row, so that a repeated announcement is ignored.
func (h *History) MarkChunkDone(ctx context.Context, key []byte) error {
	s, err := h.container.currentStores()
	if err != nil {
		return err
	}
	return s.guard.Transact(ctx, func(ctx context.Context) error {
		_, err := s.guard.DB.Exec(ctx, "UPDATE whatsmeow_event_buffer SET plaintext = NULL WHERE our_jid = $1 AND ciphertext_hash = $2",
			s.inner.JID, key)
		return err
	})
}

// HasChunks reports whether chunks remained to be downloaded when the device was last loaded.
func (h *History) HasChunks() bool { return h.pending.Load() }
