package app

import (
	"context"
	"fmt"
	"net"
	"os"
	"time"

	"session-manager/cmd/session-manager/internal/redundancy"
	"session-manager/node/cluster/activity"
	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/health"
	"session-manager/node/cluster/liveness"
	"session-manager/node/cluster/placement"
	"session-manager/node/cluster/reconcile"
	"session-manager/node/cluster/takeover"
	"session-manager/node/lib/tick"
	"session-manager/node/media/transcribe"
	"session-manager/node/ownership"
	"session-manager/node/session"
	"session-manager/node/store/database"
	"session-manager/node/store/migrations"
	"session-manager/node/store/outbox"
	"session-manager/node/store/purge"
	"session-manager/node/store/usage"
	"session-manager/ring/gossip"
	"session-manager/router/peer"
)

// join starts gossip, which announces this node to the others, and creates the session engine.
func (a *app) join(ctx context.Context) (err error) {
	o := a.opts
	a.peerAuth.SetNodes(otherNodes(a.view))
	a.store.Rejected.DeriveKeys = a.peerAuth.DeriveKeys
	err = o.retryStartup(ctx, func() (err error) {
		a.gossip, err = gossip.Start(gossip.Config{
			Name: o.Name, Bind: o.GossipListen, Advertise: o.GossipAdvertise, Secrets: a.gossipSecrets(), Seeds: a.seeds,
			Alone: a.localEtcd != nil, Log: o.Log,
		})
		if err != nil {
			err = configError(fmt.Errorf("--gossip-listen, --gossip-advertise: %w", err))
			a.reason.Set(err)
		}
		return err
	})
	if err != nil {
		return err
	}
	a.engine, err = session.NewEngine(session.Config{
		DeviceName: o.DeviceName, Endpoint: o.WhatsAppEndpoint, RootKey: o.WhatsAppRootKey, Proxy: o.Proxy,
		ProxyGuard: o.addressGuard(o.PrivateProxies), SendPace: o.SendPace, MaxPendingSends: a.maxPendingSends(),
		PublicURL: o.PublicURL, FileGuard: o.addressGuard(o.Media.AllowPrivate), Dir: o.Media.Dir, Spool: a.spool, MaxFileSize: o.Media.MaxSize,
		CacheSize: o.Media.Cache, Converters: o.Media.Converters, Transcriber: transcribe.New(o.Media.Transcribe, a.store.Traffic, o.Log),
		Timing: o.Timing, Log: o.Log, Registerer: a.registry, WebVersion: o.WebVersion, LoginRate: o.StartRate,
		Versions: a.store.WebVersions, CountMessages: a.countMessages, Node: o.nameInFailures(), Results: a.results,
		StoreConnections: o.StoreConnections,
	})
	return err
}

// seeds returns the other nodes' gossip addresses from etcd.
func (a *app) seeds() []string {
	var addresses []string
	for _, m := range a.view.Members() {
		if m.Name != a.opts.Name && m.Gossip != "" {
			addresses = append(addresses, m.Gossip)
		}
	}
	return addresses
}

// buildUsage builds the tracker of the accounts' storage, and applies its limit to new outbox items.
func (a *app) buildUsage() {
	a.usage = usage.NewTracker(a.store.DB, a.store.Webhooks, a.opts.AccountStorage, a.registry)
	a.store.Outbox.Storage = a.usage
}

// buildOwnership builds the components that acquire and keep accounts: the keeper, the leaser, and those that decide
// when another node's accounts may be taken over.
func (a *app) buildOwnership(public, peerAddress string) {
	o := a.opts
	a.detector = &takeover.Detector{
		Node: o.Name, Incarnation: a.process.Incarnation, Timing: o.Timing, Records: a.view, Dial: a.peerDialer(false),
		RevokePeerLease: a.etcd.RevokePeerLease, Log: o.Log,
	}
	if pool := a.store.DB.Pool; pool.Kind == "postgres" {
		a.detector.Connected = pool.ConnectedProcesses
	}

	a.grace = &takeover.Grace{
		Node: o.Name, Timing: o.Timing, Gossip: a.gossip, Records: a.view, Exits: a.detector, Store: a.store.Heartbeats, Log: o.Log,
	}
	a.keeper = claims.New(a.rootCtx, claims.Config{
		Timing: o.Timing, Process: a.process, StartRate: o.StartRate,
		Authority: a.etcd,
		Fences: takeover.Delay{
			Fences:     fences{a.store.Fences, a.store.Eraser, a.webhooks},
			WasRevoked: a.etcd.WasRevoked, Exits: a.detector, PastIncarnations: a.data.PastIncarnations, Process: a.process, Timing: o.Timing,
		},
		Start:       a.startSession,
		MaxAccounts: a.fds.sessions, Full: a.fds.errFull(),
		MaxUnpaired: o.MaxUnpaired, IsPaired: a.store.Accounts.Paired,
		Changed: a.changed, Registry: a.registry, Log: o.Log,
	})
	a.leaser = liveness.New(liveness.Config{
		Timing: o.Timing, Schedule: tick.Second(), Etcd: a.etcd, Store: a.store.Heartbeats, Keeper: a.keeper,
		Record: etcd.Member{
			Name: o.Name, Incarnation: a.process.Incarnation, Address: peerAddress, Gossip: a.gossip.Addr(), Public: public, Wire: peer.Wire,
			PeerTLS: o.PeerTLSStep, Version: migrations.Version, Release: o.Version, KeepsRollback: o.KeepRollback, PID: o.publishedPID(),
			Flags: o.policyFlags(),
		},
		PeerCAs: o.peerCAs,
		Bind:    a.binding.Bind, WasMine: a.data.WasMine, Members: a.view.Members, Exit: func() { o.Exit(ExitStuck) },
		Reason: a.reason, Metrics: a.leaseMetrics, Log: o.Log,
		Health: a.healthConfig(), Gossip: a.gossip, Dial: a.peerDialer(true), Contacted: a.contacted, LastUnanswered: a.unanswered,
	})
}

