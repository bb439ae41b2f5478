package main

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/cmd/session-manager/internal/memory"
	"session-manager/node/account"
	"session-manager/node/cluster/reconcile"
	"session-manager/node/lib/textfile"
	"session-manager/node/ownership"
	"session-manager/node/session/webversion"
	"session-manager/router/peer"
)

// serveCmd holds the flags of serve, in the order in which the help shows them (see helpGroups).
type serveCmd struct {
	NodeName          string   `group:"cluster" default:"${hostname}"`
	Listen            string   `group:"cluster" default:"127.0.0.1:3001"`
	APIKeysFile       string   `group:"cluster" type:"path" name:"api-keys-file"`
	Etcd              []string `group:"cluster"`
	Store             string   `group:"cluster"`
	PeerListen        string   `group:"cluster" default:"127.0.0.1:0"`
	GossipListen      string   `group:"cluster" default:"127.0.0.1:0"`
	ClusterSecretFile string   `group:"cluster" type:"path"`

	Data              string `group:"store" default:"./data"`
	StorePasswordFile string `group:"store" type:"path"`
	StoreKeyFile      string `group:"store" type:"path"`
	StoreConnections  int    `group:"store" default:"16"`
	etcdFlags         `group:"store"`

	TLS                     tlsFlags      `embed:""`
	AdminKey                string        `group:"callers"`
	AdminKeyFile            string        `group:"callers" type:"path"`
	PublicURL               string        `group:"callers" name:"public-url"`
	TrustedListen           string        `group:"callers"`
	TrustedProxy            []string      `group:"callers"`
	AllowedHost             []string      `group:"callers"`
	CORSOrigin              []string      `group:"callers" name:"cors-origin"`
	MCPOAuth                bool          `group:"callers" name:"mcp-oauth"`
	MCPOAuthRedirect        []string      `group:"callers" name:"mcp-oauth-redirect"`
	Insecure                bool          `group:"callers"`
	Default                 int64         `group:"callers" name:"default-cliente"`
	RateLimit               float64       `group:"callers" default:"0"`
	MaxConnections          int           `group:"callers"`
	MaxConnectionsPerSource int           `group:"callers"`
	IdleTimeout             time.Duration `group:"callers" default:"620s"`
	Retention               time.Duration `group:"callers" name:"idempotency-retention" default:"168h"`

	Emulator         bool          `group:"whatsapp" env:"-"`
	EmulatorListen   string        `group:"whatsapp" env:"-"`
	EmulatorConsole  bool          `group:"whatsapp" env:"-"`
	SendPace         time.Duration `group:"whatsapp" default:"0s"`
	Proxy            string        `group:"whatsapp"`
	ProxyPrivate     *bool         `group:"whatsapp" name:"proxy-allow-private" negatable:""`
	DeviceName       string        `group:"whatsapp" default:"Session Manager"`
	WhatsappVersion  string        `group:"whatsapp"`
	WhatsappEndpoint string        `group:"whatsapp"`
	WhatsappRootKey  string        `group:"whatsapp"`
	StartRate        int           `group:"whatsapp" default:"100"`
	MaxSessions      int           `group:"whatsapp" default:"0"`
	MaxUnpaired      int           `group:"whatsapp" default:"200"`

	Events       *time.Duration `group:"events" name:"events-retention"`
	Storage      byteSize       `group:"events" name:"account-storage" default:"0"`
	Webhook      webhookFlags   `group:"events" embed:"" prefix:"webhook-"`
	Media        mediaFlags     `group:"events" embed:"" prefix:"media-"`
	FilesPrivate bool           `group:"events" name:"files-allow-private"`
	FFmpeg       string         `group:"events" name:"ffmpeg"`

	Transcribe transcribeFlags `group:"events" embed:"" prefix:"transcribe-"`

	PeerAdvertise     string        `group:"nodes"`
	GossipAdvertise   string        `group:"nodes"`
	ClusterSecretAlso string        `group:"nodes" type:"path" name:"cluster-secret-second-file"`
	LeaseTTL          time.Duration `group:"nodes" name:"lease-ttl" default:"5s"`
	DrainTimeout      time.Duration `group:"nodes" default:"25s"`
	DrainGrace        time.Duration `group:"nodes" default:"3s"`
	Rebalance         int           `group:"nodes" name:"rebalance-rate" default:"5"`
	KeepRollback      bool          `group:"nodes"`

	LogLevel    slog.Level `group:"logs" default:"info"`
	LogFormat   string     `group:"logs" default:"text" enum:"text,json"`
	AccessLog   bool       `group:"logs"`
	PprofListen string     `group:"logs"`

	explicit map[string]bool // see explicitFlags
}

