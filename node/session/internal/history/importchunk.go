package history

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime/debug"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
)

// importedChunk is a chunk that has been read, but isn't marked as done.
type importedChunk struct {
	key               []byte
	announcement      *waE2E.HistorySyncNotification
	imported, skipped int // what it adds to the progress
	isLost            bool
}

// finishChunk imports a chunk, as far as that is possible, and marks it as done or passes it to the recovery. After an error, it must be
// retried.
func (im *Importer) finishChunk(connCtx context.Context, client *whatsmeow.Client, key []byte, chunk *waE2E.HistorySyncNotification) error {
	c := &importedChunk{key: key, announcement: chunk}
	err := im.importChunk(connCtx, client, c)
	if connCtx.Err() != nil || err != nil && !isPermanent(err) {
		return cmp.Or(connCtx.Err(), err)
	}
	if err != nil {
		c.isLost = true
		im.conn.Log.Warn("importing a history chunk failed; skipping the rest of it", "piece", chunk.GetSyncType().String(), "err", err)
	}

	if im.recovery.reads(chunk) {
		return im.hold(connCtx, client, c)
	}
	return im.markDone(connCtx, client, c)
}

// markDone adds a chunk to the progress, and deletes its announcement and then its file.
func (im *Importer) markDone(ctx context.Context, client *whatsmeow.Client, c *importedChunk) (err error) {
	if im.importsMessages(c.announcement) {
		err = im.endChunk(ctx, c)
	} else {
		err = im.store.MarkChunkDone(ctx, c.key)
	}

	if err == nil {
		im.deleteFile(ctx, client, c.announcement)
	}
	return err
}

// errUnreadable means that a chunk was downloaded but can't be read to its end. A retry wouldn't help.
var errUnreadable = errors.New("history chunk is unreadable")

func isPermanent(err error) bool { return errors.Is(err, errUnreadable) || errors.Is(err, ErrGone) }

// importChunk downloads a chunk and stores its content.
func (im *Importer) importChunk(connCtx context.Context, client *whatsmeow.Client, c *importedChunk) (err error) {
	chunk := c.announcement
	var progress *account.HistoryImport
	if im.importsMessages(chunk) {
		before, err := im.beginChunk(connCtx, chunk)
		if err != nil {
			return err
		}
		for _, held := range im.recovery.held {
			before.Imported += held.imported
		}
		progress = &before
	}

	var expected *answer
	if chunk.GetSyncType() == waE2E.HistorySyncType_ON_DEMAND {
		if expected, err = im.requester.expect(connCtx, chunk.GetPeerDataRequestSessionID()); expected == nil {
			return err
		}
	}

	return im.withContent(connCtx, client, chunk, func(ctx context.Context, in io.Reader) error {
		return im.readChunk(ctx, client, c, expected, in, progress)
	})
}

// withContent downloads a chunk and passes it to read, within the node's limits.
func (im *Importer) withContent(
	connCtx context.Context, client *whatsmeow.Client, chunk *waE2E.HistorySyncNotification, read func(context.Context, io.Reader) error,
) (err error) {
	defer func() {
		if r := recover(); r != nil {
			im.conn.Node.Metrics.Panics.Inc()
			err = fmt.Errorf("%w: panic: %v\n%s", errUnreadable, r, debug.Stack())
		}
	}()

	inline := chunk.GetInitialHistBootstrapInlinePayload()
	holder := fair.Holder{Account: int64(im.conn.Hold.Cliente())}
	if inline == nil {
		if err := im.shared.downloads.Acquire(connCtx, holder, 1); err != nil {
			return err
		}
		defer im.shared.downloads.Release(holder, 1)
	}
	ctx, cancel := context.WithTimeout(fair.WithHolder(connCtx, holder), chunkTimeout)
	defer cancel()
	var in io.Reader = bytes.NewReader(inline)
	if inline == nil {
		file, err := im.download(ctx, client, chunk)
		if err != nil {
			return err
		}
		defer file.Close()
		in = file
	}
	if err := im.shared.parses.Acquire(ctx, holder, 1); err != nil {
		return err
	}
	defer im.shared.parses.Release(holder, 1)
	return read(ctx, in)
}
