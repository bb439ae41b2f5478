package history

import (
	"context"
	"log/slog"
	"math"
	"sync"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/lifecycle"
	"session-manager/node/session/internal/receive"
	"session-manager/node/session/internal/resolve"
)

// A phone announces each chunk of the account's history in a message. WhatsApp considers the message delivered before a
// handler has seen it, so the announcement is stored first. This owner or a later one imports the chunk in the
// background.

// Store stores the announcements of history chunks, and the names that the chunks contain.
type Store interface {
	// PutChunk stores the announcement of a chunk. Duplicates are ignored.
	PutChunk(ctx context.Context, p account.HistoryChunk) error
	// HasChunks reports whether there were stored announcements when the device was loaded.
	HasChunks() bool
	// NextChunk returns the first announcement after a key, and its own key. Both are nil if there is none.
	NextChunk(ctx context.Context, after []byte) (key, announcement []byte, err error)
	// MarkChunkDone deletes the announcement with that key.
	MarkChunkDone(ctx context.Context, key []byte) error
	// Nonce returns the secret with which the device deletes chunks from the media hosts, or "" if the phone has sent none.
	Nonce(ctx context.Context) (string, error)
	PutNonce(ctx context.Context, nonce string) error
	// Progress returns the progress of the import, which is zero if none has begun since the last link.
	Progress(ctx context.Context) (account.HistoryImport, error)
	PutProgress(ctx context.Context, p account.HistoryImport) error
	// PutPairs stores pairs of a LID and a phone number, except those of erased people.
	PutPairs(ctx context.Context, pairs []wastore.LIDMapping) error
	// SetUnlinking says how the last link ended, so that the next one stores a gap.
	SetUnlinking(u account.Unlinking)
	// Gap returns the gap that the current link has ended, which is zero if there is none.
	Gap(ctx context.Context) (account.Gap, error)
	PutGap(ctx context.Context, g account.Gap) error
	// PutNames stores the names that people have chosen for themselves, except for those of erased people, which it returns.
	PutNames(ctx context.Context, names map[types.JID]string) (skipped map[types.JID]string, err error)
}

// Shared holds what the imports of all accounts of a node share.
type Shared struct {
	// Patience is how long the phone may take to send the next chunk of a gap, or to upload a chunk again. Tests change it.
	Patience time.Duration

	dir       string
	downloads *fair.Pool
	parses    *fair.Pool // has one slot, because parsing loads the CPU and the store
}

// NewShared returns a Shared that keeps downloads in dir, or in the system's temporary directory if dir is "".
func NewShared(dir string) *Shared {
	return &Shared{Patience: 2 * time.Minute, dir: dir, downloads: fair.NewPool(maxDownloads), parses: fair.NewPool(1)}
}

// Config holds the dependencies of an Importer.
type Config struct {
	Store     Store
	Chats     ChatStore
	Shared    *Shared
	Timers    *resolve.Timers
	Subjects  *resolve.Subjects
	Receiver  *receive.Receiver
	Requester *Requester
	Events    EventStore
	// UnlinkedAt returns the current account.Snapshot.UnlinkedAt.
	UnlinkedAt func() time.Time
}

// Importer imports the history of one account in the background. It has a goroutine only while there are chunks to import. It is safe
// for concurrent use.
type Importer struct {
	conn      *conn.Conn
	store     Store
	chats     ChatStore
	shared    *Shared
	timers    *resolve.Timers
	subjects  *resolve.Subjects
	receiver  *receive.Receiver
	requester *Requester
	events    EventStore

	unlinkedAt func() time.Time

	work         sync.WaitGroup // the import goroutine
	wake         chan struct{}  // capacity 1: signals a new chunk
	stopWatching func() bool    // stops the timer of watchSilence; used only by that goroutine, and after it
	recovery     *recovery      // used like stopWatching

	mu      sync.Mutex // guards the fields below; acquired before conn's lock
	pending bool       // the store may have chunks
	running bool       // a goroutine is importing
	closed  bool       // no more imports start

	recoveredOn context.Context      // the last connection on which no gap was left to recover
	reuploads   map[string]time.Time // when the phone was asked to upload a chunk again, by the ID of its announcement
}

// NewImporter returns the Importer of an account.
func NewImporter(c *conn.Conn, cfg Config) *Importer {
	return &Importer{
		conn: c, store: cfg.Store, chats: cfg.Chats, shared: cfg.Shared, timers: cfg.Timers, subjects: cfg.Subjects, receiver: cfg.Receiver,
		requester: cfg.Requester, events: cfg.Events, unlinkedAt: cfg.UnlinkedAt, wake: make(chan struct{}, 1),
		stopWatching: func() bool { return false }, recovery: new(recovery), reuploads: make(map[string]time.Time),
	}
}

// Load checks whether a previous owner has left chunks to import, and prepares the next link. Call it after the device has been loaded.
func (im *Importer) Load(last account.Snapshot) {
	isLogout := last.Unlinked == account.LoggedOut || last.Unlinked.Code == lifecycle.CodeUnconfirmed
	im.store.SetUnlinking(account.Unlinking{LinkedAt: last.RelinkedAt, At: last.UnlinkedAt, IsLogout: isLogout})

	found := im.store.HasChunks()
	im.mu.Lock()
	defer im.mu.Unlock()
	im.pending = im.pending || found
}

// Resume continues the import after a login, if chunks are left or more may come.
func (im *Importer) Resume() { im.start(im.isFull() || !im.unlinkedAt().IsZero()) }

