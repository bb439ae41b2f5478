package app

import (
	"context"

	"session-manager/node/cluster/claims"
	"session-manager/node/events"
	"session-manager/node/events/webhook"
	"session-manager/node/lib/netguard"
	"session-manager/node/ownership"
	"session-manager/node/store/eventlog"
	"session-manager/node/store/fence"
	"session-manager/node/store/purge"
	"session-manager/router/admin"
)

// start begins what this node owns a cliente for: a session, or an errand. Its events go out meanwhile.
func (a *assembly) start(hold *ownership.Hold) claims.Session {
	feed, post := a.feeds.Open(hold), a.courier.Own(hold)
	log := a.store.Account(hold, events.Listeners{feed, post})
	feed.Attach(log.Log)
	post.Attach(log.Log)
	if !a.errands.take(hold.Cliente()) {
		return posted{a.engine.Start(hold, sessionStore(log)), post}
	}
	return posted{startErrand(hold, errandStore{log.Log, log.Guard}, func(ctx context.Context) (bool, error) {
		left, err := a.store.Accounts.Backlog(ctx, hold.Cliente())
		return len(left) > 0, err
	}), post}
}

// posted is a session whose events are delivered. It has ended once it is written down what was delivered, so that the
// cliente's next owner repeats nothing. That takes no time where nothing is under way, and is over 0.6 s after Stop at the latest,
// however an endpoint or the store hangs.
type posted struct {
	claims.Session
	post *webhook.Post
}

// Stop ends deliveries while the session closes its connection: the cliente has no owner for the longer of the two.
func (p posted) Stop(cause error) {
	p.post.Finish()
	p.Session.Stop(cause)
}

// AfterDone calls f on another goroutine when the session and the deliveries have ended. A session may end by itself.
func (p posted) AfterDone(f func()) {
	p.Session.AfterDone(func() {
		p.post.Finish()
		p.post.AfterDone(f)
	})
}

// gate returns a gate for addresses that callers name.
func (o *Options) gate(allowPrivate bool) netguard.Gate {
	return netguard.New(allowPrivate).Logged(o.Log)
}

// deliver builds what posts events to webhooks.
func (a *assembly) deliver() {
	o := a.o
	open := o.gate(o.Webhooks.AllowPrivate)
	if o.Webhooks.AllowLoopback && !o.Webhooks.AllowPrivate {
		open = netguard.NewLocal().Logged(o.Log)
	}
	registry := webhook.NewRegistry(a.store.Webhooks, a.view, a.etcd.Tell, o.Log)
	a.courier = webhook.New(webhook.Config{
		Ledger: a.store.Deliveries, Registry: registry, Gate: open, Files: a.files.webhooks, Timing: o.Webhooks.Timing,
		Metrics: a.registry, Log: o.Log,
	})
	a.desk = &webhook.Desk{Registry: registry, Letters: a.store.Deliveries, Courier: a.courier, Gate: open}
}

// fences are the store's. With a cliente its webhooks are deleted, which other nodes have to learn.
type fences struct {
	*fence.Fences
	*purge.Eraser
	desk *webhook.Desk
}

// Erase deletes all that is stored of a deleted cliente.
func (f fences) Erase(ctx context.Context, c ownership.Cliente, t ownership.Token) error {
	defer f.desk.Registry.Gone() // some may be, after an error too
	return f.Eraser.Erase(ctx, c, t)
}

// Webhooks returns nil while this node is starting.
func (b *backend) Webhooks() (admin.Webhooks, admin.Deliveries) {
	a := b.assembly.Load()
	if a == nil {
		return nil, nil
	}
	return a.desk, a.desk
}

// errandStore joins the parts of an account that an errand uses.
type errandStore struct {
	*eventlog.Log
	*fence.Guard
}
