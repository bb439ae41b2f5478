package session

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	signallog "go.mau.fi/libsignal/logger"
	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waCompanionReg"
	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/lib/netguard"
	"session-manager/node/lib/tally"
	"session-manager/node/media/convert"
	"session-manager/node/media/spool"
	"session-manager/node/media/transcribe"
	"session-manager/node/ownership"
	"session-manager/node/sendlimit"
	"session-manager/node/session/internal/appsync"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/contacts"
	"session-manager/node/session/internal/groups"
	"session-manager/node/session/internal/history"
	"session-manager/node/session/internal/lookup"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/metrics"
	"session-manager/node/session/internal/receive"
	"session-manager/node/session/internal/send"
	"session-manager/node/session/webversion"
)

// Config holds the settings that all sessions of a node share.
type Config struct {
	Node             string // the node's name in failures of file transfers; optional
	PublicURL        string // base URL of the API, for links in events; if empty, links are paths
	DeviceName       string // shown under "Linked devices" on the phone; defaults to "Session Manager"
	Endpoint         string // ws://host:port/ws/chat of an emulator; empty for the real WhatsApp
	RootKey          []byte // the emulator's root certificate key, 32 bytes
	Timing           ownership.Timing
	Log              *slog.Logger
	Registerer       prometheus.Registerer
	MaxReconnections int                // failed attempts before an unpaired account enters ERROR; defaults to MaxReconnections
	Proxy            string             // default proxy URL for accounts without their own (see account.ParseProxy); optional
	ProxyGuard       netguard.Guard     // restricts the addresses of tenants' proxies
	FileGuard        netguard.Guard     // restricts the URLs from which files are fetched for callers
	SendPace         time.Duration      // minimum interval between an account's messages; 0 disables pacing
	MaxPendingSends  int                // sends that may wait on an overloaded node; 0 is unlimited
	StoreConnections int                // size of the database's pool, which incoming messages should be able to fill
	WebVersion       webversion.Version // WhatsApp Web version set by an operator; defaults to the latest known
	Versions         webversion.Store   // persists the last version that worked; optional
	LoginRate        int                // logins per second with a new version after WhatsApp rejected the old one; 0 is unlimited
	Dir              string             // directory for downloads; defaults to the system's temporary directory
	Spool            *spool.Spool       // temporary storage for attachments; defaults to a spool in Dir
	MaxFileSize      int64              // maximum file size in bytes; defaults to 100 MB
	CacheSize        int64              // size in bytes of the cache of received files in Dir; 0 disables it
	Converters       convert.Programs   // programs that convert outgoing files; optional
	Transcriber      *transcribe.Client // turns voice notes into text; optional
	Results          *tally.Tally       // counts the results of sends and file transfers; optional

	// CountMessages, if not nil, is called to count sent and failed messages, with the error of a failed one. It must not block.
	CountMessages func(ownership.Cliente, account.MessageCounts, error)
}

// MaxReconnections is the default of Config.MaxReconnections. The API calls it max_reconnection_attempts.
const MaxReconnections = 3

// Engine starts sessions and holds the state that they share. A process needs only one, because whatsmeow keeps the
// version, the root certificate key and the device name in global variables.
type Engine struct {
	cfg      Config
	log      *slog.Logger
	metrics  *metrics.Metrics
	reachErr atomic.Pointer[error] // result of the last attempt to reach WhatsApp

	// State that all sessions share.
	node       *conn.Node
	greetings  receive.Greetings
	numbers    *lookup.Cache
	pictures   *contacts.PictureCache
	appSync    *appsync.Shared
	media      *media.Shared
	history    *history.Shared
	groupLists *fair.Pool // limits concurrent queries for the members of many groups

	syncDelay   time.Duration // appsync.SyncDelay; tests change it
	keyWait     time.Duration // appsync.KeyWait; tests change it
	versionWait time.Duration // freshVersionWait; tests change it

	ctx    context.Context
	cancel context.CancelFunc

	version      *webversion.Keeper
	lookupDone   bool // a version lookup has run; only version.Run uses this field and the next
	lookupFailed bool // the last version lookup failed
}

var configureLibraries sync.Once

