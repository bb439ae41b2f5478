package app

import (
	"context"
	"slices"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/liveness"
	"session-manager/node/lib/tick"
)

// reachEvery is the interval between two checks whether this node reaches WhatsApp.
const reachEvery = 5 * time.Second

// tryWhatsApp reports to the leaser whether this node reaches WhatsApp, until ctx ends. Usually the sessions that connect show that. The
// node itself tries at its start, after a session has failed to connect, and while this node or another lacks WhatsApp: that one needs to
// know whether it is alone.
func (a *assembly) tryWhatsApp(ctx context.Context) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for isFirst := true; ; isFirst = false {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		}
		begun := time.Now()
		err := a.engine.Reachable()
		if isFirst || err != nil || a.leaser.Lacking().OfWhatsApp() || a.othersLackWhatsApp() {
			err = a.engine.TryReach(ctx, liveness.CheckTimeout)
		}
		if ctx.Err() != nil {
			return
		}
		a.leaser.TriedWhatsApp(begun, err)
		timer.Reset(tick.Second().Within(reachEvery))
	}
}

func (a *assembly) othersLackWhatsApp() bool {
	return slices.ContainsFunc(a.view.Members(), func(m etcd.Member) bool { return m.Name != a.o.Name && m.Lacks.OfWhatsApp() })
}
