package app

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/reconcile"
	"session-manager/node/events/webhook"
	"session-manager/node/lib/certificate"
	"session-manager/node/media/convert"
	"session-manager/node/media/transcribe"
	"session-manager/node/ownership"
	"session-manager/node/session/webversion"
	"session-manager/node/store/seal"
	"session-manager/router/keys"
	"session-manager/router/peer"
)

// Options configure a node. Run validates them and fills in defaults. The flags of the serve command document each
// field for operators.
type Options struct {
	Name            string // stable across restarts, unique in the cluster
	Listen          string // public HTTP, host:port
	TrustedListen   string // like Listen, but without API keys or TLS; optional
	ProfileListen   string // loopback host:port for pprof; optional
	PeerListen      string // node-to-node HTTP, host:port
	PeerAdvertise   string // address that other nodes dial; defaults to the bound address
	GossipListen    string // memberlist, UDP and TCP, host:port
	GossipAdvertise string // address that other nodes dial; defaults to the bound address

	Data  string // data directory
	Store string // postgres://... or sqlite:FILE; defaults to SQLite in Data
	Etcd  Etcd

	StorePasswordFile string // Postgres password, read for each connection; optional

	StoreKeyFile string           // master keys of the store's encryption, polled for changes; optional
	StoreKeys    *seal.MasterKeys // the content of StoreKeyFile at startup

	StoreConnections int // size of the Postgres pool; defaults to 16

	MaxConnections          int // limit at Listen; defaults to a quarter of the open file limit
	MaxConnectionsPerSource int // per address, at Listen and TrustedListen; defaults to 7/8 of the total

	IdleTimeout time.Duration // for callers' idle connections; defaults to 90 s

	// Secrets holds the cluster secret, which encrypts gossip and authenticates peers, and optionally a second one that
	// is also accepted. Each has 32 bytes. If Secrets is empty, a node without Etcd.Endpoints generates a secret in
	// Data. Nodes with Etcd.Endpoints agree on one through etcd, and use it to authenticate peers but not to encrypt
	// gossip.
	Secrets [][]byte

	// DefaultCliente is the account for requests that name none. If it is 0, such requests are rejected.
	DefaultCliente ownership.Cliente

	PublicURL    string   // base of links in events and of the linking page; if empty, they are paths
	AllowedHosts []string // host names allowed on ports without keys, besides IP addresses and dotless names
	CORSOrigins  []string // origins that browsers may call from

	TrustedProxies []netip.Prefix // proxies whose X-Forwarded-For names the caller in logs

	OAuthCallbacks []string // allowed redirect URIs; if empty, OAuth for /mcp is off

	APIKeys *keys.File // keys required at Listen; optional
	// AdminKeyRef is the reference to the key in --admin-key-file, or "" if the node uses no such file.
	AdminKeyRef string

	TLS     *certificate.Certificate // for Listen; nil means plain HTTP
	PeerTLS *certificate.Certificate // mutual TLS between nodes; nil means unencrypted

	PeerTLSStep etcd.PeerTLS // defaults to require if PeerTLS is set

	WhatsAppEndpoint string             // ws://host:port/ws/chat of an emulator; empty for the real WhatsApp
	ConsoleEmulator  string             // host:port of that emulator if the console may control its phones
	WhatsAppRootKey  []byte             // the emulator's root key, 32 bytes
	WebVersion       webversion.Version // WhatsApp Web version; defaults to the newest known
	DeviceName       string             // what the phone shows under "linked devices"
	PrivateProxies   bool               // allow tenants to set proxies with non-public addresses
	Proxy            string             // default proxy URL for WhatsApp (see account.ParseProxy); optional

	Timing       ownership.Timing
	DrainTimeout time.Duration // time after which a draining node aborts its remaining sessions
	DrainGrace   time.Duration // minimum time that a draining node keeps serving, for load balancers
	StartRate    int           // sessions started per second; 0 means unlimited
	// RebalanceRate is how many accounts per second this node hands over to the nodes where the ring places them. 0
	// disables rebalancing.
	RebalanceRate int
	// KeepRollback makes all nodes reject the features whose first use would lock the previous release out.
	KeepRollback bool
	// MaxUnpaired limits the unpaired accounts on this node. 0 means unlimited.
	MaxUnpaired int
	// MaxSessions limits the accounts on this node. If it is 0, the open file limit and memory apply.
	MaxSessions int
	// SendPace is the minimum time between two messages of an account. An account's settings may increase it.
	SendPace time.Duration
	// RateLimit is how many requests per second this node accepts per API key and per account. 0 means unlimited.
	RateLimit float64
	// Retention is how long an idempotency key is kept after its last use. 0 means forever.
	Retention time.Duration
	// AccountStorage limits the bytes that one account stores in the database. 0 means unlimited.
	AccountStorage int64
	// EventsRetention is how long events are kept, delivered or not. 0 means forever. If it is nil, see package retention.
	EventsRetention *time.Duration
	Webhooks        Webhooks
	Version         string // program version
	// CrashWatcher is the command that handles this process's crash report right after it exits, before another node
	// takes over its accounts (see package crash). If it is nil, crashes are not reported. Set it only in a process
	// that runs a single node.
	CrashWatcher []string
	// LogFormat is the format of the crash watcher's log: text or json.
	LogFormat string

	// StartupTimeout is how long startup retries a temporary error, such as a port in use. It defaults to one minute.
	StartupTimeout time.Duration

	Listening func()          // called once when the ports serve requests, ready or not; optional
	Ready     func(Addresses) // called once when the node holds a lease and is ready
	Media     Media

	AccessLog bool // log one line for each request

	Exit func(code int) // ends the process if sessions don't stop; defaults to os.Exit
	Log  *slog.Logger   // must not block; nil discards the log

	Reload      <-chan struct{}          // requests to reload files; optional
	ReadSecrets func() ([][]byte, error) // returns the current Secrets on reload; optional

	Collectors []prometheus.Collector // additional metrics for /metrics
	Registry   *prometheus.Registry   // receives all metrics; nil creates a new one
}

