package history

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waWeb"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/receive"
)

const (
	// batchSize is how many people, tokens and secrets are stored at once.
	batchSize = 500
	// maxOldMessages limits the messages of one chunk that become events, unless the account imports its full history.
	maxOldMessages = 2000
)

// readChunk stores what whatsmeow and later sends need from a chunk: people's LIDs and names, their privacy tokens, the
// salt from which whatsmeow derives missing tokens, the timers of chats, and message secrets. Messages become events
// only if the account's settings ask for it, or if the chunk answers a request. expected is nil for other chunks. progress is nil
// unless the settings ask for the messages.
func (im *Importer) readChunk(
	ctx context.Context, client *whatsmeow.Client, c *importedChunk, expected *answer, in io.Reader, progress *account.HistoryImport,
) error {
	b := &batch{ctx: ctx, device: client.Store, store: im.store, missed: im.recovery.missed}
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
		Salt:  func(salt []byte) error { return client.Store.NCTSalt.PutNCTSalt(ctx, salt) },
		Nonce: func(nonce string) error { return im.store.PutNonce(ctx, nonce) },
		Timer: func(jid types.JID, seconds uint32, since int64) error {
			return im.timers.SaveFromHistory(ctx, jid, seconds, since)
		},
	}

	old := messageHeap{limit: recentLimit}
	keywords := im.receiver.ImportedKeywords(im.unlinkedAt())
	states := make(map[types.JID]ChatState)
	if progress != nil {
		if im.isFull() {
			old.limit = limit{min(fullLimit.messages, max(maxImported-progress.Imported, 0)), fullLimit.bytes}
		}

		var err error
		if old.cutoffs, err = im.requester.records.cutoffs(ctx, client.Store); err != nil {
			return err
		}
		visitor.Message = func(chat types.JID, m *waWeb.WebMessageInfo) error {
			if event, err := client.ParseWebMessage(chat, m); err == nil && event.Message != nil && !im.conn.Discards(chat) {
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
	wanted := messageHeap{limit: fullLimit, cutoffs: make(cutoffs)}
	unread := make(map[types.JID]uint64)
	if im.recovery.reads(c.announcement) {
		keywords = im.recovery.keywords
		im.recovery.scan(client, &visitor, &wanted)
		if c.announcement.GetSyncType() == waE2E.HistorySyncType_INITIAL_BOOTSTRAP { // only it is sure to have a chat's newest messages
			visitor.Unread = func(chat types.JID, count uint64) {
				if len(unread) < maxChatStates {
					unread[chat] = count
				}
			}
		}
	}

	readErr := visitor.Read(ctx, in)
	if err := b.flush(); err != nil {
		return err
	}
	if err := keywords.Apply(ctx, client); err != nil {
		return err
	}
	if err := im.recovery.holdMessages(ctx, c, &wanted, unread); err != nil {
		return err
	}

	if expected != nil && readErr == nil {
		return im.storeAnswer(ctx, client, expected)
	}
	if progress != nil {
		if err := im.storeOld(ctx, client, c, &old); err != nil {
			return err
		}
		if err := im.storeChats(ctx, client, states, old.all); err != nil && !errors.Is(err, account.ErrValueRejected) {
			return err
		}
	}

	if readErr != nil && !errors.Is(readErr, account.ErrStoreUnavailable) {
		readErr = fmt.Errorf("%w: %w", errUnreadable, readErr)
	}
	return readErr
}

// importsMessages reports whether the account's settings ask for the messages of a chunk.
func (im *Importer) importsMessages(chunk *waE2E.HistorySyncNotification) bool {
	switch chunk.GetSyncType() {
	case waE2E.HistorySyncType_INITIAL_BOOTSTRAP, waE2E.HistorySyncType_RECENT:
		return im.conn.Settings().ImportsHistory()
	case waE2E.HistorySyncType_FULL:
		return im.isFull()
	}
	return false
}

// storeOld stores those of a chunk's messages that fit, in the order in which they were written. Duplicates are ignored, in case the chunk
// is imported again.
func (im *Importer) storeOld(ctx context.Context, client *whatsmeow.Client, c *importedChunk, old *messageHeap) error {
	if _, err := im.trimToRoom(ctx, old); err != nil {
		return err
	}
	c.skipped = old.added - len(old.all)

	// Times in history are whole seconds, and the order of storing breaks ties. But a later chunk has the older messages, so each chunk's
	// times are shifted by less than the previous one's, and by less than the millisecond that callers see.
	rank, _ := rankOf(c.announcement)
	shift := time.Duration(math.MaxUint8-rank) * time.Microsecond
	for _, m := range old.all {
		m.Info.Timestamp = m.Info.Timestamp.Add(shift)
	}

	imported := im.receiver.NewImport(client)
	imported.IsFull = im.isFull() || im.recovery.gap.HasExpiredEvents
	imported.UnlinkedAt = im.unlinkedAt()
	if im.recovery.reads(c.announcement) {
		imported.Gap = im.recovery.gap
	}

	for m := range old.oldestFirst() {
		isShown, err := imported.Add(ctx, m, m.Info.Timestamp)
		if err != nil {
			return err
		}
		if isShown {
			c.imported++
		}
	}

	if err := imported.Flush(ctx); err != nil {
		return err
	}
	return im.requester.records.putCutoffs(ctx, client.Store, old.cutoffs)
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

	missed *receive.Missed // receives the names of erased people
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
		if err := b.store.PutPairs(b.ctx, b.pairs); err != nil {
			return err
		}
	}
	if len(b.names) > 0 {
		skipped, err := b.store.PutNames(b.ctx, b.names)
		if err != nil {
			return err
		}
		if err := b.missed.HoldNames(b.ctx, skipped); err != nil {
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