// AfterApply is called by kong once the flags have their values.
func (c *serveCmd) AfterApply(parsed *kong.Context) error {
	c.explicit = explicitFlags(parsed)
	return nil
}

const (
	minLeaseTTL = 5 * time.Second // the shortest TTL that fits the other durations of ownership.DefaultTiming
	maxLeaseTTL = 60 * time.Second
)

// Run runs a node until ctx is canceled by a signal.
func (c *serveCmd) Run(ctx context.Context, s streams, unknown unknownVariables) error {
	o, err := c.options(s)
	if err != nil {
		return usageError{err}
	}
	out := c.newOutput(s)
	defer out.Close()
	o.Log, o.Collectors = out.log, append(o.Collectors, out.metric())
	o.Ready = func(a app.Addresses) { fmt.Fprintln(out.out, a) }
	o.Listening = func() { notifySystemd(ctx, o.Log) }
	o.Reload = reloadSignals(ctx)
	if c.ClusterSecretFile != "" {
		o.ReadSecrets = c.readClusterSecrets
	}
	o.Exit = func(code int) { out.Close(); os.Exit(code) }
	run := runNode
	if c.Emulator {
		e, err := startEmulator(ctx, c.emulatorAddress(o.Listen), out.err)
		if err != nil {
			return fmt.Errorf("--emulator: %w", err)
		}
		defer e.Close()
		e.attach(&o, out.out)
		run = e.supervise
	}
	c.warnExposed(o, os.Args, o.Log)
	unknown.log(o.Log)
	if c.AdminKey == "" && c.AdminKeyFile != "" {
		o.Log.Info("the API and the console require the admin key, which is in a file", "file", c.AdminKeyFile)
	}
	memory.LimitGarbage()
	if os.Getenv("GOGC") == "" {
		tuneGC(ctx)
		go releaseIdleMemory(ctx)
	}
	if self, err := os.Executable(); err == nil { // otherwise crashes are not reported
		o.CrashWatcher = []string{self, "judge", "--log-format", c.LogFormat}
		o.LogFormat = c.LogFormat
	}
	return run(ctx, o)
}

// runNode is a variable so that tests can keep nodes away from the real WhatsApp.
var runNode = app.Run

// options validates the flags and converts them to the node's options. Its errors name the flag.
func (c *serveCmd) options(s streams) (app.Options, error) {
	o := app.Options{
		Name: c.NodeName, Listen: c.Listen, TrustedListen: c.TrustedListen, ProfileListen: c.PprofListen, PeerListen: c.PeerListen,
		PeerAdvertise: c.PeerAdvertise,
		GossipListen:  c.GossipListen, GossipAdvertise: c.GossipAdvertise, Data: c.Data, Store: c.Store,
		StorePasswordFile: c.StorePasswordFile, StoreConnections: c.StoreConnections,
		AllowedHosts: c.AllowedHost, CORSOrigins: c.CORSOrigin,
		MaxConnections: c.MaxConnections, MaxConnectionsPerSource: c.MaxConnectionsPerSource, IdleTimeout: c.IdleTimeout,
		WhatsAppEndpoint: c.WhatsappEndpoint, DeviceName: c.DeviceName, Proxy: c.Proxy,
		Timing: ownership.DefaultTiming(), DrainTimeout: c.DrainTimeout, DrainGrace: c.DrainGrace, StartRate: c.StartRate,
		RebalanceRate: c.Rebalance, KeepRollback: c.KeepRollback, MaxUnpaired: c.MaxUnpaired, MaxSessions: c.MaxSessions, SendPace: c.SendPace,
		AccessLog: c.AccessLog, RateLimit: c.RateLimit, Retention: c.Retention, EventsRetention: c.Events,
		Webhooks: c.Webhook.options(), Media: c.Media.options(c.FilesPrivate), Version: version, AccountStorage: int64(c.Storage),
	}
	if c.Default != 0 {
		var err error
		if o.DefaultCliente, err = ownership.ParseCliente(strconv.FormatInt(c.Default, 10)); err != nil {
			return app.Options{}, fmt.Errorf("--default-cliente: must be between 1 and 9007199254740991, got %d", c.Default)
		}
	}
	// PORT also applies if --listen is explicitly set to its default, because deploy/session-manager.yaml does that.
	if port := os.Getenv("PORT"); port != "" && c.Listen == "127.0.0.1:3001" {
		o.Listen = net.JoinHostPort("127.0.0.1", port) // for compatibility with the service that this one replaces
	}
	o.Timing.TTL = c.LeaseTTL
	for _, check := range []func(*app.Options) error{
		c.checkEmulator, c.checkAddresses, c.loadSecrets, c.TLS.load, c.configureEtcd, c.checkStore, c.loadStoreKeys, c.configureWhatsApp,
		c.checkLimits, c.Media.check, c.Transcribe.load, c.findConverters, c.checkTiming, c.configureLoopbackWebhooks, c.configureOAuth,
		c.loadAPIKeys, // last, because it may create a file
	} {
		if err := check(&o); err != nil {
			return app.Options{}, err
		}
	}
	return o, nil
}

