package history

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"runtime/debug"
	"sync"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/receive"
	"session-manager/node/session/internal/resolve"
)

// A phone announces each piece of the account's history in a message. WhatsApp considers the message delivered before a
// handler has seen it, so the announcement is stored first. This owner or a later one imports the piece in the background.

// Store stores the announcements of history chunks, and the names that the chunks contain.
type Store interface {
	// PutPiece stores the announcement of a piece of history. Duplicates are ignored.
	PutPiece(ctx context.Context, p account.Piece) error
	// HasPieces reports whether Device found such announcements.
	HasPieces() bool
	// NextPiece returns the first announcement after a key, and its own key. Both are nil if there is none.
	NextPiece(ctx context.Context, after []byte) (key, announcement []byte, err error)
	// TookPiece deletes the announcement with that key.
	TookPiece(ctx context.Context, key []byte) error
	// PutNames stores the names that people have chosen for themselves.
	PutNames(ctx context.Context, names map[types.JID]string) error
}

// Shared holds what the imports of all accounts of a node share.
type Shared struct {
	dir string
	// Semaphores: the node downloads one chunk at a time, which may take long, and reads one at a time.
	downloads, readings chan struct{}
}

// NewShared returns a Shared that keeps downloads in dir, or in the system's temporary directory if dir is "".
func NewShared(dir string) *Shared {
	return &Shared{dir: dir, downloads: make(chan struct{}, 1), readings: make(chan struct{}, 1)}
}

// Importer imports the history of one account in the background. It has a goroutine only while there are chunks to import. It is safe
// for concurrent use.
type Importer struct {
	conn     *conn.Conn
	store    Store
	shared   *Shared
	timers   *resolve.Timers
	receiver *receive.Receiver

	work sync.WaitGroup // the goroutine that imports
	more chan struct{}  // capacity 1: there is a new chunk

	mu     sync.Mutex // guards the fields below; acquired before conn's lock
	wanted bool       // the store may have chunks
	taking bool       // a goroutine is importing
	ended  bool       // no more imports start
}

// NewImporter returns the Importer of an account.
func NewImporter(c *conn.Conn, store Store, shared *Shared, timers *resolve.Timers, receiver *receive.Receiver) *Importer {
	return &Importer{conn: c, store: store, shared: shared, timers: timers, receiver: receiver, more: make(chan struct{}, 1)}
}

// Load checks whether a previous owner has left chunks to import. Call it after the device has been loaded.
func (im *Importer) Load() {
	found := im.store.HasPieces()
	im.mu.Lock()
	defer im.mu.Unlock()
	im.wanted = im.wanted || found
}

// Resume continues the import after a login, if chunks are left.
func (im *Importer) Resume() { im.start(false) }

const (
	// pieceTimeout bounds the import of one piece. Downloads of other accounts wait for it.
	pieceTimeout = 30 * time.Minute
	// minPiecePause and maxPiecePause bound the pause after a failed download, which doubles each time.
	minPiecePause, maxPiecePause = 10 * time.Second, 10 * time.Minute
)

// pieceOrder lists the kinds of pieces that are imported, and their order. The latest chats come first.
var pieceOrder = map[waE2E.HistorySyncType]byte{
	waE2E.HistorySyncType_INITIAL_BOOTSTRAP: 1, waE2E.HistorySyncType_NON_BLOCKING_DATA: 2,
	waE2E.HistorySyncType_PUSH_NAME: 3, waE2E.HistorySyncType_RECENT: 4,
}

// HandleNotification stores the announcement of a piece, and starts the import. It returns false if WhatsApp must deliver the
// announcement again.
func (im *Importer) HandleNotification(link context.Context, info *types.MessageInfo, piece *waE2E.HistorySyncNotification) bool {
	turn, isTaken := pieceOrder[piece.GetSyncType()]
	if !isTaken {
		return true
	}
	text, err := proto.Marshal(piece)
	if err != nil {
		im.conn.Log.Error("a piece of history cannot be written down", "err", err) // impossible, as it was just unmarshalled
		return true
	}
	if !im.conn.Persist(func() error {
		return im.store.PutPiece(link, account.Piece{ID: info.ID, Turn: turn, Announcement: text})
	}) {
		return false
	}
	im.start(true)
	return true
}