// Media configures the handling of media files.
type Media struct {
	Dir          string // for temporary files; defaults to Options.Data
	MaxSize      int64  // bytes per file; defaults to 100 MB
	Space        int64  // total bytes of files in transit; defaults to 2 GB
	Cache        int64  // bytes of cached downloads; 0 disables the cache
	AllowPrivate bool   // allow callers to send files from non-public URLs

	Converters     convert.Programs // the zero value converts nothing
	IsCustomFFmpeg bool             // the operator has named the program

	Transcribe transcribe.Config // the zero value transcribes nothing
}

// Webhooks configures webhook delivery.
type Webhooks struct {
	AllowPrivate  bool // allow non-public addresses
	AllowLoopback bool // allow loopback addresses, for a node whose callers are all local
	Timing        webhook.Timing
}

// Etcd configures the connection to etcd. Without Endpoints, the node runs alone on an in-process local.Authority.
type Etcd struct {
	Endpoints    []string
	Prefix       string // prefix of all keys; must end with a slash
	TLS          *tls.Config
	Certificate  *certificate.Certificate // the client certificate that TLS presents, or nil
	Username     string
	PasswordFile string // reread at each login
}

// ExitStuck is the exit code of a process whose sessions outlived their lease, or whose shutdown timed out.
const ExitStuck = 3

// Addresses holds a node's name and the addresses that it is bound to.
type Addresses struct {
	Node, Public, Peer, Gossip string
	Emulator                   string // empty unless the node has started one
}

// String returns the line that a node prints when it is ready.
func (a Addresses) String() string {
	line := fmt.Sprintf("ready listen=%s peer=%s gossip=%s node=%s", a.Public, a.Peer, a.Gossip, a.Node)
	if a.Emulator != "" {
		line += " emulator=" + a.Emulator
	}
	return line
}

// complete validates the options and fills in defaults.
func (o *Options) complete() error {
	switch {
	case o.Name == "":
		return errors.New("node name is empty")
	case o.Data == "":
		return errors.New("data directory is empty")
	case o.DrainTimeout <= 0:
		return fmt.Errorf("drain timeout is %v, must be positive", o.DrainTimeout)
	case o.DrainGrace < 0:
		return fmt.Errorf("drain grace is %v, must not be negative", o.DrainGrace)
	case o.StartRate < 0:
		return fmt.Errorf("start rate is %d, must not be negative", o.StartRate)
	case o.RebalanceRate < 0:
		return fmt.Errorf("rebalance rate is %d, must not be negative", o.RebalanceRate)
	case o.RateLimit < 0:
		return fmt.Errorf("rate limit is %v requests per second, must not be negative", o.RateLimit)
	case o.MaxUnpaired < 0:
		return fmt.Errorf("limit on unlinked accounts is %d, must not be negative", o.MaxUnpaired)
	case o.Retention < 0 || o.Retention > 0 && o.Retention < reconcile.MinRetention:
		return fmt.Errorf("idempotency retention is %v, must be 0 or at least %v", o.Retention, reconcile.MinRetention)
	case o.EventsRetention != nil && *o.EventsRetention != 0 && *o.EventsRetention < reconcile.MinRetention:
		return fmt.Errorf("event retention is %v, must be 0 or at least %v", o.EventsRetention, reconcile.MinRetention)
	case o.PeerTLS != nil && !o.PeerTLS.Mutual():
		return errors.New("peer TLS requires a CA certificate")
	}
	for _, secret := range o.Secrets {
		if len(secret) != peer.SecretSize {
			return fmt.Errorf("cluster secret has %d bytes, expected %d", len(secret), peer.SecretSize)
		}
	}
	if err := o.Timing.Validate(); err != nil {
		return err
	}
	if o.PeerTLS == nil {
		o.PeerTLSStep = etcd.PeerTLSNone
	}
	o.PeerTLSStep = cmp.Or(o.PeerTLSStep, etcd.PeerTLSRequire)
	if o.Store == "" {
		o.Store = "sqlite:" + filepath.Join(o.Data, "store.db")
	}
	o.Media.Dir = cmp.Or(o.Media.Dir, o.Data)
	o.Media.MaxSize, o.Media.Space = cmp.Or(o.Media.MaxSize, 100e6), cmp.Or(o.Media.Space, 2e9)
	if o.StoreConnections == 0 {
		o.StoreConnections = 16
	}
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	if o.Exit == nil {
		o.Exit = os.Exit
	}
	if o.Ready == nil {
		o.Ready = func(Addresses) {}
	}
	return nil
}
