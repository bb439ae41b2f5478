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
	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/lib/netguard"
	"session-manager/node/media/spool"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/contacts"
	"session-manager/node/session/internal/groups"
	"session-manager/node/session/internal/history"
	"session-manager/node/session/internal/lookup"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/metrics"
	"session-manager/node/session/internal/send"
	"session-manager/node/session/webversion"
)

// Config holds the settings that all sessions of a node share.
type Config struct {
	PublicURL        string // of the API, for links in events; "": they are paths
	DeviceName       string // shown under linked devices on the phone; "": Session Manager
	Endpoint         string // ws://host:port/ws/chat of an emulator; "": the real WhatsApp
	RootKey          []byte // root of the emulator's certificates, 32 bytes
	Timing           ownership.Timing
	Log              *slog.Logger
	Registerer       prometheus.Registerer
	MaxReconnections int                // failed attempts of an unpaired account before ERROR; 0: MaxReconnections
	Proxy            string             // URL of the proxy for accounts without their own (account.ParseProxy); "": none
	Gate             netguard.Gate      // addresses that a tenant's proxy may have
	Files            netguard.Gate      // addresses from which files are fetched for callers
	SendPace         time.Duration      // minimum pause between two messages of an account; 0: none
	WebVersion       webversion.Version // of WhatsApp Web, set by an operator; zero: the latest known
	Versions         webversion.Store   // holds the version that has last worked; nil: it is forgotten on restart
	LoginRate        int                // accounts per second that try a new version after WhatsApp refused the old one; 0: unlimited
	Dir              string             // for downloads; "": the system's directory for temporary files
	Spool            *spool.Spool       // for files of messages; nil: one in Dir
	Largest          int64              // bytes of a file; 0: 100 MB
	Cache            int64              // bytes of received files that are kept in Dir; 0: none are
}

// MaxReconnections is the default of Config.MaxReconnections. The API calls it max_reconnection_attempts.
const MaxReconnections = 3

// Engine starts sessions. A process has only one, because whatsmeow keeps the version, the root of certificates and the
// device's name in global variables.
type Engine struct {
	cfg     Config
	log     *slog.Logger
	metrics *metrics.Metrics
	reach   atomic.Pointer[error] // result of the last attempt to reach WhatsApp

	// What the parts of all sessions share.
	node       *conn.Node
	numbers    *lookup.Cache
	pictures   *contacts.PictureCache
	media      *media.Shared
	history    *history.Shared
	groupLists chan struct{} // semaphore for reading responses with the members of many groups

	contactsPause time.Duration // contacts.SyncDelay; tests change it
	versionWait   time.Duration // freshVersionWait; tests change it

	ctx    context.Context
	cancel context.CancelFunc

	version *webversion.Keeper
	looked  bool // the version was looked up once; owned by version.Run, like missed
	missed  bool // the last look-up failed
}

var silenced sync.Once

// NewEngine returns an engine, and starts to look up the version of WhatsApp Web. It writes whatsmeow's global
// variables only if they change, because sessions of an earlier engine may be reading them.
func NewEngine(cfg Config) (*Engine, error) {
	if cfg.MaxReconnections == 0 {
		cfg.MaxReconnections = MaxReconnections
	}
	node := &conn.Node{Gate: cfg.Gate, PublicURL: cfg.PublicURL, KeepAlives: conn.NewKeepAliveSchedule()}
	files, err := media.NewShared(node, media.Config{
		Dir: cfg.Dir, Spool: cfg.Spool, MaxSize: cfg.Largest, CacheSize: cfg.Cache, Gate: cfg.Files,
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
		history: history.NewShared(cfg.Dir), groupLists: make(chan struct{}, groups.MaxConcurrentLists),
		contactsPause: contacts.SyncDelay, versionWait: freshVersionWait,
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
	silenced.Do(func() {
		var silent signallog.Loggable = conn.SilentSignalLog{}
		signallog.Setup(&silent)
	})
	e.ctx, e.cancel = context.WithCancel(context.Background())
	e.version = webversion.New(webversion.Config{
		BuiltIn: wastore.GetWAVersion(), Set: cfg.WebVersion, Look: e.lookUpVersion, Rate: cfg.LoginRate, Log: cfg.Log,
		Store: cfg.Versions,
	})
	e.version.Load(e.ctx)
	e.metrics.WatchOutdated(cfg.Registerer, e.version)
	e.node.Work.Go(func() { e.version.Run(e.ctx) })
	return e, nil
}

// parseEmulator checks the emulator's address and key, and returns the address.
func parseEmulator(cfg Config) (address string, err error) {
	u, err := url.Parse(cfg.Endpoint)
	if err != nil || u.Scheme != "ws" || u.Host == "" {
		return "", fmt.Errorf("WhatsApp endpoint %q: want ws://HOST:PORT/ws/chat", cfg.Endpoint)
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
	case <-time.After(e.cfg.Timing.Stop): // whatsmeow doesn't cancel a handshake, and nothing depends on it
	}
	e.node.HTTP.CloseIdleConnections()
}

// Reachable returns the error of the last attempt to reach WhatsApp, nil if it succeeded.
func (e *Engine) Reachable() error {
	if p := e.reach.Load(); p != nil {
		return *p
	}
	return nil
}

func (e *Engine) reached(err error) {
	if err != nil && errors.Is(err, context.Canceled) {
		return
	}
	e.reach.Store(&err)
	e.metrics.Reachable.Set(map[bool]float64{true: 1}[err == nil])
}
