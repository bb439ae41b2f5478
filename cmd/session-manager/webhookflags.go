package main

import (
	"time"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/events/webhook"
)

// webhookFlags configure webhook delivery.
type webhookFlags struct {
	MaxAge       time.Duration `default:"24h"`
	AllowPrivate *bool         `negatable:""`
	Timeout      time.Duration `default:"15s"`
	Retry        time.Duration `default:"10ms"`
	Defer        time.Duration `default:"5m"`
	Probe        time.Duration `default:"30s"`
}

func (f webhookFlags) options() app.Webhooks {
	return app.Webhooks{
		AllowPrivate: f.allowsPrivate(),
		Timing:       webhook.Timing{Call: f.Timeout, Retry: f.Retry, Probe: f.Probe, Defer: f.Defer, MaxAge: f.MaxAge},
	}
}

func (f webhookFlags) allowsPrivate() bool { return f.AllowPrivate != nil && *f.AllowPrivate }

// configureLoopbackWebhooks allows webhooks to loopback addresses if every caller can reach those anyway, unless the
// flag is set explicitly.
func (c *serveCmd) configureLoopbackWebhooks(o *app.Options) error {
	o.Webhooks.AllowLoopback = c.Webhook.AllowPrivate == nil && c.allCallersAreLocal(o)
	return nil
}

// allCallersAreLocal reports whether all callers are programs on this machine. That is not so in a cluster, where this
// node delivers the webhooks of other nodes' callers; with a public name, which implies a proxy in front; or with CORS
// origins, whose pages can run any code.
func (c *serveCmd) allCallersAreLocal(o *app.Options) bool {
	for _, address := range []string{o.Listen, o.TrustedListen, o.PeerListen, o.GossipListen} {
		if address != "" && !isLoopback(address) {
			return false
		}
	}
	return len(c.Etcd) == 0 && !c.requiresKey() && len(c.AllowedHost) == 0 && c.PublicURL == "" && len(c.CORSOrigin) == 0
}
