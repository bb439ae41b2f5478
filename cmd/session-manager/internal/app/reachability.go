package app

import (
	"context"
	"slices"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/health"
	"session-manager/node/cluster/liveness"
)

// reachabilityInterval is how often the node reports whether it can reach WhatsApp.
const reachabilityInterval = 5 * time.Second

// monitorWhatsApp tells the leaser whether this node can reach WhatsApp, until ctx is done. Usually the sessions'
// connections show that. The node probes actively at startup, after a session has failed to connect, and while any node
// can't reach WhatsApp, because that node needs to know whether it is the only one.
func (a *app) monitorWhatsApp(ctx context.Context) {
	isFirst := true
	every(ctx, reachabilityInterval, func() {
		start := time.Now()
		err := a.engine.Reachable()
		if isFirst || err != nil || a.leaser.Verdict().Lacks.OfWhatsApp() || a.othersLackWhatsApp() {
			err = a.engine.Probe(ctx, liveness.CheckTimeout)
		}
		isFirst = false

		if ctx.Err() == nil {
			a.leaser.RecordCheck(health.WhatsApp, start, err)
		}
	})
}

func (a *app) othersLackWhatsApp() bool {
	return slices.ContainsFunc(a.view.Members(), func(m etcd.Member) bool { return m.Name != a.opts.Name && m.Lacks.OfWhatsApp() })
}

// nameInFailures returns the node's name for failures that another node might not have, or "" if there can be no other node.
func (o Options) nameInFailures() string {
	if len(o.Etcd.Endpoints) == 0 {
		return ""
	}
	return o.Name
}
