package main

import (
	"encoding/hex"
	"errors"
	"fmt"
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
	"session-manager/router/peer"
)

const (
	minLeaseTTL = 5 * time.Second // the shortest TTL that fits the other durations of ownership.DefaultTiming
	maxLeaseTTL = 60 * time.Second
)

// options validates the flags, reads the files that they name, and returns the node's options. Its errors name the flag.
func (c *serveCmd) options() (app.Options, error) {
	o, err := c.validate()
	if err != nil {
		return app.Options{}, err
	}

	for _, load := range []func(*app.Options) error{
		c.loadSecrets, c.TLS.load, c.loadEtcd, c.readStorePassword, c.loadStoreKeys, c.Media.createDir, c.Transcribe.load, c.findConverters,
		c.loadAPIKeys, // last, because it may create a file
	} {
		if err := load(&o); err != nil {
			return app.Options{}, err
		}
	}
	return o, nil
}

// validate checks the flags and converts them to options. It opens no file, so it also works on another machine than the node's.
func (c *serveCmd) validate() (app.Options, error) {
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
		c.checkEmulator, c.checkAddresses, c.checkSecrets, c.TLS.check, c.checkEtcd, c.checkStore, c.configureWhatsApp, c.checkLimits,
		c.Media.check, c.Transcribe.check, c.checkTiming, c.configureLoopbackWebhooks, c.configureOAuth, c.checkAPIKeys,
	} {
		if err := check(&o); err != nil {
			return app.Options{}, err
		}
	}
	return o, nil
}

func (c *serveCmd) checkSecrets(o *app.Options) error {
	switch {
	case c.ClusterSecretFile != "":
		return nil
	case !c.Insecure && (!isLoopback(o.PeerListen) || !isLoopback(o.GossipListen)):
		return errors.New("--cluster-secret-file: required when --peer-listen or --gossip-listen is reachable from other machines")
	case c.ClusterSecretAlso != "":
		return errors.New("--cluster-secret-second-file: requires --cluster-secret-file")
	}
	return nil
}

func (c *serveCmd) loadSecrets(o *app.Options) (err error) {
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

func (c *serveCmd) checkEtcd(*app.Options) error { return c.etcdFlags.check(c.Etcd) }

func (c *serveCmd) loadEtcd(o *app.Options) (err error) {
	o.Etcd, err = c.etcdFlags.load(c.Etcd)
	return err
}

func (c *serveCmd) checkStore(*app.Options) error {
	if c.StoreConnections < 2 || c.StoreConnections > 1000 {
		return fmt.Errorf("--store-connections: must be between 2 and 1000, got %d", c.StoreConnections)
	}
	if c.StorePasswordFile != "" && !strings.HasPrefix(c.Store, "postgres") {
		return errors.New("--store-password-file: requires --store postgres://USER@HOST/DATABASE")
	}
	for _, prefix := range []string{"postgres://", "postgresql://", "sqlite:"} {
		if c.Store == "" || strings.HasPrefix(c.Store, prefix) {
			return nil
		}
	}
	return errors.New("--store: expected postgres://USER@HOST/DATABASE or sqlite:FILE")
}

// readStorePassword only tries the file, because the store reads it again for each connection.
func (c *serveCmd) readStorePassword(*app.Options) error {
	if c.StorePasswordFile == "" {
		return nil
	}

	if _, err := textfile.Read(c.StorePasswordFile); err != nil {
		return fmt.Errorf("--store-password-file: %w", err)
	}
	return nil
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