func (c *serveCmd) loadSecrets(o *app.Options) error {
	if c.ClusterSecretFile == "" {
		if !c.Insecure && (!isLoopback(o.PeerListen) || !isLoopback(o.GossipListen)) {
			return errors.New("--cluster-secret-file: required when --peer-listen or --gossip-listen is reachable from other machines")
		}
		if c.ClusterSecretAlso != "" {
			return errors.New("--cluster-secret-second-file: requires --cluster-secret-file")
		}
		return nil
	}
	var err error
	o.Secrets, err = c.readClusterSecrets()
	return err
}

// readClusterSecrets reads the cluster secret and, if configured, the second one.
func (c *serveCmd) readClusterSecrets() ([][]byte, error) {
	var secrets [][]byte
	for _, f := range []flagValue{{"--cluster-secret-file", c.ClusterSecretFile}, {"--cluster-secret-second-file", c.ClusterSecretAlso}} {
		if f.value == "" {
			continue
		}
		secret, err := textfile.ReadSecret(f.value, peer.SecretSize)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f.name, err)
		}
		if len(secret) != peer.SecretSize {
			return nil, fmt.Errorf("%s: %s has %d bytes, expected 32; generate a secret with: head -c 32 /dev/urandom", f.name, f.value, len(secret))
		}
		secrets = append(secrets, secret)
	}
	return secrets, nil
}

func (c *serveCmd) configureEtcd(o *app.Options) (err error) {
	o.Etcd, err = c.etcdFlags.load(c.Etcd)
	return err
}

func (c *serveCmd) checkStore(*app.Options) error {
	if c.StoreConnections < 2 || c.StoreConnections > 1000 {
		return fmt.Errorf("--store-connections: must be between 2 and 1000, got %d", c.StoreConnections)
	}
	if c.StorePasswordFile != "" {
		if !strings.HasPrefix(c.Store, "postgres") {
			return errors.New("--store-password-file: requires --store postgres://USER@HOST/DATABASE")
		}
		if _, err := textfile.Read(c.StorePasswordFile); err != nil {
			return fmt.Errorf("--store-password-file: %w", err)
		}
	}
	for _, prefix := range []string{"postgres://", "postgresql://", "sqlite:"} {
		if c.Store == "" || strings.HasPrefix(c.Store, prefix) {
			return nil
		}
	}
	return errors.New("--store: expected postgres://USER@HOST/DATABASE or sqlite:FILE")
}

// minAccountStorage holds one text of the maximum length. It also catches a size whose unit was forgotten.
const minAccountStorage = 1e6

func (c *serveCmd) checkLimits(*app.Options) error {
	switch {
	case c.MaxSessions < 0:
		return fmt.Errorf("--max-sessions: must not be negative, got %d", c.MaxSessions)
	case c.IdleTimeout < time.Second:
		return fmt.Errorf("--idle-timeout: must be at least 1s, got %v", c.IdleTimeout)
	case !(c.RateLimit >= 0): // also true for NaN
		return fmt.Errorf("--rate-limit: must be 0 or greater, got %v", c.RateLimit)
	case c.SendPace < 0 || c.SendPace > account.MaxSendPace:
		return fmt.Errorf("--send-pace: must be between 0s and %v, got %v", account.MaxSendPace, c.SendPace)
	case c.Storage != 0 && c.Storage < minAccountStorage:
		return fmt.Errorf("--account-storage: must be 0 or at least 1MB, got %d bytes", c.Storage)
	}
	return nil
}