// NewEngine returns an engine and starts looking up the WhatsApp Web version. It writes whatsmeow's global variables
// only if they change, because sessions of an earlier engine may be reading them.
func NewEngine(cfg Config) (*Engine, error) {
	if cfg.MaxReconnections == 0 {
		cfg.MaxReconnections = MaxReconnections
	}
	node := &conn.Node{
		Guard: cfg.ProxyGuard, PublicURL: cfg.PublicURL, KeepAlives: conn.NewKeepAliveSchedule(), CountMessages: cfg.CountMessages,
		Sends: sendlimit.New(sendlimit.DefaultSlots(), cfg.MaxPendingSends), Results: cfg.Results,
		Incoming: sendlimit.New(sendlimit.IncomingSlots(cfg.StoreConnections), 0),
	}
	files, err := media.NewShared(node, media.Config{
		Dir: cfg.Dir, Spool: cfg.Spool, MaxSize: cfg.MaxFileSize, CacheSize: cfg.CacheSize, Guard: cfg.FileGuard, Converters: cfg.Converters,
		Transcriber: cfg.Transcriber, Node: cfg.Node, Log: cfg.Log,
	})
	if err != nil {
		return nil, err
	}
	if cfg.DeviceName == "" {
		cfg.DeviceName = "Session Manager"
	}
	node.Metrics = metrics.New(cfg.Registerer, send.OutcomeLabels())
	e := &Engine{
		cfg: cfg, log: cfg.Log, metrics: node.Metrics, node: node, numbers: lookup.NewCache(), pictures: contacts.NewPictureCache(), media: files,
		history: history.NewShared(cfg.Dir), groupLists: fair.NewPool(groups.MaxConcurrentLists),
		appSync: appsync.NewShared(), syncDelay: appsync.SyncDelay, keyWait: appsync.KeyWait, versionWait: freshVersionWait,
	}
	if cfg.Endpoint != "" {
		address, err := parseEmulator(cfg)
		if err != nil {
			return nil, err
		}
		node.Emulator = address
		if key := [32]byte(cfg.RootKey); whatsmeow.WACertPubKey != key {
			whatsmeow.WACertPubKey = key
		}
		e.log.Warn("NOT the real WhatsApp: all sessions go to an emulator", "endpoint", cfg.Endpoint)
	}
	transport, err := node.Transport(cfg.Proxy, true)
	if err != nil {
		return nil, err
	}
	e.node.HTTP = &http.Client{Transport: transport}
	if wastore.DeviceProps.GetOs() != cfg.DeviceName {
		wastore.DeviceProps.Os = &cfg.DeviceName
	}
	configureLibraries.Do(func() {
		// For whatsmeow's default, UNKNOWN, phones reportedly show "Other device" instead of the name.
		wastore.DeviceProps.PlatformType = waCompanionReg.DeviceProps_CHROME.Enum()

		var silent signallog.Loggable = conn.SilentSignalLog{}
		signallog.Setup(&silent)
	})
	e.ctx, e.cancel = context.WithCancel(context.Background())
	e.version = webversion.New(webversion.Config{
		BuiltIn: wastore.GetWAVersion(), Override: cfg.WebVersion, Lookup: e.lookUpVersion, Rate: cfg.LoginRate, Log: cfg.Log,
		Store: cfg.Versions,
	})
	e.version.Load(e.ctx)
	e.metrics.WatchOutdated(cfg.Registerer, e.version)
	e.node.Work.Go(func() { e.version.Run(e.ctx) })
	return e, nil
}

// parseEmulator validates the emulator's endpoint and key, and returns its host and port.
func parseEmulator(cfg Config) (address string, err error) {
	u, err := url.Parse(cfg.Endpoint)
	if err != nil || u.Scheme != "ws" || u.Host == "" {
		return "", fmt.Errorf("invalid WhatsApp endpoint %q; use ws://HOST:PORT/ws/chat", cfg.Endpoint)
	}
	if len(cfg.RootKey) != 32 {
		return "", fmt.Errorf("WhatsApp root key has %d bytes, want 32", len(cfg.RootKey))
	}
	return u.Host, nil
}

// Close stops the engine. Call it after all sessions have ended.
func (e *Engine) Close() {
	e.cancel()
	e.media.Close()
	ended := make(chan struct{})
	go func() { e.node.Work.Wait(); close(ended) }()
	select {
	case <-ended:
	case <-time.After(e.cfg.Timing.Stop): // whatsmeow can't cancel a handshake, and nothing depends on its result
	}
	e.node.HTTP.CloseIdleConnections()
}

// IsOverloaded reports whether sends have recently had to wait long for this node.
func (e *Engine) IsOverloaded() bool { return e.node.Sends.IsOverloaded() }

// IsFlooded reports whether incoming messages are waiting for their turns.
func (e *Engine) IsFlooded() bool { return e.node.Incoming.Waiting() > 0 }

// LastDirectSend returns when a send that is not from an outbox last began on this node, or the zero time if none has.
func (e *Engine) LastDirectSend() time.Time {
	if at := e.node.LastDirectSend.Load(); at != nil {
		return *at
	}
	return time.Time{}
}

// Reachable returns the error of the last attempt to reach WhatsApp, or nil if it succeeded.
func (e *Engine) Reachable() error {
	if p := e.reachErr.Load(); p != nil {
		return *p
	}
	return nil
}

// recordReachability records the result of an attempt to reach WhatsApp. It ignores canceled attempts.
func (e *Engine) recordReachability(err error) {
	if err != nil && errors.Is(err, context.Canceled) {
		return
	}
	e.reachErr.Store(&err)
	e.metrics.Reachable.Set(map[bool]float64{true: 1}[err == nil])
}
