package app

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/cmd/session-manager/internal/redundancy"
	"session-manager/node/batches"
	"session-manager/node/chatwoot"
	"session-manager/node/cluster/activity"
	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/etcd/local"
	"session-manager/node/cluster/liveness"
	"session-manager/node/cluster/placement"
	"session-manager/node/cluster/reconcile"
	"session-manager/node/cluster/retention"
	"session-manager/node/cluster/takeover"
	"session-manager/node/events"
	"session-manager/node/events/search"
	"session-manager/node/events/webhook"
	"session-manager/node/lib/notify"
	"session-manager/node/lib/tally"
	"session-manager/node/media/spool"
	"session-manager/node/outbox"
	"session-manager/node/ownership"
	"session-manager/node/session"
	"session-manager/node/store"
	"session-manager/node/store/database"
	"session-manager/node/store/usage"
	"session-manager/ring/gossip"
	"session-manager/router/keys"
	"session-manager/router/peer"
)

// app holds the components of a node behind the router. If assemble fails, the fields that it didn't reach are nil.
type app struct {
	opts       Options
	process    ownership.Process
	data       *dataDir
	spool      *spool.Spool
	fds        fdBudget
	registry   *prometheus.Registry
	reason     *liveness.Reason
	changed    *notify.Change // signaled when routes may have changed
	disconnect func(peer string)
	results    *tally.Tally
	unanswered func(peer string) time.Time // when a forward last got no response
	contacted  <-chan struct{}             // closed when another node has reached the peer port
	crashes    int                         // earlier processes in a row that didn't shut down
	fail       func(error)                 // drains the node, and makes Run return the error
	peerAuth   *peer.Authenticator
	secrets    peer.Secrets
	apiKeys    *keys.File // nil if the public port requires no key

	store      *store.Store
	localEtcd  *local.Authority // nil if the node uses an etcd server
	etcd       *etcd.Client
	view       *etcd.View
	gossip     *gossip.Gossip
	engine     *session.Engine
	keeper     *claims.Keeper
	placement  *placement.Placement
	leaser     *liveness.Leaser
	reconciler *reconcile.Reconciler
	rebalancer *reconcile.Rebalancer
	retention  *reconcile.Retention
	offline    *offlineCounter
	detector   *takeover.Detector
	health     *storeHealth
	redundancy *redundancy.Monitor
	activity   *activity.Recorder
	grace      *takeover.Grace
	directory  *placement.Directory

	feeds        events.Feeds
	dispatcher   *webhook.Dispatcher
	webhooks     *webhook.Service
	bridge       *chatwoot.Bridge
	deliveryOnly deliveryOnlySet
	outbox       *outbox.Scheduler
	batches      *batches.Reader
	search       *search.Index

	endpoints      []string          // etcd endpoints
	binding        *liveness.Binding // binds etcd and the store to each other
	recovery       localRecovery     // set together with binding
	identity       identityState
	isStoreFresh   bool // no earlier release has set up the store
	leaseMetrics   *liveness.Metrics
	storeMetrics   *database.Metrics
	rejectedValues prometheus.Counter // values that the store rejected
	usage          *usage.Tracker
	overviews      overviewCache

	lostItemKeys   accountSet // see watchLostKeys
	lostBridgeKeys accountSet

	retentionPolicy *retention.Policy

	stopFollowing func() // ends followEncryption; set together with store

	rootCtx       context.Context // parent of all sessions and of the etcd watch; canceled last
	cancelRoot    context.CancelFunc
	loops         sync.WaitGroup
	cancelLoops   context.CancelFunc // nil until startLoops
	stopRequested bool               // the node stops on request, not because of an error; set before cancelLoops is called
}

// assemble builds the components in dependency order. It fails only if ctx is done or on an error that retrying can't
// fix.
func (a *app) assemble(ctx context.Context, public, peerAddress string) error {
	a.rootCtx, a.cancelRoot = context.WithCancel(context.Background())
	a.changed, a.overviews = &notify.Change{}, newOverviewCache()
	if err := a.connect(ctx); err != nil {
		return err
	}
	if err := a.loadRetention(ctx); err != nil {
		return err
	}
	if err := a.join(ctx); err != nil {
		return err
	}
	a.buildUsage()
	a.buildSearch()
	a.buildWebhooks()
	a.buildOutbox()
	a.buildOwnership(public, peerAddress)
	a.buildPlacement()
	a.buildMonitoring()
	return nil
}

// startLoops starts the background loops.
func (a *app) startLoops() {
	var ctx context.Context
	ctx, a.cancelLoops = context.WithCancel(a.rootCtx)
	for _, loop := range []func(context.Context){
		a.placement.Run, a.keeper.Run, a.leaser.Run, a.reconciler.Run, a.rebalancer.Run, a.retention.Run,
		a.detector.Run, a.handleReloads, a.dispatcher.Run, a.outbox.Run, a.offline.Run, a.followRetention, a.activity.Run,
		newExpectedCounter(a.registry, a.store.Accounts.CountExpected).Run, a.watchLostKeys, a.store.Traffic.Run,
		a.store.Eraser.Run, a.store.Index.Run, a.search.Run, a.watchErasures, a.keepNodeRecord, a.redundancy.Run, a.storeMetrics.Run,

		// The health checks.
		a.health.Run, a.monitorWhatsApp, a.monitorDisk, a.monitorClock, a.monitorOverload, a.leaser.WatchPeers, a.newMemoryMonitor().Run,
		a.monitorResults,
	} {
		a.loops.Go(func() { loop(ctx) })
	}
}

// stopLoops ends the loops and any sessions that the drain left behind. It releases the lease once nothing depends on
// it.
func (a *app) stopLoops() {
	a.cancelLoops()
	a.loops.Wait()
	a.leaser.End()
}

// close closes the components in reverse order of their creation.
func (a *app) close() {
	a.cancelRoot()
	if a.engine != nil {
		a.engine.Close()
	}
	var errs []error
	if a.gossip != nil {
		errs = append(errs, a.gossip.Leave(a.opts.Timing.Stop), a.gossip.Close())
	}
	if a.etcd != nil {
		errs = append(errs, a.etcd.Close())
	}
	if a.localEtcd != nil {
		a.localEtcd.Close()
		if a.cancelLoops != nil { // a node that never ran may have been waiting for another node that uses the store
			errs = append(errs, a.markCleanShutdown())
		}
	}
	if a.usage != nil {
		a.usage.Close()
	}
	if a.store != nil {
		a.stopFollowing()
		errs = append(errs, a.store.Close())
	}
	if err := errors.Join(errs...); err != nil {
		a.opts.Log.Warn("closing the node's components failed", "err", err)
	}
}
