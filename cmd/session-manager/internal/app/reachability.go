package app

import (
	"context"
	"slices"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/liveness"
	"session-manager/node/lib/tick"
)

// reachabilityInterval is how often the node reports whether it can reach WhatsApp.
const reachabilityInterval = 5 * time.Second

// monitorWhatsApp tells the leaser whether this node can reach WhatsApp, until ctx is done. Usually the sessions'
// connections show that. The node probes actively at startup, after a session has failed to connect, and while any node
// can't reach WhatsApp, because that node needs to know whether it is the only one.
func (a *app) monitorWhatsApp(ctx context.Context) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for isFirst := true; ; isFirst = false {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		}
		start := time.Now()
		err := a.engine.Reachable()
		if isFirst || err != nil || a.leaser.Lacking().OfWhatsApp() || a.othersLackWhatsApp() {
			err = a.engine.Probe(ctx, liveness.CheckTimeout)
		}
		if ctx.Err() != nil {
			return
		}
		a.leaser.RecordWhatsAppCheck(start, err)
		timer.Reset(tick.Second().Within(reachabilityInterval))
	}
}

func (a *app) othersLackWhatsApp() bool {
	return slices.ContainsFunc(a.view.Members(), func(m etcd.Member) bool { return m.Name != a.opts.Name && m.Lacks.OfWhatsApp() })
}
