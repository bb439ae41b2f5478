package app

import (
	"context"
	"slices"
	"time"

	"session-manager/node/account"
)

const (
	// nodeRecordInterval is how often a node renews its record, and so the precision of a missing node's last_seen_at.
	nodeRecordInterval = 30 * time.Second
	// nodeRecordRetry is the pause after a failed renewal.
	nodeRecordRetry = 2 * time.Second
)

// keepNodeRecord keeps a record of this node in the store until ctx ends, so that the other nodes notice if it dies. A single node needs
// none.
func (a *app) keepNodeRecord(ctx context.Context) {
	if a.localEtcd != nil {
		return
	}
	for { // a node that has a record before it has joined would count as missing
		changed := a.view.Changed()
		if m, ok := a.view.Member(a.opts.Name); ok && m.Incarnation == a.process.Incarnation {
			break
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
	for ctx.Err() == nil {
		pause := nodeRecordInterval
		if a.writeNodeRecord(ctx, a.store.Nodes.Renew) != nil {
			pause = nodeRecordRetry // the health check reports an unavailable store
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
		}
	}
	if !a.stopRequested {
		return
	}
	if err := a.writeNodeRecord(context.WithoutCancel(ctx), a.store.Nodes.Leave); err != nil {
		a.opts.Log.Warn("recording the shutdown in the database failed; the console will list this node as missing", "err", err)
	}
}

func (a *app) writeNodeRecord(ctx context.Context, write func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, max(a.opts.Timing.RenewTimeout, nodeRecordRetry))
	defer cancel()
	return write(ctx)
}

// MissingNodes returns the nodes that have a record, but that etcd or gossip no longer lists. Gossip notices a death while etcd is down.
func (a *app) MissingNodes(ctx context.Context) ([]account.NodeRecord, error) {
	records, err := a.store.Nodes.List(ctx)
	running := map[string]bool{a.opts.Name: true}
	for _, m := range a.gossip.Alive() {
		if _, ok := a.view.Member(m.Name); ok {
			running[m.Name] = true
		}
	}
	return slices.DeleteFunc(records, func(r account.NodeRecord) bool { return running[r.Name] }), err
}

// DismissNode stops listing a node as missing.
func (a *app) DismissNode(ctx context.Context, name string) error {
	return a.store.Nodes.Delete(ctx, name)
}