const (
	// chunkTimeout bounds the import of one chunk, which holds a download slot until it ends.
	chunkTimeout = 30 * time.Minute
	// minBackoff and maxBackoff bound the delay after a failed download, which doubles each time.
	minBackoff, maxBackoff = 2 * time.Second, 10 * time.Minute
)

// chunkOrder lists the kinds of chunks that are imported, and their order. A caller is waiting for an answer, so it comes first,
// followed by the latest chats.
var chunkOrder = map[waE2E.HistorySyncType]byte{
	waE2E.HistorySyncType_ON_DEMAND: 0, waE2E.HistorySyncType_INITIAL_BOOTSTRAP: 1, waE2E.HistorySyncType_NON_BLOCKING_DATA: 2,
	waE2E.HistorySyncType_PUSH_NAME: 3, waE2E.HistorySyncType_RECENT: 4, waE2E.HistorySyncType_FULL: firstFullRank,
}

const firstFullRank = 64

// rankOf returns a chunk's place in the order of importing, and whether its kind is imported. Each chunk with messages is older than the
// one before, whose cutoffs apply to it.
func rankOf(chunk *waE2E.HistorySyncNotification) (rank byte, ok bool) {
	rank, ok = chunkOrder[chunk.GetSyncType()]
	switch chunk.GetSyncType() {
	case waE2E.HistorySyncType_RECENT:
		rank += byte(min(chunk.GetChunkOrder(), uint32(firstFullRank-1-rank)))
	case waE2E.HistorySyncType_FULL:
		rank += byte(min(chunk.GetChunkOrder(), uint32(math.MaxUint8-rank)))
	}
	return rank, ok
}

// HandleNotification stores the announcement of a chunk and starts the import. It returns false if WhatsApp must
// deliver the announcement again.
func (im *Importer) HandleNotification(connCtx context.Context, info *types.MessageInfo, chunk *waE2E.HistorySyncNotification) bool {
	order, ok := rankOf(chunk)
	if !ok || chunk.GetSyncType() == waE2E.HistorySyncType_FULL && !im.isFull() {
		return true
	}

	stored := account.HistoryChunk{ID: info.ID, Priority: order, IsReupload: im.awaitsReupload(chunk)}
	if stored.IsReupload {
		stored.ID = chunk.GetOriginalMessageID()
	}
	chunk = proto.CloneOf(chunk)
	chunk.OriginalMessageID = &stored.ID // for requestReupload

	var err error
	if stored.Announcement, err = proto.Marshal(chunk); err != nil {
		im.conn.Log.Error("marshaling a history announcement failed", "err", err) // can't happen: the message was just unmarshaled
		return true
	}
	if !im.conn.Persist(func() error { return im.store.PutChunk(connCtx, stored) }) {
		return false
	}

	im.start(true)
	return true
}

// start starts importing the stored chunks, unless an import is running. found reports whether there is a new chunk.
func (im *Importer) start(found bool) {
	im.mu.Lock()
	defer im.mu.Unlock()
	if im.pending = im.pending || found; found {
		select {
		case im.wake <- struct{}{}:
		default:
		}
	}
	if im.pending && !im.running && !im.closed {
		im.running = true
		im.work.Go(im.run)
	}
}

// run imports chunks until none is left or the connection ends. Resume continues on the next connection.
func (im *Importer) run() {
	for backoff := minBackoff; ; {
		im.mu.Lock()
		current := im.conn.Current()
		connCtx, client := current.ConnCtx, current.Client
		if !im.pending || client == nil || connCtx.Err() != nil {
			im.running = false
			im.mu.Unlock()
			return
		}
		im.pending = false
		im.mu.Unlock()

		complete := im.loadRecovery(connCtx, client) == nil && im.importAll(connCtx, client)
		if im.watchGap(connCtx, client, complete) == nil && im.watchSilence(connCtx) == nil && complete {
			backoff = minBackoff
			continue
		}
		im.mu.Lock()
		im.pending = true
		im.mu.Unlock()
		select {
		case <-connCtx.Done():
		case <-im.wake:
		case <-time.After(backoff):
			backoff = min(2*backoff, maxBackoff)
		}
	}
}

// Close waits for the import to stop. The caller must have canceled the session's context.
func (im *Importer) Close() {
	im.mu.Lock()
	im.closed = true
	im.mu.Unlock()
	im.work.Wait()
	im.stopWatching()
	im.recovery.stopTimer()
}

// importAll imports the stored chunks one by one. It returns false if some must be retried.
func (im *Importer) importAll(connCtx context.Context, client *whatsmeow.Client) bool {
	complete := true
	for failed := []byte(nil); ; { // each round starts over, so that an answer overtakes the rest of a long import
		key, announcement, err := im.nextChunk(connCtx, failed)
		if err != nil {
			return false // the store has logged it
		}
		if key == nil {
			return complete
		}

		var chunk waE2E.HistorySyncNotification
		if err = proto.Unmarshal(announcement, &chunk); err == nil {
			err = im.finishChunk(connCtx, client, key, &chunk)
		}
		if connCtx.Err() != nil {
			return false
		}
		if err != nil {
			im.conn.LogLimiter.Log(im.conn.Log, slog.LevelWarn,
				"downloading a history chunk failed; retrying", err, "piece", chunk.GetSyncType().String())
			if im.importsMessages(&chunk) || im.recovery.reads(&chunk) { // importing older messages first could leave a gap
				return false
			}
			complete = false
			failed = key
		}
	}
}
