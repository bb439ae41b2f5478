package app

import (
	"context"
	"errors"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/etcd/local"
	"session-manager/node/cluster/liveness"
	"session-manager/node/cluster/placement"
	"session-manager/node/cluster/reconcile"
	"session-manager/node/cluster/takeover"
	"session-manager/node/events"
	"session-manager/node/events/webhook"
	"session-manager/node/lib/notify"
	"session-manager/node/media/spool"
	"session-manager/node/ownership"
	"session-manager/node/session"
	"session-manager/node/store"
	"session-manager/ring/gossip"
	"session-manager/router/peer"
)

// assembly is what a node consists of, behind its edge. Fields that assemble did not reach are nil.
type assembly struct {
	o        Options
	process  ownership.Process
	data     *dataDir
	spool    *spool.Spool
	files    descriptors
	registry *prometheus.Registry
	reason   *liveness.Reason
	changed  *notify.Change // routes may have changed
	forsake  func(peer string)
	proof    *peer.Proof
	secrets  peer.Secrets

	store      *store.Store
	lone       *local.Authority // nil: the node uses an etcd server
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
	offline    *offline
	detector   *takeover.Detector
	health     *health
	grace      *takeover.Grace
	directory  *placement.Directory

	feeds   events.Feeds
	courier *webhook.Courier
	desk    *webhook.Desk
	errands errands

	endpoints    []string          // etcd's
	binding      *liveness.Binding // of etcd and the store
	ownEtcd      ownEtcd           // set with binding
	leaseMetrics *liveness.Metrics
	refused      prometheus.Counter // values that the store does not take

	life    context.Context // parent of all sessions and of the watch; ends last
	endLife context.CancelFunc
	loops   sync.WaitGroup
	endLoop context.CancelFunc // nil until run
}

// assemble builds the parts in the order in which they need one another. It returns an error
// when ctx ends, or for what no waiting cures.
func (a *assembly) assemble(ctx context.Context, public, peerAddress string) error {
	a.life, a.endLife = context.WithCancel(context.Background())
	a.changed = &notify.Change{}
	if err := a.connect(ctx); err != nil {
		return err
	}
	if err := a.join(ctx); err != nil {
		return err
	}
	a.deliver()
	a.own(public, peerAddress)
	a.place()
	return nil
}

// run starts the loops; stop ends them.
func (a *assembly) run() {
	var ctx context.Context
	ctx, a.endLoop = context.WithCancel(a.life)
	for _, loop := range []func(context.Context){
		a.placement.Run, a.keeper.Run, a.leaser.Run, a.reconciler.Run, a.rebalancer.Run, a.retention.Run,
		a.detector.Run, a.health.Run, a.hangups, a.courier.Run, a.offline.Run, a.tryWhatsApp,
	} {
		a.loops.Go(func() { loop(ctx) })
	}
}

// stop ends the loops and what a drain left, and gives the lease back when nothing runs on it
// any more.
func (a *assembly) stop() {
	a.endLoop()
	a.loops.Wait()
	a.leaser.End()
}

// close closes the parts, in reverse order.
func (a *assembly) close() {
	a.endLife()
	if a.engine != nil {
		a.engine.Close()
	}
	var errs []error
	if a.gossip != nil {
		errs = append(errs, a.gossip.Leave(a.o.Timing.Stop), a.gossip.Close())
	}
	if a.etcd != nil {
		errs = append(errs, a.etcd.Close())
	}
	if a.lone != nil {
		a.lone.Close()
		if a.endLoop != nil { // a node that never got to run may have been waiting for another one that uses the store
			errs = append(errs, a.markCleanShutdown())
		}
	}
	if a.store != nil {
		errs = append(errs, a.store.Close())
	}
	if err := errors.Join(errs...); err != nil {
		a.o.Log.Warn("not everything closed cleanly", "err", err)
	}
}
