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
	// learnBatch is how many people, tokens and secrets are stored at once.
	learnBatch = 500
	// maxOldMessages is how many messages of one piece become events, the latest ones, and maxOldBytes limits their
	// total size.
	maxOldMessages, maxOldBytes = 2000, 16 << 20
)

// readPiece stores what whatsmeow and later sends need from a piece: people's LIDs and names, their privacy tokens, the
// salt from which whatsmeow derives missing tokens, the timers of chats, and message secrets. Messages become events
// only if the account's settings say so.
func (im *Importer) readPiece(ctx context.Context, client *whatsmeow.Client, piece *waE2E.HistorySyncNotification, in io.Reader) error {
	l := &learned{ctx: ctx, device: client.Store, account: im.store}
	l.reset()
	take := Taker{
		Own:   client.Store.GetJID().ToNonAD(),
		Pair:  func(pair wastore.LIDMapping) error { l.pairs = append(l.pairs, pair); return l.storeIfFull() },
		Name:  func(who types.JID, name string) error { l.names[who] = name; return l.storeIfFull() },
		Token: func(token wastore.PrivacyToken) error { l.tokens[token.User] = token; return l.storeIfFull() },
		Secret: func(secret wastore.MessageSecretInsert) error {
			l.secrets = append(l.secrets, secret)
			return l.storeIfFull()
		},
		Salt: func(salt []byte) error { return client.Store.NCTSalt.PutNCTSalt(ctx, salt) },
		Timer: func(who types.JID, seconds uint32, since int64) error {
			return im.timers.SaveFromHistory(ctx, who, seconds, since)
		},
	}
	var old latest
	kind := piece.GetSyncType()
	if im.conn.Settings().History == account.HistoryRecent &&
		(kind == waE2E.HistorySyncType_INITIAL_BOOTSTRAP || kind == waE2E.HistorySyncType_RECENT) {
		take.Message = func(chat types.JID, m *waWeb.WebMessageInfo) error {
			if read, err := client.ParseWebMessage(chat, m); err == nil && read.Message != nil && !addr.IsPublic(chat) {
				old.add(read)
			}
			return nil
		}
	}
	readErr := take.Read(ctx, in)
	if err := l.store(); err != nil {
		return err
	}
	if err := im.storeOld(ctx, client, old); err != nil {
		return err
	}
	if readErr != nil && !errors.Is(readErr, account.ErrStoreUnavailable) {
		readErr = fmt.Errorf("%w: %w", errPiece, readErr)
	}
	return readErr
}

// storeOld stores the events of old messages in the order in which they were written. Duplicates are ignored, in case
// the piece comes again.
func (im *Importer) storeOld(ctx context.Context, client *whatsmeow.Client, old latest) error {
	slices.SortStableFunc(old.all, func(a, b aged) int {
		return cmp.Or(a.read.Info.Timestamp.Compare(b.read.Info.Timestamp), cmp.Compare(a.order, b.order))
	})
	for _, one := range old.all {
		if !im.receiver.StoreHistorical(ctx, client, one.read) {
			return account.ErrStoreUnavailable
		}
	}
	return nil
}

// learned is what was read from a piece and isn't stored yet.
type learned struct {
	ctx     context.Context
	device  *wastore.Device
	account Store
	pairs   []wastore.LIDMapping
	names   map[types.JID]string
	tokens  map[types.JID]wastore.PrivacyToken
	secrets []wastore.MessageSecretInsert
}

func (l *learned) reset() {
	l.pairs, l.secrets = l.pairs[:0], l.secrets[:0]
	l.names, l.tokens = make(map[types.JID]string), make(map[types.JID]wastore.PrivacyToken)
}

// storeIfFull stores the batch once it has learnBatch entries.
func (l *learned) storeIfFull() error {
	if len(l.pairs)+len(l.names)+len(l.tokens)+len(l.secrets) < learnBatch {
		return nil
	}
	return l.store()
}

func (l *learned) store() error {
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

// aged is an old message.
type aged struct {
	read        *events.Message
	order, size int
}

// latest is a heap that keeps the latest messages, with the oldest of them on top.
type latest struct {
	all          []aged
	added, bytes int
}

func (l *latest) add(m *events.Message) {
	l.added++
	one := aged{m, l.added, proto.Size(m.Message)}
	l.bytes += one.size
	heap.Push(l, one)
	for len(l.all) > maxOldMessages || l.bytes > maxOldBytes {
		l.bytes -= heap.Pop(l).(aged).size
	}
}

func (l *latest) Len() int { return len(l.all) }

func (l *latest) Less(i, j int) bool {
	return l.all[i].read.Info.Timestamp.Before(l.all[j].read.Info.Timestamp)
}

func (l *latest) Swap(i, j int) { l.all[i], l.all[j] = l.all[j], l.all[i] }

func (l *latest) Push(m any) { l.all = append(l.all, m.(aged)) }

func (l *latest) Pop() any {
	last := l.all[len(l.all)-1]
	l.all = l.all[:len(l.all)-1]
	return last
}