// start starts to import the stored pieces, unless an import is running. found means that there is a new one.
func (im *Importer) start(found bool) {
	im.mu.Lock()
	defer im.mu.Unlock()
	if im.wanted = im.wanted || found; found {
		select {
		case im.more <- struct{}{}:
		default:
		}
	}
	if im.wanted && !im.taking && !im.ended {
		im.taking = true
		im.work.Go(im.keepTaking)
	}
}

// keepTaking imports pieces until the store has none or the connection ends. The next connection continues.
func (im *Importer) keepTaking() {
	for pause := minPiecePause; ; {
		im.mu.Lock()
		now := im.conn.Current()
		link, client := now.ConnCtx, now.Client
		if !im.wanted || client == nil || link.Err() != nil {
			im.taking = false
			im.mu.Unlock()
			return
		}
		im.wanted = false
		im.mu.Unlock()
		if im.takeAll(link, client) {
			pause = minPiecePause
			continue
		}
		im.mu.Lock()
		im.wanted = true
		im.mu.Unlock()
		select {
		case <-link.Done():
		case <-im.more:
		case <-time.After(pause):
		}
		pause = min(2*pause, maxPiecePause)
	}
}

// Close waits for the import to stop. The session's context has ended.
func (im *Importer) Close() {
	im.mu.Lock()
	im.ended = true
	im.mu.Unlock()
	im.work.Wait()
}

// takeAll imports the stored pieces one by one. It returns false if some must be retried.
func (im *Importer) takeAll(link context.Context, client *whatsmeow.Client) bool {
	complete := true
	for last := []byte(nil); ; {
		key, text, err := im.store.NextPiece(link, last)
		if err != nil {
			return false // the store has logged it
		}
		if key == nil {
			return complete
		}
		last = key
		var piece waE2E.HistorySyncNotification
		if err = proto.Unmarshal(text, &piece); err == nil {
			err = im.takePiece(link, client, &piece)
		}
		if link.Err() != nil {
			return false
		}
		kind := piece.GetSyncType().String()
		if err != nil && !isFinal(err) {
			im.conn.LogLimiter.Log(im.conn.Log, slog.LevelWarn,
				"a piece of the account's history was not downloaded, trying again", err, "piece", kind)
			complete = false
			continue
		}
		if err != nil {
			im.conn.Log.Warn("a piece of the account's history was not taken, or not all of it", "piece", kind, "err", err)
		}
		if err := im.store.TookPiece(link, key); err != nil {
			return false
		}
	}
}

// errPiece means that a piece was downloaded but can't be read to its end. A retry wouldn't help.
var errPiece = errors.New("it cannot be read")

func isFinal(err error) bool { return errors.Is(err, errPiece) || errors.Is(err, ErrGone) }

// takePiece downloads a piece and stores its content.
func (im *Importer) takePiece(link context.Context, client *whatsmeow.Client, piece *waE2E.HistorySyncNotification) (err error) {
	defer func() {
		if r := recover(); r != nil {
			im.conn.Node.Metrics.Panics.Inc()
			err = fmt.Errorf("%w: panic: %v\n%s", errPiece, r, debug.Stack())
		}
	}()
	within := piece.GetInitialHistBootstrapInlinePayload()
	if within == nil {
		release, err := acquire(link, im.shared.downloads)
		if err != nil {
			return err
		}
		defer release()
	}
	ctx, cancel := context.WithTimeout(link, pieceTimeout)
	defer cancel()
	var in io.Reader = bytes.NewReader(within)
	if within == nil {
		file, err := im.download(ctx, client, piece)
		if err != nil {
			return err
		}
		defer file.Close()
		in = file
	}
	release, err := acquire(ctx, im.shared.readings)
	if err != nil {
		return err
	}
	defer release()
	return im.readPiece(ctx, client, piece, in)
}

// acquire takes the semaphore. The caller must call release.
func acquire(ctx context.Context, sem chan struct{}) (release func(), err error) {
	select {
	case sem <- struct{}{}:
		return func() { <-sem }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (im *Importer) download(ctx context.Context, client *whatsmeow.Client, piece *waE2E.HistorySyncNotification) (io.ReadCloser, error) {
	to, err := conn.MediaHosts(ctx, client, false)
	if err != nil {
		return nil, err
	}
	return Download(ctx, im.conn.HTTP, to.Hosts, piece, im.shared.dir)
}
