package main

import (
	"time"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/events/webhook"
)

// webhookFlags say how events are posted to webhooks.
type webhookFlags struct {
	MaxAge       time.Duration `default:"24h" about:"webhook_max_age"`
	AllowPrivate *bool         `negatable:"" about:"webhook_allow_private"`
	Timeout      time.Duration `default:"15s" help:"How long an endpoint has to answer, unless its webhook says otherwise."`
	Retry        time.Duration `default:"10ms" about:"webhook_retry"`
	Defer        time.Duration `default:"5m" about:"webhook_defer"`
	Probe        time.Duration `default:"30s" help:"How often to retry an endpoint that is unreachable or answers 503."`
}

func (f webhookFlags) options() app.Webhooks {
	return app.Webhooks{
		AllowPrivate: f.private(), Timing: webhook.Timing{Call: f.Timeout, Retry: f.Retry, Probe: f.Probe, Defer: f.Defer, MaxAge: f.MaxAge},
	}
}

func (f webhookFlags) private() bool { return f.AllowPrivate != nil && *f.AllowPrivate }

// local lets webhooks lead to this machine's loopback addresses where every caller can connect to them anyway, unless the flag decides.
func (c *serveCmd) local(o *app.Options) error {
	o.Webhooks.AllowLoopback = c.Webhook.AllowPrivate == nil && c.onlyLocal(o)
	return nil
}

// onlyLocal reports whether all callers are programs on this machine. Other nodes of a cluster may have callers from elsewhere, whose
// webhooks this one would deliver; a public name means that a proxy in front passes requests on; and other sites' pages run anything.
func (c *serveCmd) onlyLocal(o *app.Options) bool {
	for _, address := range []string{o.Listen, o.TrustedListen, o.PeerListen, o.GossipListen} {
		if address != "" && !loopback(address) {
			return false
		}
	}
	return len(c.Etcd) == 0 && c.APIKeysFile == "" && len(c.AllowedHost) == 0 && c.PublicURL == "" && len(c.CORSOrigin) == 0
}
