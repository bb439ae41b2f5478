package history

import (
	"cmp"
	"container/heap"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waWeb"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
)

const (
	// batchSize is how many people, tokens and secrets are stored at once.
	batchSize = 500
	// maxOldMessages and maxOldBytes limit the messages of one chunk that become events. The latest ones are kept.
	maxOldMessages, maxOldBytes = 2000, 16 << 20
)

// readChunk stores what whatsmeow and later sends need from a chunk: people's LIDs and names, their privacy tokens, the
// salt from which whatsmeow derives missing tokens, the timers of chats, and message secrets. Messages become events
// only if the account's settings ask for it.
func (im *Importer) readChunk(ctx context.Context, client *whatsmeow.Client, chunk *waE2E.HistorySyncNotification, in io.Reader) error {
	l := &batch{ctx: ctx, device: client.Store, account: im.store}
	l.reset()
	visitor := Visitor{
		Own:   client.Store.GetJID().ToNonAD(),
		Pair:  func(pair wastore.LIDMapping) error { l.pairs = append(l.pairs, pair); return l.flushIfFull() },
		Name:  func(jid types.JID, name string) error { l.names[jid] = name; return l.flushIfFull() },
		Token: func(token wastore.PrivacyToken) error { l.tokens[token.User] = token; return l.flushIfFull() },
		Secret: func(secret wastore.MessageSecretInsert) error {
			l.secrets = append(l.secrets, secret)
			return l.flushIfFull()
		},
		Salt: func(salt []byte) error { return client.Store.NCTSalt.PutNCTSalt(ctx, salt) },
		Timer: func(jid types.JID, seconds uint32, since int64) error {
			return im.timers.SaveFromHistory(ctx, jid, seconds, since)
		},
	}
	var old messageHeap
	kind := chunk.GetSyncType()
	if im.conn.Settings().History == account.HistoryRecent &&
		(kind == waE2E.HistorySyncType_INITIAL_BOOTSTRAP || kind == waE2E.HistorySyncType_RECENT) {
		visitor.Message = func(chat types.JID, m *waWeb.WebMessageInfo) error {
			if event, err := client.ParseWebMessage(chat, m); err == nil && event.Message != nil && !addr.IsPublic(chat) {
				old.add(event)
			}
			return nil
		}
	}
	readErr := visitor.Read(ctx, in)
	if err := l.flush(); err != nil {
		return err
	}
	if err := im.storeOld(ctx, client, old); err != nil {
		return err
	}
	if readErr != nil && !errors.Is(readErr, account.ErrStoreUnavailable) {
		readErr = fmt.Errorf("%w: %w", errUnreadable, readErr)
	}
	return readErr
}

// storeOld stores the events of old messages in the order in which they were written. Duplicates are ignored, in case
// the chunk is imported again.
func (im *Importer) storeOld(ctx context.Context, client *whatsmeow.Client, old messageHeap) error {
	slices.SortStableFunc(old.all, func(a, b oldMessage) int {
		return cmp.Or(a.event.Info.Timestamp.Compare(b.event.Info.Timestamp), cmp.Compare(a.order, b.order))
	})
	for _, m := range old.all {
		if !im.receiver.StoreHistorical(ctx, client, m.event) {
			return account.ErrStoreUnavailable
		}
	}
	return nil
}

// batch holds what was read from a chunk and isn't stored yet.
type batch struct {
	ctx     context.Context
	device  *wastore.Device
	account Store
	pairs   []wastore.LIDMapping
	names   map[types.JID]string
	tokens  map[types.JID]wastore.PrivacyToken
	secrets []wastore.MessageSecretInsert
}

func (l *batch) reset() {
	l.pairs, l.secrets = l.pairs[:0], l.secrets[:0]
	l.names, l.tokens = make(map[types.JID]string), make(map[types.JID]wastore.PrivacyToken)
}

// flushIfFull stores the batch once it has batchSize entries.
func (l *batch) flushIfFull() error {
	if len(l.pairs)+len(l.names)+len(l.tokens)+len(l.secrets) < batchSize {
		return nil
	}
	return l.flush()
}

func (l *batch) flush() error {
	defer l.reset()
	if len(l.pairs) > 0 { // first, because tokens are looked up by both addresses
		if err := l.device.LIDs.PutManyLIDMappings(l.ctx, l.pairs); err != nil {
			return err
		}
	}
	if len(l.names) > 0 {
		if err := l.account.PutNames(l.ctx, l.names); err != nil {
			return err
		}
	}
	if len(l.tokens) > 0 {
		if err := l.device.PrivacyTokens.PutPrivacyTokens(l.ctx, slices.Collect(maps.Values(l.tokens))...); err != nil {
			return err
		}
	}
	if len(l.secrets) > 0 {
		return l.device.MsgSecrets.PutMessageSecrets(l.ctx, l.secrets)
	}
	return nil
}

// oldMessage is an entry of a messageHeap.
type oldMessage struct {
	event       *events.Message
	order, size int
}

// messageHeap keeps the latest messages, with the oldest of them on top.
type messageHeap struct {
	all          []oldMessage
	added, bytes int
}

func (l *messageHeap) add(m *events.Message) {
	l.added++
	one := oldMessage{m, l.added, proto.Size(m.Message)}
	l.bytes += one.size
	heap.Push(l, one)
	for len(l.all) > maxOldMessages || l.bytes > maxOldBytes {
		l.bytes -= heap.Pop(l).(oldMessage).size
	}
}

func (l *messageHeap) Len() int { return len(l.all) }

func (l *messageHeap) Less(i, j int) bool {
	return l.all[i].event.Info.Timestamp.Before(l.all[j].event.Info.Timestamp)
}

func (l *messageHeap) Swap(i, j int) { l.all[i], l.all[j] = l.all[j], l.all[i] }

func (l *messageHeap) Push(m any) { l.all = append(l.all, m.(oldMessage)) }

func (l *messageHeap) Pop() any {
	last := l.all[len(l.all)-1]
	l.all = l.all[:len(l.all)-1]
	return last
}
