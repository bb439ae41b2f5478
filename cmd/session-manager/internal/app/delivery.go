package app

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/chatwoot"
	"session-manager/node/cluster/claims"
	"session-manager/node/events"
	"session-manager/node/events/chats"
	"session-manager/node/events/webhook"
	"session-manager/node/lib/netguard"
	"session-manager/node/outbox"
	"session-manager/node/ownership"
	"session-manager/node/store/eventlog"
	"session-manager/node/store/fence"
	"session-manager/node/store/overview"
	"session-manager/node/store/purge"
	"session-manager/router/admin"
)

// startSession starts event delivery and the outbox for a newly acquired account, along with either a WhatsApp session or a
// deliveryOnlySession.
func (a *app) startSession(hold *ownership.Hold) claims.Session {
	restore := a.identity.get().Copy.Restore
	feed := a.feeds.Open(hold)
	items := a.outbox.Own(hold)
	queue := a.dispatcher.Own(hold)
	if restore.Suspended {
		queue = a.dispatcher.Idle(hold)
	}

	meter := a.usage.Own(hold.Cliente(), queue.SaveCursors)
	counter := overview.EventCounter{Counters: a.store.Counters, Cliente: hold.Cliente()}
	stored := a.store.Account(hold, events.Listeners{feed, queue, items, meter, counter, a.search.Watch(hold.Cliente())})
	stored.Settings.OnPlan = meter.ApplyPlan
	feed.Attach(stored.Log)
	if !restore.Suspended {
		meter.Attach(stored.Guard) // it prunes the account
		queue.Attach(stored.Log)
	}

	var s interface {
		claims.Session
		outbox.Session
	}
	if a.deliveryOnly.take(hold.Cliente()) {
		s = startDeliveryOnly(hold, guardedLog{stored.Log, stored.Guard}, func(ctx context.Context) (bool, error) {
			return a.hasBacklog(ctx, hold.Cliente())
		})
	} else {
		stores := sessionStore(a.store, stored, meter)
		stores.Restore = restore
		running := a.engine.Start(hold, stores)
		queue.Inform(running)
		s = running
	}
	items.Attach(outbox.Parts{Queue: stored.Outbox, Session: s, Settings: stored.Settings.Settings, PutEvent: stored.Log.Put})
	return sessionWithDelivery{s, queue, stored.Settings.Settings}
}

// sessionWithDelivery ties a session to its webhook queue. It is done only when the delivery progress has been saved,
// so that the account's next owner repeats nothing. That is immediate if no delivery is in flight, and takes at most
// 0.6 s after Stop even if an endpoint or the store hangs.
type sessionWithDelivery struct {
	claims.Session
	queue    *webhook.AccountQueue
	settings func() account.Settings
}

// Do runs a command, including the part that concerns the webhooks.
func (s sessionWithDelivery) Do(ctx context.Context, c account.Command) error {
	switch c := c.(type) {
	case *account.ForgetPerson:
		defer s.queue.ForgetAttempts() // even after an error, because a part may have been erased
	case *account.Delete:
		c.Flush = s.queue.Flush
	case *account.ReloadSettings:
		if err := s.Session.Do(ctx, c); err != nil {
			return err
		}
		return s.queue.ApplySuspension(ctx, func() bool { return s.settings().Plan.Suspended })
	}
	return s.Session.Do(ctx, c)
}

// Stop ends the deliveries and the session concurrently, so that the account is without an owner only for the longer of
// the two.
func (s sessionWithDelivery) Stop(cause error) {
	s.queue.Finish()
	s.Session.Stop(cause)
}

// AfterDone calls f on another goroutine once both the session and the deliveries have ended. The session may end
// without a call to Stop.
func (s sessionWithDelivery) AfterDone(f func()) {
	s.Session.AfterDone(func() {
		s.queue.Finish()
		s.queue.AfterDone(f)
	})
}

// addressGuard returns a guard for addresses that callers supply.
func (o *Options) addressGuard(allowPrivate bool) netguard.Guard {
	return netguard.New(allowPrivate).WithLogger(o.Log)
}

// buildWebhooks builds the components that deliver events to webhooks.
func (a *app) buildWebhooks() {
	o := a.opts
	guard := o.addressGuard(o.Webhooks.AllowPrivate)
	if o.Webhooks.AllowLoopback && !o.Webhooks.AllowPrivate {
		guard = netguard.NewLocal().WithLogger(o.Log)
	}
	registry := webhook.NewRegistry(a.store.Webhooks, a.view, a.etcd.Notify, o.Log)
	transport := webhook.NewTransport(guard, a.fds.webhooks/2)
	a.probeAfterFailedDials(transport)
	messages := chats.Reader{Log: a.eventSource()}
	a.bridge = &chatwoot.Bridge{
		Store: a.store.Bridges, Webhooks: a.store.Webhooks, Transport: transport, PublicURL: o.PublicURL,
		Accounts: bridgedAccounts{messages, a},
	}
	a.dispatcher = webhook.New(webhook.Config{
		Deliveries: a.store.Deliveries, Registry: registry, Transport: transport, MaxConns: a.fds.webhooks, Timing: o.Webhooks.Timing,
		BotPauses: a.store.BotPauses, Messages: messages, Bridge: a.bridge, Suspended: a.identity.isSuspended, Metrics: a.registry, Log: o.Log,
		Files: webhookFiles{bridgedAccounts{messages, a}}, Node: o.nameInFailures(),
	})
	a.webhooks = &webhook.Service{
		Registry: registry, DeadLetterStore: a.store.Deliveries, TraceStore: a.store.Deliveries, Dispatcher: a.dispatcher, Guard: guard,
	}
}

// fences wraps the store's fences. Erasing an account also deletes its webhooks, and other nodes must be notified of
// that.
type fences struct {
	*fence.Fences
	*purge.Eraser
	webhooks *webhook.Service
}

// Erase removes all stored data of a deleted account.
func (f fences) Erase(ctx context.Context, c ownership.Cliente, t ownership.Token) error {
	defer f.webhooks.Registry.Invalidate(c) // some webhooks may be deleted even if Erase fails
	return f.Eraser.Erase(ctx, c, t)
}

// Webhooks returns nil while this node is starting.
func (b *backend) Webhooks() (admin.Webhooks, admin.Deliveries) {
	a := b.app.Load()
	if a == nil {
		return nil, nil
	}
	return a.webhooks, a.webhooks
}

// guardedLog implements deliveryOnlyStore with an account's event log and fence guard.
type guardedLog struct {
	*eventlog.Log
	*fence.Guard
}
