package media

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/lib/fair"
	"session-manager/node/lib/lograte"
	"session-manager/node/lib/netguard"
	"session-manager/node/lib/tally"
	"session-manager/node/media/cache"
	"session-manager/node/media/convert"
	"session-manager/node/media/spool"
	"session-manager/node/media/transcribe"
	"session-manager/node/media/transfer"
	"session-manager/node/session/internal/conn"
)

// Config holds a node's settings for files.
type Config struct {
	Dir        string           // directory for downloads; "" for the system's temporary directory
	Spool      *spool.Spool     // holds files in transit; nil for one in Dir
	MaxSize    int64            // maximum size of a file in bytes; 0 for 100 MB
	CacheSize  int64            // bytes of received files that are kept in Dir; 0 for none
	Guard      netguard.Guard   // restricts the addresses of callers' URLs
	Converters convert.Programs // optional

	Transcriber *transcribe.Client // optional

	Node string       // the node's name in failures; "" if it runs alone
	Log  *slog.Logger // required with Node
}

// Shared holds what the transfers of all accounts of a node share. It is safe for concurrent use.
type Shared struct {
	Config   Config
	Fetcher  *transfer.Client // fetches the files that callers name by URL
	Previews *Previews

	node      *conn.Node
	uploaded  *uploadCache
	fetches   *fair.Pool
	uploads   *fair.Pool
	downloads *fair.Pool
	converter *convert.Converter
	lanes     map[convert.Lane]*fair.Pool // for running converters
	cache     *cache.Cache                // downloaded files
	throttle  lograte.Limiter
}

// NewShared opens the cache of received files. The caller must call Close.
func NewShared(node *conn.Node, cfg Config) (*Shared, error) {
	if cfg.MaxSize = cmp.Or(cfg.MaxSize, 100e6); cfg.Spool == nil {
		cfg.Spool = spool.New(cfg.Dir, 20*cfg.MaxSize)
	}
	cacheDir := ""
	if cfg.Dir != "" {
		cacheDir = filepath.Join(cfg.Dir, "media-cache")
	}
	received, err := cache.New(cacheDir, cfg.CacheSize)
	if err != nil {
		return nil, err
	}
	return &Shared{
		Config: cfg, Fetcher: NewFetcher(cfg.Guard), node: node, uploaded: newUploadCache(), cache: received,
		fetches:   fair.NewPool(maxFetches).WithAccountLimit(maxFetchesPerAccount),
		uploads:   fair.NewPool(maxUploads).WithAccountLimit(MaxUploadsPerAccount),
		downloads: fair.NewPool(maxDownloads).WithAccountLimit(maxDownloadsPerAccount),
		Previews:  newPreviews(), lanes: newLanes(),
		converter: &convert.Converter{Programs: cfg.Converters, Spool: cfg.Spool, MaxSize: cfg.MaxSize, Dir: cmp.Or(cfg.Dir, os.TempDir())},
	}, nil
}

// Uploading returns how many uploads are in flight.
func (sh *Shared) Uploading() int { return int(sh.uploads.InUse()) }

// reportFailure adds the node's name to the reason for a failed transfer, and logs it at a limited rate. A node that runs alone does
// neither.
func (sh *Shared) reportFailure(message, reason string) string {
	if sh.Config.Node == "" {
		return reason
	}

	reason = account.OnNode(reason, sh.Config.Node)
	sh.throttle.Log(sh.Config.Log, slog.LevelWarn, message, nil, "cause", reason) // limited by message, because tenants can vary the reason
	return reason
}

// Close closes the cache of received files.
func (sh *Shared) Close() { sh.cache.Close() }

// Store records the locations and keys of the files of messages.
type Store interface {
	// PutFile stores or updates the record of a message's file. It fails with ErrValueRejected or ErrStoreUnavailable.
	PutFile(ctx context.Context, f account.FileRecord) error
	// DeleteSentFile deletes the record of one of the account's own messages.
	DeleteSentFile(ctx context.Context, id string) error
	// File returns the file of the message with an ID from one of these people, each a JID, or from any sender. The
	// account's own message wins, otherwise the oldest. ok is false if there is none.
	File(ctx context.Context, id string, people ...string) (f account.FileRecord, ok bool, err error)
	// ResolveMediaID returns the message that a media ID refers to, or ErrNoFile.
	ResolveMediaID(ctx context.Context, m cloudapi.MediaID) (account.FileRef, error)
	// Messages returns the stored messages with an ID: the account's own first, then the oldest. people are the JIDs of likely
	// senders. It fails with ErrIndexing if it finds nothing while older events are being indexed.
	Messages(ctx context.Context, id string, people ...string) ([]account.Event, error)
}

// Service handles the files of one account. It is safe for concurrent use.
type Service struct {
	conn      *conn.Conn
	store     Store
	shared    *Shared
	reuploads reuploads
}

// New returns the Service of an account.
func New(c *conn.Conn, store Store, shared *Shared) *Service {
	return &Service{conn: c, store: store, shared: shared}
}

// countTransfer counts an upload or a download for the node's health, unless a file, an account or its proxy may explain the result.
func (sh *Shared) countTransfer(settings account.Settings, start time.Time, err error) {
	isOutage := transfer.IsOutage(err)
	if errors.Is(err, context.DeadlineExceeded) {
		isOutage = time.Since(start) >= conn.DialTimeout // otherwise a slow URL may have used up the time
	}

	if settings.Proxy == "" && (err == nil || isOutage) {
		sh.node.Results.Record(tally.Files, tally.NoAccount, err)
	}
}
