package history

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// beginChunk returns the progress before a chunk with messages. It first stores the chunk's arrival, because the download may fail.
func (im *Importer) beginChunk(ctx context.Context, chunk *waE2E.HistorySyncNotification) (account.HistoryImport, error) {
	p, err := im.store.Progress(ctx)
	isFirstFull := !p.HasFullChunk && chunk.GetSyncType() == waE2E.HistorySyncType_FULL
	if err != nil || p.State != "" && !isFirstFull {
		return p, err
	}

	p.State = account.HistoryImporting
	p.HasFullChunk = isFirstFull
	p.UpdatedAt = time.Now()
	return p, im.storeProgress(ctx, p, nil)
}

// endChunk adds a chunk with messages to the progress, and marks it as done.
func (im *Importer) endChunk(ctx context.Context, c *importedChunk) error {
	p, err := im.store.Progress(ctx)
	if err != nil {
		return err
	}

	p.Imported += c.imported
	p.Skipped += c.skipped
	p.HasLostChunk = p.HasLostChunk || c.isLost
	return im.storeProgress(ctx, afterChunk(p, c.announcement, im.isFull(), time.Now()), c.key)
}

// afterChunk returns the progress once a chunk is imported. isFull reports whether the account has asked for the full history.
func afterChunk(p account.HistoryImport, chunk *waE2E.HistorySyncNotification, isFull bool, now time.Time) account.HistoryImport {
	endsRecent := chunk.GetProgress() == 100 && chunk.GetSyncType() == waE2E.HistorySyncType_RECENT
	endsFull := chunk.GetProgress() == 100 && chunk.GetSyncType() == waE2E.HistorySyncType_FULL
	hasEnded := endsFull || endsRecent && !isFull || p.State == account.HistoryDone

	switch {
	case hasEnded && p.HasLostChunk:
		p.State = account.HistoryStalled
	case hasEnded:
		p.State = account.HistoryDone
	default:
		p.State = account.HistoryImporting
		p.HasAllRecent = p.HasAllRecent || endsRecent
	}
	p.UpdatedAt = now
	return p
}

// storeProgress stores the progress, and the event of a full import. Unless chunkKey is nil, the same commit marks that chunk as done, so
// that no message is counted twice.
func (im *Importer) storeProgress(ctx context.Context, p account.HistoryImport, chunkKey []byte) error {
	var payloads [][]byte
	if im.isFull() {
		payloads = append(payloads, payload.NewHistoryImport(p).JSON())
	}

	return im.events.PutWith(ctx, account.EventSessionHistory, func(ctx context.Context) ([][]byte, error) {
		if chunkKey != nil {
			if err := im.store.MarkChunkDone(ctx, chunkKey); err != nil {
				return nil, err
			}
		}
		return payloads, im.store.PutProgress(ctx, p)
	})
}

// watchSilence stores the event with which a full import ends when the phone sends no more. Until then, it has the Importer run again at
// that time. Readers of the progress don't depend on it, because they use account.HistoryImport.At.
func (im *Importer) watchSilence(ctx context.Context) error {
	if !im.isFull() {
		return nil
	}
	p, err := im.store.Progress(ctx)
	if err != nil || p.State != account.HistoryImporting {
		return err
	}

	if ended := p.At(time.Now()); ended.State != p.State {
		return im.storeProgress(ctx, ended, nil)
	}
	im.stopWatching()
	im.stopWatching = time.AfterFunc(time.Until(p.UpdatedAt.Add(account.HistoryPatience)), func() { im.start(true) }).Stop
	return nil
}

func (im *Importer) isFull() bool { return im.conn.Settings().History == account.HistoryFull }
