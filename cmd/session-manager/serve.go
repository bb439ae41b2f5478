package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/account"
	"session-manager/node/cluster/reconcile"
	"session-manager/node/lib/textfile"
	"session-manager/node/ownership"
	"session-manager/node/session/webversion"
	"session-manager/router/keys"
	"session-manager/router/peer"
)

// serveCmd holds the flags of serve, in the order in which the help shows them (see helpGroups).
type serveCmd struct {
	NodeName          string   `group:"cluster" default:"${hostname}" about:"node_name"`
	Listen            string   `group:"cluster" default:"127.0.0.1:3001" about:"listen"`
	APIKeysFile       string   `group:"cluster" type:"path" name:"api-keys-file" about:"api_keys_file" placeholder:"FILE"`
	Etcd              []string `group:"cluster" about:"serve_etcd"`
	Store             string   `group:"cluster" about:"serve_store"`
	PeerListen        string   `group:"cluster" default:"127.0.0.1:0" about:"peer_listen"`
	GossipListen      string   `group:"cluster" default:"127.0.0.1:0" about:"gossip_listen"`
	ClusterSecretFile string   `group:"cluster" type:"path" about:"cluster_secret_file" placeholder:"FILE"`

	Data              string `group:"store" default:"./data" help:"Directory of this node's files. One process at a time may use it."`
	StorePasswordFile string `group:"store" type:"path" about:"store_password_file" placeholder:"FILE"`
	StoreConnections  int    `group:"store" default:"16" about:"store_connections"`
	EtcdPrefix        string `group:"store" default:"/session-manager/" help:"Prefix of all etcd keys."`
	EtcdCA            string `group:"store" type:"path" name:"etcd-ca-file" help:"Certificate authority of etcd (PEM)." placeholder:"FILE"`
	EtcdCert          string `group:"store" type:"path" name:"etcd-cert-file" about:"etcd_cert" placeholder:"FILE"`
	EtcdKey           string `group:"store" type:"path" name:"etcd-key-file" help:"Key of --etcd-cert-file (PEM)." placeholder:"FILE"`
	EtcdUser          string `group:"store" help:"User of etcd."`
	EtcdPasswordFile  string `group:"store" type:"path" about:"etcd_password_file" placeholder:"FILE"`

	TLS                     tlsFlags      `embed:""`
	PublicURL               string        `group:"callers" name:"public-url" about:"public_url" placeholder:"URL"`
	TrustedListen           string        `group:"callers" about:"trusted_listen"`
	AllowedHost             []string      `group:"callers" about:"allowed_host"`
	CORSOrigin              []string      `group:"callers" name:"cors-origin" about:"cors_origin"`
	Insecure                bool          `group:"callers" about:"insecure"`
	Default                 int64         `group:"callers" name:"default-cliente" placeholder:"N" about:"default_cliente"`
	RateLimit               float64       `group:"callers" default:"0" about:"rate_limit"`
	MaxConnections          int           `group:"callers" about:"max_connections"`
	MaxConnectionsPerSource int           `group:"callers" about:"max_connections_per_source"`
	IdleTimeout             time.Duration `group:"callers" default:"620s" about:"idle_timeout"`
	Retention               time.Duration `group:"callers" name:"idempotency-retention" default:"168h" about:"retention"`

	SendPace         time.Duration `group:"whatsapp" default:"0s" about:"send_pace"`
	Proxy            string        `group:"whatsapp" about:"proxy" placeholder:"URL"`
	ProxyPrivate     *bool         `group:"whatsapp" name:"proxy-allow-private" negatable:"" about:"proxy_allow_private"`
	DeviceName       string        `group:"whatsapp" default:"Session Manager" help:"What phones show under linked devices."`
	WhatsappVersion  string        `group:"whatsapp" about:"whatsapp_version" placeholder:"2.3000.N"`
	WhatsappEndpoint string        `group:"whatsapp" help:"ws://HOST:PORT/ws/chat of an emulator. Default: the real WhatsApp."`
	WhatsappRootKey  string        `group:"whatsapp" help:"The emulator's root key, 64 hex digits."`
	StartRate        int           `group:"whatsapp" default:"100" help:"Sessions started a second; 0: unlimited."`
	MaxSessions      int           `group:"whatsapp" default:"0" about:"max_sessions"`
	MaxUnpaired      int           `group:"whatsapp" default:"200" about:"max_unpaired"`

	Events       time.Duration `group:"events" name:"events-retention" default:"168h" about:"events_retention"`
	Webhook      webhookFlags  `group:"events" embed:"" prefix:"webhook-"`
	Media        mediaFlags    `group:"events" embed:"" prefix:"media-"`
	FilesPrivate bool          `group:"events" name:"files-allow-private" about:"files_allow_private"`

	PeerAdvertise     string        `group:"nodes" about:"peer_advertise"`
	GossipAdvertise   string        `group:"nodes" help:"HOST:PORT at which other nodes reach --gossip-listen."`
	ClusterSecretAlso string        `group:"nodes" type:"path" name:"cluster-secret-second-file" placeholder:"FILE" about:"secret_also"`
	LeaseTTL          time.Duration `group:"nodes" name:"lease-ttl" default:"5s" about:"lease_ttl"`
	DrainTimeout      time.Duration `group:"nodes" default:"25s" help:"How long SIGTERM may take to hand sessions over."`
	DrainGrace        time.Duration `group:"nodes" default:"3s" about:"drain_grace"`
	Rebalance         int           `group:"nodes" name:"rebalance-rate" default:"5" about:"rebalance"`

	LogLevel    slog.Level `group:"logs" default:"info" help:"debug, info, warn or error."`
	LogFormat   string     `group:"logs" default:"text" enum:"text,json" help:"text or json."`
	AccessLog   bool       `group:"logs" about:"access_log"`
	PprofListen string     `group:"logs" about:"pprof_listen"`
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
	c.warnExposed(o, os.Args, o.Log)
	unknown.log(o.Log)
	o.Exit = func(code int) { out.Close(); os.Exit(code) }
	if os.Getenv("GOGC") == "" {
		tuneGC(ctx)
		go releaseIdleMemory(ctx)
	}
	if self, err := os.Executable(); err == nil { // otherwise crashes are not reported
		o.CrashWatcher = []string{self, "judge", "--log-format", c.LogFormat}
	}
	return runNode(ctx, o)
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
		Etcd:             app.Etcd{Endpoints: c.Etcd, Prefix: c.EtcdPrefix, Username: c.EtcdUser},
		WhatsAppEndpoint: c.WhatsappEndpoint, DeviceName: c.DeviceName, Proxy: c.Proxy, APIKeysFile: c.APIKeysFile,
		Timing: ownership.DefaultTiming(), DrainTimeout: c.DrainTimeout, DrainGrace: c.DrainGrace, StartRate: c.StartRate,
		RebalanceRate: c.Rebalance, MaxUnpaired: c.MaxUnpaired, MaxSessions: c.MaxSessions, SendPace: c.SendPace,
		AccessLog: c.AccessLog, RateLimit: c.RateLimit, Retention: c.Retention, EventsRetention: c.Events,
		Webhooks: c.Webhook.options(), Media: c.Media.options(c.FilesPrivate), Version: version,
	}
	if c.Default != 0 {
		var err error
		if o.DefaultCliente, err = ownership.ParseCliente(strconv.FormatInt(c.Default, 10)); err != nil {
			return app.Options{}, fmt.Errorf("--default-cliente: %d is not a cliente: 1 to 9007199254740991", c.Default)
		}
	}
	if port := os.Getenv("PORT"); port != "" && c.Listen == "127.0.0.1:3001" {
		o.Listen = net.JoinHostPort("127.0.0.1", port) // for compatibility with the service that this one replaces
	}
	o.Timing.TTL = c.LeaseTTL
	for _, check := range []func(*app.Options) error{
		c.checkAddresses, c.loadSecrets, c.TLS.load, c.configureEtcd, c.checkStore, c.configureWhatsApp, c.checkLimits,
		c.Media.check, c.checkTiming, c.configureLoopbackWebhooks,
	} {
		if err := check(&o); err != nil {
			return app.Options{}, err
		}
	}
	return o, nil
}

