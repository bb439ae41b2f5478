package history

import (
	"bytes"
	"context"
	"slices"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waWeb"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/receive"
)

// Chunks arrive newest first, but receivers need the messages of a gap oldest first. So the import of a recent chunk passes those messages
// to receive.Missed, and holds the chunk: its announcement and its file stay until the messages are stored.

// Beyond these limits, missed messages are stored without waiting for older ones.
const (
	maxHeldBytes = 32 << 20
	maxHeldTime  = account.MaxRecoveryWait - time.Minute // so that the outbox resumes after their opt-outs
)

// recovery is what one connection knows about the gap. The next connection rebuilds it from the stored announcements.
type recovery struct {
	conn     *conn.Conn
	connCtx  context.Context
	gap      account.Gap
	keywords *receive.ImportedKeywords
	missed   *receive.Missed
	incoming map[types.JID]int // the number of missed incoming messages in each chat

	sequence  chunkSequence
	held      []*importedChunk
	heldBytes int
	beganAt   time.Time
	readAt    time.Time // when the latest chunk was read, or else beganAt
	timer     *time.Timer
}

// hasAll reports whether no more chunks are expected.
func (r *recovery) hasAll() bool {
	return r.gap.State == account.GapRecovered || r.sequence.isComplete()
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
	var sequence chunkSequence
	if gap.State == account.GapIncomplete {
		if err := im.requester.records.getOfLink(connCtx, client.Store, "sequence", &sequence); err != nil {
			return err
		}
	}

	im.recovery = &recovery{
		conn: im.conn, connCtx: connCtx, gap: gap,
		keywords: im.receiver.ImportedKeywords(gap.OptOutsSince),
		missed:   im.receiver.NewMissed(client, gap),
		incoming: make(map[types.JID]int), sequence: sequence, beganAt: time.Now(), readAt: time.Now(),
	}
	if !gap.ExpectsChunks(time.Now()) {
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

// scan makes a visitor add the messages that concern the gap to wanted, and import only those that aren't recovered.
func (r *recovery) scan(client *whatsmeow.Client, visitor *Visitor, wanted *messageHeap) {
	importOld := visitor.Message
	visitor.Message = func(chat types.JID, source *waWeb.WebMessageInfo) error {
		m, err := client.ParseWebMessage(chat, source)
		if err != nil || r.conn.Discards(chat) {
			return nil
		}
		if r.missed.Wants(m) {
			wanted.add(m)
		}
		if m.Message == nil {
			return nil
		}
		r.keywords.Add(m)

		switch written := m.Info.Timestamp; {
		case r.gap.Recovers(written):
			if !m.Info.IsFromMe {
				r.incoming[chat]++
			}
			return nil
		case r.gap.Covers(written) && written.After(r.gap.From): // it is too old
			r.gap.HasLoss = true
		}

		if importOld == nil {
			return nil
		}
		return importOld(chat, source)
	}
}

// holdMessages passes on the messages that scan has found in a chunk.
func (r *recovery) holdMessages(ctx context.Context, c *importedChunk, wanted *messageHeap, unread map[types.JID]uint64) error {
	rank, _ := rankOf(c.announcement)
	size, err := r.missed.Hold(ctx, rank, wanted.oldestFirst(), unread)
	r.heldBytes += size
	r.gap.HasLoss = r.gap.HasLoss || wanted.added > len(wanted.all)
	return err
}

// nextChunk is like Store.NextChunk, but skips the held chunks.
func (im *Importer) nextChunk(ctx context.Context, after []byte) (key, announcement []byte, err error) {
	for ; ; after = key {
		key, announcement, err = im.store.NextChunk(ctx, after)
		if err != nil || !slices.ContainsFunc(im.recovery.held, func(c *importedChunk) bool { return bytes.Equal(c.key, key) }) {
			return key, announcement, err
		}
	}
}

// hold keeps a chunk for the end of the recovery. After the last one, that comes immediately, so that a full import doesn't delay it.
func (im *Importer) hold(ctx context.Context, client *whatsmeow.Client, c *importedChunk) error {
	r := im.recovery
	r.held = append(r.held, c)
	r.readAt = time.Now()
	r.sequence.add(c.announcement)
	r.gap.HasLoss = r.gap.HasLoss || c.isLost

	switch {
	case r.hasAll():
		return im.endRecovery(ctx, client)
	case r.heldBytes > maxHeldBytes:
		return im.storeMissed(ctx)
	}
	return nil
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
	left := patience - time.Since(r.readAt)
	if left <= 0 || r.hasAll() {
		return im.endRecovery(ctx, client)
	}

	if untilStoring := maxHeldTime - time.Since(r.beganAt); untilStoring > 0 {
		left = min(left, untilStoring)
	} else if r.gap.State == account.GapRecovering {
		if err := im.storeMissed(ctx); err != nil {
			return err
		}
	}
	r.timer = time.AfterFunc(left, func() { im.start(true) })
	return nil
}

// endRecovery stores the missed messages of the held chunks and the gap's result, and then marks the chunks as done. It can be retried.
func (im *Importer) endRecovery(ctx context.Context, client *whatsmeow.Client) error {
	r := im.recovery
	if err := im.storeMissed(ctx); err != nil {
		return err
	}
	if !r.hasAll() { // the phone may send the rest to a later connection
		if err := im.requester.records.setOfLink(ctx, client.Store, "sequence", r.sequence); err != nil {
			return err
		}
	}

	ended := r.gap
	ended.State = account.GapIncomplete
	if r.hasAll() && !ended.HasLoss {
		ended.State = account.GapRecovered
	}
	if err := im.store.PutGap(ctx, ended); err != nil {
		return err
	}
	r.gap = ended
	if r.hasAll() { // otherwise the outbox waits for the rest, up to account.MaxRecoveryWait
		im.releaseOutbox(r.connCtx)
	}

	slices.SortFunc(r.held, func(a, b *importedChunk) int { return bytes.Compare(a.key, b.key) })
	for len(r.held) > 0 {
		if err := im.markDone(ctx, client, r.held[0]); err != nil {
			return err
		}
		r.held = slices.Delete(r.held, 0, 1)
	}
	return nil
}

// storeMissed stores the messages of the held chunks, within the node's limit on imports.
func (im *Importer) storeMissed(ctx context.Context) error {
	r := im.recovery
	if r.heldBytes == 0 {
		return nil
	}

	holder := fair.Holder{Account: int64(im.conn.Hold.Cliente())}
	if err := im.shared.parses.Acquire(ctx, holder, 1); err != nil {
		return err
	}
	defer im.shared.parses.Release(holder, 1)

	result, err := r.missed.Flush(ctx)
	if err != nil {
		return err
	}
	r.heldBytes = 0
	r.gap.Messages += result.Messages
	r.gap.HasLoss = r.gap.HasLoss || result.HasLoss
	if len(r.held) > 0 {
		r.held[0].imported += result.Messages
	}
	return nil
}
