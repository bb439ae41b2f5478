package history

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waWeb"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/receive"
)

// Chunks arrive newest first, but receivers need the messages of a gap oldest first. So the import of a recent chunk leaves those messages
// out, and holds the chunk: its announcement and its file stay. After the last chunk, those with missed messages are read again in reverse.

// recovery is what one connection knows about the gap. The next connection rebuilds it from the stored announcements.
type recovery struct {
	conn     *conn.Conn
	connCtx  context.Context
	gap      account.Gap
	keywords *receive.ImportedKeywords
	missed   *receive.Missed
	incoming map[types.JID]int // the number of missed incoming messages in each chat

	held    []*importedChunk
	hasLast bool      // the last recent chunk has been read
	readAt  time.Time // when the latest chunk was read, or else when the connection began
	timer   *time.Timer
}

// DelaysOutbox reports whether the outbox must wait, because the gap may have an opt-out that hasn't been applied.
func (im *Importer) DelaysOutbox() bool {
	current := im.conn.Current()
	if !account.WaitsForRecovery(im.conn.Settings().Rules, im.unlinkedAt(), time.Since(current.ConnectedAt)) {
		return false
	}

	im.mu.Lock()
	defer im.mu.Unlock()
	return im.recoveredOn != current.ConnCtx
}

func (im *Importer) releaseOutbox(connCtx context.Context) {
	im.mu.Lock()
	defer im.mu.Unlock()
	im.recoveredOn = connCtx
}

// loadRecovery reads the gap, once for each connection.
func (im *Importer) loadRecovery(connCtx context.Context, client *whatsmeow.Client) error {
	if im.recovery.connCtx == connCtx {
		return nil
	}
	im.recovery.stopTimer()
	im.recovery = new(recovery)

	gap, err := im.store.Gap(connCtx)
	if err != nil {
		return err
	}
	im.recovery = &recovery{
		conn: im.conn, connCtx: connCtx, gap: gap,
		keywords: im.receiver.ImportedKeywords(gap.OptOutsSince),
		missed:   im.receiver.NewMissed(client, gap),
		incoming: make(map[types.JID]int), hasLast: gap.State == account.GapRecovered, readAt: time.Now(),
	}
	if gap.State != account.GapRecovering {
		im.releaseOutbox(connCtx)
	}
	return nil
}

func (r *recovery) stopTimer() {
	if r.timer != nil {
		r.timer.Stop()
	}
}

// reads reports whether a chunk may have messages from the gap. A chunk counts even if it comes after the recovery has ended.
func (r *recovery) reads(chunk *waE2E.HistorySyncNotification) bool {
	kind := chunk.GetSyncType()
	return r.gap.State != "" && (kind == waE2E.HistorySyncType_INITIAL_BOOTSTRAP || kind == waE2E.HistorySyncType_RECENT)
}

// scan makes a visitor show the messages of a chunk to the recovery, and import only those that aren't recovered.
func (r *recovery) scan(ctx context.Context, client *whatsmeow.Client, c *importedChunk, visitor *Visitor) {
	importOld := visitor.Message
	visitor.Message = func(chat types.JID, source *waWeb.WebMessageInfo) error {
		m, err := client.ParseWebMessage(chat, source)
		if err != nil || r.conn.Discards(chat) {
			return nil
		}
		c.hasMissed = c.hasMissed || r.missed.Wants(m)
		if m.Message == nil {
			return nil
		}
		r.keywords.Add(m)

		switch written := m.Info.Timestamp; {
		case r.gap.Recovers(written):
			if !m.Info.IsFromMe {
				r.incoming[chat]++
			}
			return r.missed.Scan(ctx, m)
		case r.gap.Covers(written) && written.After(r.gap.From): // it is too old
			r.gap.HasLoss = true
		}

		if importOld == nil {
			return nil
		}
		return importOld(chat, source)
	}
}

// nextChunk is like Store.NextChunk, but skips the held chunks. It updates their announcements, which a reupload replaces.
func (im *Importer) nextChunk(ctx context.Context, after []byte) (key, announcement []byte, err error) {
	for ; ; after = key {
		key, announcement, err = im.store.NextChunk(ctx, after)
		i := slices.IndexFunc(im.recovery.held, func(c *importedChunk) bool { return bytes.Equal(c.key, key) })
		if err != nil || i < 0 {
			return key, announcement, err
		}
		if err := proto.Unmarshal(announcement, im.recovery.held[i].announcement); err != nil {
			return nil, nil, err
		}
	}
}