func (c *serveCmd) loadSecrets(o *app.Options) error {
	if c.APIKeysFile != "" {
		_, err := keys.Open(c.APIKeysFile)
		if errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("--api-keys-file: there is no %s: session-manager keys make --file %[1]s --name hub --clientes '*' makes it, "+
				"with a first key", c.APIKeysFile)
		}
		if err != nil {
			return fmt.Errorf("--api-keys-file: %w", err)
		}
	}
	if c.ClusterSecretFile == "" {
		if !c.Insecure && (!isLoopback(o.PeerListen) || !isLoopback(o.GossipListen)) {
			return errors.New("--cluster-secret-file: needed where --peer-listen or --gossip-listen can be reached from other machines")
		}
		if c.ClusterSecretAlso != "" {
			return errors.New("--cluster-secret-second-file: only with --cluster-secret-file")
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
			return nil, fmt.Errorf("%s: %s has %d bytes, want 32 (head -c 32 /dev/urandom)", f.name, f.value, len(secret))
		}
		secrets = append(secrets, secret)
	}
	return secrets, nil
}

func (c *serveCmd) configureEtcd(o *app.Options) error {
	for _, endpoint := range c.Etcd {
		address := strings.TrimPrefix(strings.TrimPrefix(endpoint, "https://"), "http://")
		if strings.Contains(address, "/") {
			return fmt.Errorf("--etcd: %q is not http://HOST:PORT", endpoint)
		}
		if err := checkHostPort(address); err != nil {
			return fmt.Errorf("--etcd: want http://HOST:PORT: %w", err)
		}
	}
	if !strings.HasSuffix(c.EtcdPrefix, "/") {
		return fmt.Errorf("--etcd-prefix: %q does not end with a slash", c.EtcdPrefix)
	}
	if (c.EtcdUser == "") != (c.EtcdPasswordFile == "") {
		return errors.New("--etcd-user, --etcd-password-file: one is needed with the other")
	}
	if err := requireAllOrNone([]flagValue{{"--etcd-cert-file", c.EtcdCert}, {"--etcd-key-file", c.EtcdKey}}); err != nil {
		return err
	}
	if len(c.Etcd) == 0 && (c.EtcdUser != "" || c.EtcdCA != "" || c.EtcdCert != "") {
		return errors.New("--etcd: needed with --etcd-user, --etcd-ca-file and --etcd-cert-file")
	}
	if c.EtcdPasswordFile != "" {
		if _, err := textfile.Read(c.EtcdPasswordFile); err != nil {
			return fmt.Errorf("--etcd-password-file: %w", err)
		}
		o.Etcd.PasswordFile = c.EtcdPasswordFile
	}
	if c.EtcdCA == "" && c.EtcdCert == "" {
		return nil
	}
	o.Etcd.TLS = &tls.Config{MinVersion: tls.VersionTLS12}
	if c.EtcdCA != "" {
		pem, err := textfile.Read(c.EtcdCA)
		if err != nil {
			return fmt.Errorf("--etcd-ca-file: %w", err)
		}
		o.Etcd.TLS.RootCAs = x509.NewCertPool()
		if !o.Etcd.TLS.RootCAs.AppendCertsFromPEM(pem) {
			return fmt.Errorf("--etcd-ca-file: %s holds no certificate", c.EtcdCA)
		}
	}
	if c.EtcdCert != "" {
		cert, err := textfile.Read(c.EtcdCert)
		if err != nil {
			return fmt.Errorf("--etcd-cert-file: %w", err)
		}
		key, err := textfile.Read(c.EtcdKey)
		if err != nil {
			return fmt.Errorf("--etcd-key-file: %w", err)
		}
		pair, err := tls.X509KeyPair(cert, key)
		if err != nil {
			return fmt.Errorf("--etcd-cert-file, --etcd-key-file: %w", err)
		}
		o.Etcd.TLS.Certificates = []tls.Certificate{pair}
	}
	return nil
}

