package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"time"

	"github.com/alecthomas/kong"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/cmd/session-manager/internal/memory"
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
	CheckConfig       bool     `group:"cluster" env:"-"`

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

// Run runs a node until ctx is canceled by a signal.
func (c *serveCmd) Run(ctx context.Context, s streams, unknown unknownVariables, file *configFile) error {
	if c.CheckConfig {
		return c.checkConfig(s, file)
	}

	o, err := c.options()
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
	for _, reason := range file.ignored {
		o.Log.Warn("ignoring a value in the configuration file, and using the default", "err", reason)
	}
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

// checkConfig implements --check-config. Unlike a start, it also rejects the values that a node would ignore.
func (c *serveCmd) checkConfig(s streams, file *configFile) error {
	_, err := c.validate()
	if err := errors.Join(errors.Join(file.ignored...), err); err != nil {
		return usageError{err}
	}

	_, err = fmt.Fprintln(s.out, "The settings are valid. The files that they name were not checked.")
	return err
}

// runNode is a variable so that tests can keep nodes away from the real WhatsApp.
var runNode = app.Run
