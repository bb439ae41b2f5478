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
// only if the account's settings ask for it, or if the chunk answers a request. expected is nil for other chunks.
func (im *Importer) readChunk(
	ctx context.Context, client *whatsmeow.Client, chunk *waE2E.HistorySyncNotification, expected *answer, in io.Reader,
) error {
	b := &batch{ctx: ctx, device: client.Store, store: im.store}
	b.reset()
	visitor := Visitor{
		Own:   client.Store.GetJID().ToNonAD(),
		Pair:  func(pair wastore.LIDMapping) error { b.pairs = append(b.pairs, pair); return b.flushIfFull() },
		Name:  func(jid types.JID, name string) error { b.names[jid] = name; return b.flushIfFull() },
		Token: func(token wastore.PrivacyToken) error { b.tokens[token.User] = token; return b.flushIfFull() },
		Secret: func(secret wastore.MessageSecretInsert) error {
			b.secrets = append(b.secrets, secret)
			return b.flushIfFull()
		},
		Salt: func(salt []byte) error { return client.Store.NCTSalt.PutNCTSalt(ctx, salt) },
		Timer: func(jid types.JID, seconds uint32, since int64) error {
			return im.timers.SaveFromHistory(ctx, jid, seconds, since)
		},
	}

	var old messageHeap
	keywords := im.receiver.ImportedKeywords(im.unlinkedAt())
	states := make(map[types.JID]ChatState)
	if im.importsMessages(chunk) {
		var err error
		if old.cutoffs, err = im.requester.records.cutoffs(ctx, client.Store); err != nil {
			return err
		}
		visitor.Message = func(chat types.JID, m *waWeb.WebMessageInfo) error {
			if event, err := client.ParseWebMessage(chat, m); err == nil && event.Message != nil && !addr.IsPublic(chat) {
				keywords.Add(event)
				old.add(event)
			}
			return nil
		}
		visitor.State = func(chat types.JID, state ChatState) {
			if len(states) < maxChatStates {
				states[chat] = state
			}
		}
	}
	if expected != nil {
		expected.collect(ctx, client, &visitor, keywords)
	}

	readErr := visitor.Read(ctx, in)
	if err := b.flush(); err != nil {
		return err
	}
	if err := keywords.Apply(ctx, client); err != nil {
		return err
	}

	if expected != nil && readErr == nil {
		return im.storeAnswer(ctx, client, expected)
	}
	if _, err := im.trimToRoom(ctx, &old); err != nil {
		return err
	}
	if err := im.storeOld(ctx, client, old); err != nil {
		return err
	}
	if err := im.storeChats(ctx, client, states, old.all); err != nil && !errors.Is(err, account.ErrValueRejected) {
		return err
	}
	if err := im.requester.records.putCutoffs(ctx, client.Store, old.cutoffs); err != nil {
		return err
	}

	if readErr != nil && !errors.Is(readErr, account.ErrStoreUnavailable) {
		readErr = fmt.Errorf("%w: %w", errUnreadable, readErr)
	}
	return readErr
}

// importsMessages reports whether the account's settings ask for the messages of a chunk.
func (im *Importer) importsMessages(chunk *waE2E.HistorySyncNotification) bool {
	kind := chunk.GetSyncType()
	return im.conn.Settings().History == account.HistoryRecent &&
		(kind == waE2E.HistorySyncType_INITIAL_BOOTSTRAP || kind == waE2E.HistorySyncType_RECENT)
}

// storeOld stores the events of old messages in the order in which they were written. Duplicates are ignored, in case
// the chunk is imported again.
func (im *Importer) storeOld(ctx context.Context, client *whatsmeow.Client, old messageHeap) error {
	for _, m := range old.oldestFirst() {
		if _, ok := im.receiver.StoreHistorical(ctx, client, m.event, m.event.Info.Timestamp); !ok {
			return account.ErrStoreUnavailable
		}
	}
	return nil
}

// batch holds what was read from a chunk and isn't stored yet.
type batch struct {
	ctx     context.Context
	device  *wastore.Device
	store   Store
	pairs   []wastore.LIDMapping
	names   map[types.JID]string
	tokens  map[types.JID]wastore.PrivacyToken
	secrets []wastore.MessageSecretInsert
}

func (b *batch) reset() {
	b.pairs, b.secrets = b.pairs[:0], b.secrets[:0]
	b.names, b.tokens = make(map[types.JID]string), make(map[types.JID]wastore.PrivacyToken)
}

// flushIfFull stores the batch once it has batchSize entries.
func (b *batch) flushIfFull() error {
	if len(b.pairs)+len(b.names)+len(b.tokens)+len(b.secrets) < batchSize {
		return nil
	}
	return b.flush()
}

func (b *batch) flush() error {
	defer b.reset()
	if len(b.pairs) > 0 { // first, because tokens are looked up by both addresses
		if err := b.device.LIDs.PutManyLIDMappings(b.ctx, b.pairs); err != nil {
			return err
		}
	}
	if len(b.names) > 0 {
		if err := b.store.PutNames(b.ctx, b.names); err != nil {
			return err
		}
	}
	if len(b.tokens) > 0 {
		if err := b.device.PrivacyTokens.PutPrivacyTokens(b.ctx, slices.Collect(maps.Values(b.tokens))...); err != nil {
			return err
		}
	}
	if len(b.secrets) > 0 {
		return b.device.MsgSecrets.PutMessageSecrets(b.ctx, b.secrets)
	}
	return nil
}

// oldMessage is an entry of a messageHeap.
type oldMessage struct {
	event       *events.Message
	order, size int
}

// compare orders messages oldest first. Phones list the latest first, which orders those of the same second.
func (m oldMessage) compare(other oldMessage) int {
	return cmp.Or(m.event.Info.Timestamp.Compare(other.event.Info.Timestamp), cmp.Compare(other.order, m.order))
}

// messageHeap keeps the latest messages, with the oldest of them on top.
type messageHeap struct {
	all          []oldMessage
	added, bytes int
	cutoffs      cutoffs
}

func (h *messageHeap) add(m *events.Message) {
	if h.cutoffs.excludes(&m.Info) {
		return
	}

	h.added++
	one := oldMessage{m, h.added, proto.Size(m.SourceWebMsg)}
	h.bytes += one.size
	heap.Push(h, one)
	for len(h.all) > maxOldMessages || h.bytes > maxOldBytes {
		dropped := heap.Pop(h).(oldMessage)
		h.bytes -= dropped.size
		h.cutoffs.add(&dropped.event.Info)
	}
}

// oldestFirst sorts the messages in place and returns them.
func (h *messageHeap) oldestFirst() []oldMessage {
	slices.SortFunc(h.all, oldMessage.compare)
	return h.all
}

func (h *messageHeap) Len() int { return len(h.all) }

func (h *messageHeap) Less(i, j int) bool { return h.all[i].compare(h.all[j]) < 0 }

func (h *messageHeap) Swap(i, j int) { h.all[i], h.all[j] = h.all[j], h.all[i] }

func (h *messageHeap) Push(m any) { h.all = append(h.all, m.(oldMessage)) }

func (h *messageHeap) Pop() any {
	last := h.all[len(h.all)-1]
	h.all = h.all[:len(h.all)-1]
	return last
}