func (c *serveCmd) checkStore(*app.Options) error {
	if c.StoreConnections < 2 || c.StoreConnections > 1000 {
		return fmt.Errorf("--store-connections: %d is not from 2 to 1000", c.StoreConnections)
	}
	if c.StorePasswordFile != "" {
		if !strings.HasPrefix(c.Store, "postgres") {
			return errors.New("--store-password-file: only with --store postgres://USER@HOST/DATABASE")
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
	return errors.New("--store: want postgres://USER@HOST/DATABASE or sqlite:FILE")
}

func (c *serveCmd) checkLimits(*app.Options) error {
	switch {
	case c.MaxSessions < 0:
		return fmt.Errorf("--max-sessions: %d is negative", c.MaxSessions)
	case c.IdleTimeout < time.Second:
		return fmt.Errorf("--idle-timeout: %v is less than 1s", c.IdleTimeout)
	case !(c.RateLimit >= 0): // also true for NaN
		return fmt.Errorf("--rate-limit: %v is not 0 or more", c.RateLimit)
	case c.SendPace < 0 || c.SendPace > account.MaxSendPace:
		return fmt.Errorf("--send-pace: %v is not from 0s to %v", c.SendPace, account.MaxSendPace)
	}
	return nil
}

func (c *serveCmd) configureWhatsApp(o *app.Options) error {
	if _, err := account.ParseProxy(c.Proxy); c.Proxy != "" && err != nil {
		return errors.New("--proxy: it is not socks5://HOST:PORT or http://HOST:PORT")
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
			return errors.New("--whatsapp-root-key: only with --whatsapp-endpoint")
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
		return errors.New("--whatsapp-root-key: want 64 hex digits, as the emulator prints them")
	}
	o.WhatsAppRootKey = key
	return nil
}

func (c *serveCmd) checkTiming(o *app.Options) error {
	if c.LeaseTTL < minLeaseTTL || c.LeaseTTL > maxLeaseTTL || c.LeaseTTL%time.Second != 0 {
		return fmt.Errorf("--lease-ttl: TTL is %v, want whole seconds from %v to %v", c.LeaseTTL, minLeaseTTL, maxLeaseTTL)
	}
	if err := o.Timing.Validate(); err != nil {
		return fmt.Errorf("--lease-ttl: %w", err)
	}
	if c.DrainTimeout <= 0 {
		return fmt.Errorf("--drain-timeout: %v is not positive", c.DrainTimeout)
	}
	if c.DrainGrace < 0 || c.DrainGrace >= c.DrainTimeout {
		return fmt.Errorf("--drain-grace: %v is not from 0s to below --drain-timeout, %v", c.DrainGrace, c.DrainTimeout)
	}
	if c.Retention < 0 || c.Retention > 0 && c.Retention < reconcile.MinRetention {
		return fmt.Errorf("--idempotency-retention: %v is neither 0 nor %v at least", c.Retention, reconcile.MinRetention)
	}
	if c.Events < 0 || c.Events > 0 && c.Events < reconcile.MinRetention {
		return fmt.Errorf("--events-retention: %v is neither 0 nor %v at least", c.Events, reconcile.MinRetention)
	}
	if c.Rebalance < 0 {
		return fmt.Errorf("--rebalance-rate: %d is negative", c.Rebalance)
	}
	if c.MaxUnpaired < 0 {
		return fmt.Errorf("--max-unpaired: %d is negative", c.MaxUnpaired)
	}
	if c.StartRate < 0 {
		return fmt.Errorf("--start-rate: %d is negative", c.StartRate)
	}
	return nil
}