func (c *serveCmd) configureWhatsApp(o *app.Options) error {
	if _, err := account.ParseProxy(c.Proxy); c.Proxy != "" && err != nil {
		return errors.New("--proxy: expected socks5://HOST:PORT or http://HOST:PORT")
	}
	o.PrivateProxies = c.Webhook.allowsPrivate() // the default of --proxy-allow-private
	if c.ProxyPrivate != nil {
		o.PrivateProxies = *c.ProxyPrivate
	}
	if c.WhatsappVersion != "" {
		var err error
		if o.WebVersion, err = webversion.Parse(c.WhatsappVersion); err != nil {
			return fmt.Errorf("--whatsapp-version: %w", err)
		}
	}
	if c.WhatsappEndpoint == "" {
		if c.WhatsappRootKey != "" {
			return errors.New("--whatsapp-root-key: requires --whatsapp-endpoint")
		}
		if c.EmulatorConsole {
			return errors.New("--emulator-console: requires --whatsapp-endpoint")
		}
		return nil
	}
	u, err := url.Parse(c.WhatsappEndpoint)
	if err != nil || u.Scheme != "ws" || u.Hostname() == "" {
		return fmt.Errorf("--whatsapp-endpoint: %q is not ws://HOST:PORT/ws/chat", c.WhatsappEndpoint)
	}
	if u.Port() != "" {
		if err := checkHostPort(u.Host); err != nil {
			return fmt.Errorf("--whatsapp-endpoint: %w", err)
		}
	}
	key, err := hex.DecodeString(c.WhatsappRootKey)
	if err != nil || len(key) != 32 {
		return errors.New("--whatsapp-root-key: expected the 64 hex digits that the emulator prints")
	}
	o.WhatsAppRootKey = key

	if c.EmulatorConsole {
		if !isLoopback(u.Host) { // the console's kill command assumes that all nodes share a machine
			return errors.New("--emulator-console: --whatsapp-endpoint must have a loopback address and a port")
		}
		o.ConsoleEmulator = u.Host
	}
	return nil
}

func (c *serveCmd) checkTiming(o *app.Options) error {
	if c.LeaseTTL < minLeaseTTL || c.LeaseTTL > maxLeaseTTL || c.LeaseTTL%time.Second != 0 {
		return fmt.Errorf("--lease-ttl: must be whole seconds from %v to %v, got %v", minLeaseTTL, maxLeaseTTL, c.LeaseTTL)
	}
	if err := o.Timing.Validate(); err != nil {
		return fmt.Errorf("--lease-ttl: %w", err)
	}
	if c.DrainTimeout <= 0 {
		return fmt.Errorf("--drain-timeout: must be positive, got %v", c.DrainTimeout)
	}
	if c.DrainGrace < 0 || c.DrainGrace >= c.DrainTimeout {
		return fmt.Errorf("--drain-grace: must be at least 0s and less than --drain-timeout (%v), got %v", c.DrainTimeout, c.DrainGrace)
	}
	if c.Retention < 0 || c.Retention > 0 && c.Retention < reconcile.MinRetention {
		return fmt.Errorf("--idempotency-retention: must be 0 or at least %v, got %v", reconcile.MinRetention, c.Retention)
	}
	if c.Events != nil && *c.Events != 0 && *c.Events < reconcile.MinRetention {
		return fmt.Errorf("--events-retention: must be 0 or at least %v, got %v", reconcile.MinRetention, c.Events)
	}
	if c.Rebalance < 0 {
		return fmt.Errorf("--rebalance-rate: must not be negative, got %d", c.Rebalance)
	}
	if c.MaxUnpaired < 0 {
		return fmt.Errorf("--max-unpaired: must not be negative, got %d", c.MaxUnpaired)
	}
	if c.StartRate < 0 {
		return fmt.Errorf("--start-rate: must not be negative, got %d", c.StartRate)
	}
	return nil
}