// peerDialer returns a function that connects to another node's process.
func (a *app) peerDialer(isProbe bool) func(context.Context, etcd.Member) (net.Conn, error) {
	watcher := peer.Watcher{Auth: a.peerAuth, TLS: a.opts.peerClientTLS(), IsProbe: isProbe}
	return func(ctx context.Context, m etcd.Member) (net.Conn, error) {
		return watcher.Open(ctx, peer.Node{Name: m.Name, Address: m.Address}, m.Incarnation)
	}
}

// publishedPID returns the process ID with which an emulated cluster's console shows how to kill this node, or 0 on any other node.
func (o Options) publishedPID() int {
	if o.ConsoleEmulator == "" {
		return 0
	}
	return os.Getpid()
}

// buildPlacement builds the components that decide where accounts belong and the loops that move them there, along with
// the other periodic jobs.
func (a *app) buildPlacement() {
	o, moves := a.opts, reconcile.NewMetrics(a.registry)
	a.placement = placement.New(placement.Config{
		Gossip: a.gossip, Records: a.view, Targets: a.view, Changed: a.changed, Disconnect: a.disconnect,
	})
	a.directory = &placement.Directory{
		Node: o.Name, Keeper: a.keeper, Placement: a.placement, Records: a.view, Grace: a.grace,
		NotAcceptingReason: a.leaser.NotAcceptingReason, Limit: o.Timing.Failover(), Routes: a.changed,
	}
	a.reconciler = &reconcile.Reconciler{
		Timing: o.Timing, Schedule: tick.Second(), Node: o.Name, Keeper: a.keeper, Placement: a.placement, Records: a.view,
		Events: a.view.Events(), Store: a.store.Accounts, Grace: a.grace, Exits: a.detector, Changed: a.changed, Synced: a.view.Synced,
		VerifyLease: a.leaser.VerifyLease, Recheck: a.leaser.Recheck, Publish: a.leaser.Publish, Log: o.Log,
		Backlog:          a.withBacklog,
		MarkDeliveryOnly: a.deliveryOnly.add,
		PendingDeletion:  a.store.Accounts.PendingDeletion, Metrics: moves,
	}
	a.rebalancer = &reconcile.Rebalancer{
		Timing: o.Timing, Schedule: tick.Second(), Node: o.Name, Rate: o.RebalanceRate, DrainRate: a.drainRate, CutOffRate: a.cutOffRate,
		Keeper: a.keeper, Leaser: a.leaser, Placement: a.placement, Records: a.view, Log: o.Log, Metrics: moves,
	}
	a.retention = &reconcile.Retention{
		Node: o.Name, Periods: a.retentionPolicy.Refresh, Suspended: a.identity.isSuspended,
		Keeper: a.keeper, Placement: a.placement, Store: retentionStore{a.store.Pruner, a.store.Eraser, a.store.Outbox},
		Log: o.Log, Metrics: moves,
		Owned: func(c ownership.Cliente) bool { _, ok := a.view.Owner(c); return ok },
	}
	a.retention.InitMetrics()
	a.offline = newOfflineCounter(a.registry, a.notReadyAccounts, func() bool {
		node, ok := a.placement.Home(0)
		return ok && node == o.Name && a.keeper.Accepting()
	})
	a.health = &storeHealth{store: a.store.Probe, log: o.Log, outdated: a.engine.Outdated}
	a.health.onCheck = func(start time.Time, err error) { a.leaser.RecordCheck(health.Store, start, err) }
	a.health.onRecovery = a.leaser.Recheck // after a failover, sessions restart now instead of at the next sweep
	a.health.registerMetrics(a.registry)
}

// buildMonitoring builds the components that only report: on the cluster's activity and redundancy, the database and its backup.
func (a *app) buildMonitoring() {
	a.activity = activity.NewRecorder(activity.Config{
		Incarnation: a.process.Incarnation, Timing: a.opts.Timing, Etcd: a.etcd, View: a.view, Exits: a.detector,
		Accounts: a.store.Accounts.Among,
		MayShare: func() bool { return a.localEtcd == nil && a.keeper.Lease() != nil && a.leaser.Barred() == nil },
	})
	a.redundancy = redundancy.NewMonitor(a.redundancyFacts, a.registry, a.opts.Log)
	a.storeMetrics = database.NewMetrics(a.store.DB.Pool, a.registry)
	registerBackupMetrics(a.registry, a.opts.Data)
}

// retentionStore joins the parts of the store that delete old data.
type retentionStore struct {
	*purge.Pruner
	*purge.Eraser
	outbox *outbox.Store
}

// PruneOutbox deletes finished outbox items.
func (s retentionStore) PruneOutbox(ctx context.Context, age time.Duration, limit int) (int64, error) {
	return s.outbox.Prune(ctx, age, limit)
}
