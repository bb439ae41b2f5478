package session

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/payload"
)

// PutChunk stores chunk notifications in import order.
func (acct *fakeAccount) PutChunk(_ context.Context, p account.HistoryChunk) error {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if acct.chunks == nil {
		acct.chunks = map[string][]byte{}
	}
	if key := string(rune('0'+p.Priority)) + p.ID; acct.chunks[key] == nil || p.IsReupload {
		acct.chunks[key] = p.Announcement
	}
	return nil
}

func (acct *fakeAccount) Nonce(context.Context) (nonce string, err error) {
	err = acct.db.QueryRow("SELECT companion_meta_nonce FROM whatsmeow_device").Scan(&nonce)
	return nonce, err
}

func (acct *fakeAccount) PutNonce(_ context.Context, nonce string) error {
	_, err := acct.db.Exec("UPDATE whatsmeow_device SET companion_meta_nonce = $1", nonce)
	return err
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

func (acct *fakeAccount) Progress(context.Context) (p account.HistoryImport, _ error) {
	acct.update(func() { p = acct.historyImport })
	return p, nil
}

func (acct *fakeAccount) PutProgress(_ context.Context, p account.HistoryImport) error {
	acct.update(func() { acct.historyImport = p })
	return nil
}

// SetUnlinking begins the gap immediately, as if the same number were linked.
func (acct *fakeAccount) SetUnlinking(u account.Unlinking) {
	acct.update(func() {
		if u.At.After(acct.gap.To) {
			acct.gap = acct.gap.Next(u, time.Time{}, time.Now(), acct.settings)
		}
	})
}

func (acct *fakeAccount) Gap(context.Context) (g account.Gap, _ error) {
	acct.update(func() { g = acct.gap })
	return g, nil
}

func (acct *fakeAccount) PutGap(_ context.Context, g account.Gap) error {
	acct.update(func() { acct.gap = g })
	return nil
}

func (acct *fakeAccount) PutImported(ctx context.Context, list []account.Incoming) error {
	if acct.onImport != nil {
		acct.onImport(list[0])
	}
	for _, in := range list {
		if err := acct.PutIncoming(ctx, in); err != nil && !errors.Is(err, account.ErrValueRejected) {
			return err
		}
	}
	return nil
}

func (*fakeAccount) IsErased(context.Context, time.Time, []byte) (bool, error) { return false, nil }

func (acct *fakeAccount) PutNames(_ context.Context, names map[types.JID]string) (map[types.JID]string, error) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if acct.names == nil {
		acct.names = map[types.JID]string{}
	}
	maps.Copy(acct.names, names)
	return nil, nil
}

// messagesIn returns the messages of a chat, oldest first. Their positions are the times of their events.
func (acct *fakeAccount) messagesIn(chat []string) (list []account.PlacedEvent, ids []string) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	for _, e := range slices.SortedStableFunc(slices.Values(acct.log), func(a, b account.Event) int { return a.At.Compare(b.At) }) {
		var m payload.Message
		if (e.Name == account.EventMessage || e.Name == account.EventSent) && json.Unmarshal(e.Payload, &m) == nil &&
			slices.Contains(chat, m.Chat) {
			list = append(list, account.PlacedEvent{Place: account.Place{Position: e.At.UnixMicro(), Sequence: e.Sequence}, Payload: e.Payload})
			ids = append(ids, m.ID)
		}
	}
	return list, ids
}

func (acct *fakeAccount) OldestMessages(_ context.Context, chat address.Chat, firstID string, limit int) ([]account.PlacedEvent, error) {
	list, ids := acct.messagesIn(chat)
	if firstID != "" {
		if !slices.Contains(ids, firstID) {
			return nil, nil
		}
		list = list[slices.Index(ids, firstID):]
	}
	return list[:min(len(list), limit)], nil
}

func (acct *fakeAccount) LastMessage(_ context.Context, chat address.Chat) (int64, error) {
	list, _ := acct.messagesIn(chat)
	if len(list) == 0 {
		return 0, nil
	}
	return list[len(list)-1].Sequence, nil
}

func (acct *fakeAccount) EventAt(_ context.Context, sequence int64) (account.Event, bool, error) {
	found, _ := acct.matching(func(e account.Event) bool { return e.Sequence == sequence })
	if len(found) == 0 {
		return account.Event{}, false, nil
	}
	return found[0], true, nil
}

func (acct *fakeAccount) Placeholder(_ context.Context, id string, people ...string) (account.Event, bool, error) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	in := acct.incoming[id]
	ok := (in.Provisional || in.Event == account.EventUndecryptable) && slices.Contains(people, in.Sender)
	return account.Event{Name: in.Event, At: in.Timestamp, Payload: in.JSON}, ok, nil
}

func (acct *fakeAccount) PutPairs(ctx context.Context, pairs []wastore.LIDMapping) error {
	return acct.container.LIDMap.PutManyLIDMappings(ctx, pairs)
}