// hold keeps a chunk for the end of the recovery. After the last one, that comes immediately, so that a full import doesn't delay it.
func (im *Importer) hold(ctx context.Context, client *whatsmeow.Client, c *importedChunk) error {
	r := im.recovery
	r.held = append(r.held, c)
	r.readAt = time.Now()
	r.hasLast = r.hasLast || c.announcement.GetSyncType() == waE2E.HistorySyncType_RECENT && c.announcement.GetProgress() == 100

	if !r.hasLast {
		return nil
	}
	return im.endRecovery(ctx, client)
}

// watchGap ends the recovery if no more chunks can be expected. Until then, it has the Importer run again at that time. hasReadAll is
// false if a chunk must be retried.
func (im *Importer) watchGap(ctx context.Context, client *whatsmeow.Client, hasReadAll bool) error {
	r := im.recovery
	r.stopTimer()
	if r.gap.State != account.GapRecovering && len(r.held) == 0 {
		return nil
	}

	patience := im.shared.Patience
	if !hasReadAll {
		patience = account.MaxRecoveryWait
	}
	if left := patience - time.Since(r.readAt); left > 0 && !r.hasLast {
		r.timer = time.AfterFunc(left, func() { im.start(true) })
		return nil
	}
	return im.endRecovery(ctx, client)
}

// endRecovery stores the missed messages of the held chunks and the gap's result, and then marks the chunks as done. It can be retried.
func (im *Importer) endRecovery(ctx context.Context, client *whatsmeow.Client) error {
	r := im.recovery
	slices.SortFunc(r.held, func(a, b *importedChunk) int { return bytes.Compare(a.key, b.key) })

	for _, c := range slices.Backward(r.held) {
		if c.hasMissed {
			err := im.withContent(ctx, client, c.announcement, func(ctx context.Context, in io.Reader) error {
				return r.storeMissed(ctx, client, c, in)
			})
			if ctx.Err() != nil || err != nil && !isPermanent(err) {
				return cmp.Or(ctx.Err(), err)
			}
			c.hasMissed = false
			c.isLost = c.isLost || err != nil
			r.gap.Messages += c.recovered
		}
		r.gap.HasLoss = r.gap.HasLoss || c.isLost
	}

	ended := r.gap
	ended.State = account.GapIncomplete
	if r.hasLast && !ended.HasLoss {
		ended.State = account.GapRecovered
	}
	if err := im.store.PutGap(ctx, ended); err != nil {
		return err
	}
	r.gap = ended
	im.releaseOutbox(r.connCtx)

	for len(r.held) > 0 {
		if err := im.markDone(ctx, client, r.held[0]); err != nil {
			return err
		}
		r.held = slices.Delete(r.held, 0, 1)
	}
	return nil
}

// storeMissed reads a chunk again, and stores its missed messages, edits and deletions.
func (r *recovery) storeMissed(ctx context.Context, client *whatsmeow.Client, c *importedChunk, in io.Reader) error {
	wanted := messageHeap{limit: fullLimit, cutoffs: make(cutoffs)}
	readErr := messageVisitor(func(chat types.JID, source *waWeb.WebMessageInfo) error {
		if m, err := client.ParseWebMessage(chat, source); err == nil && !r.conn.Discards(chat) && r.missed.Wants(m) {
			wanted.add(m)
		}
		return nil
	}).Read(ctx, in)
	r.gap.HasLoss = r.gap.HasLoss || wanted.added > len(wanted.all)

	var secrets []wastore.MessageSecretInsert // the first reading skips those of an erased person who has written again
	c.recovered = 0
	for m := range wanted.oldestFirst() {
		isRecovered, err := r.missed.Store(ctx, m)
		if err != nil {
			return err
		}
		if isRecovered {
			c.recovered++
		}
		if secret := m.SourceWebMsg.GetMessageSecret(); isRecovered && len(secret) > 0 && len(secret) <= maxToken {
			secrets = append(secrets, wastore.MessageSecretInsert{Chat: m.Info.Chat, Sender: m.Info.Sender, ID: m.Info.ID, Secret: secret})
		}
	}
	if err := client.Store.MsgSecrets.PutMessageSecrets(ctx, secrets); err != nil {
		return err
	}

	if readErr != nil {
		return fmt.Errorf("%w: %w", errUnreadable, readErr)
	}
	return nil
}

// messageVisitor returns a Visitor that ignores everything but messages.
func messageVisitor(visit func(types.JID, *waWeb.WebMessageInfo) error) Visitor {
	return Visitor{
		Message: visit,
		Pair:    func(wastore.LIDMapping) error { return nil },
		Name:    func(types.JID, string) error { return nil },
		Token:   func(wastore.PrivacyToken) error { return nil },
		Secret:  func(wastore.MessageSecretInsert) error { return nil },
		Salt:    func([]byte) error { return nil },
		Timer:   func(types.JID, uint32, int64) error { return nil },
	}
}
