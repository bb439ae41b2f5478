package history

import (
	"context"
	"errors"
	"io"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/node/media/transfer"
	"session-manager/node/session/internal/conn"
)

// deleteTimeout limits the request that deletes an imported chunk from the media hosts. It is short because the request delays the next
// import. A timeout is harmless, since the file expires after a few weeks.
const deleteTimeout = 3 * time.Second

var errAwaitingReupload = errors.New("the media hosts have lost the chunk, and the phone was asked to upload it again")

// download returns a chunk from WhatsApp's media hosts.
func (im *Importer) download(ctx context.Context, client *whatsmeow.Client, chunk *waE2E.HistorySyncNotification) (io.ReadCloser, error) {
	media, err := conn.MediaHosts(ctx, client, false)
	if err != nil {
		return nil, err
	}

	file, err := Download(ctx, im.conn.HTTP, media.Hosts, chunk, im.shared.dir)
	if errors.Is(err, transfer.ErrGone) && chunk.GetOriginalMessageID() != "" { // release 1.0 stores no ID
		return nil, im.requestReupload(ctx, client, chunk, err)
	}
	return file, err
}

// requestReupload asks the phone once for a lost chunk. It returns a temporary error while the phone may still answer, and then errLost.
func (im *Importer) requestReupload(
	ctx context.Context, client *whatsmeow.Client, chunk *waE2E.HistorySyncNotification, errLost error,
) error {
	id := chunk.GetOriginalMessageID()
	im.mu.Lock()
	askedAt, hasAsked := im.reuploads[id]
	if !hasAsked {
		im.reuploads[id] = time.Now()
	}
	im.mu.Unlock()

	switch {
	case !hasAsked:
		if err := client.SendHistorySyncServerErrorReceipt(ctx, id, chunk.GetMediaKey()); err != nil {
			im.forgetReupload(chunk)
			return err
		}
	case time.Since(askedAt) >= im.shared.Patience:
		return errLost
	}
	return errAwaitingReupload
}

// awaitsReupload reports whether an announcement answers requestReupload.
func (im *Importer) awaitsReupload(chunk *waE2E.HistorySyncNotification) bool {
	im.mu.Lock()
	defer im.mu.Unlock()
	_, ok := im.reuploads[chunk.GetOriginalMessageID()]
	return ok
}

func (im *Importer) forgetReupload(chunk *waE2E.HistorySyncNotification) {
	im.mu.Lock()
	defer im.mu.Unlock()
	delete(im.reuploads, chunk.GetOriginalMessageID())
}

// deleteFile tries to delete a chunk from the media hosts, as other clients do.
func (im *Importer) deleteFile(ctx context.Context, client *whatsmeow.Client, chunk *waE2E.HistorySyncNotification) {
	im.forgetReupload(chunk)
	if chunk.GetDirectPath() == "" {
		return
	}

	if chunk.GetEncHandle() != "" {
		if nonce, err := im.store.Nonce(ctx); err == nil && nonce != "" {
			ctx = conn.WithMediaNonce(ctx, nonce)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, deleteTimeout)
	defer cancel()

	media, err := conn.MediaHosts(ctx, client, false)
	if len(media.Hosts) > 0 { // whatsmeow panics otherwise
		err = client.DeleteMedia(ctx, whatsmeow.MediaHistory, chunk.GetDirectPath(), chunk.GetFileEncSHA256(), chunk.GetEncHandle())
	}
	if err != nil {
		im.conn.Log.Debug("deleting a history chunk failed") // the error may contain the hosts' credentials
	}
}
