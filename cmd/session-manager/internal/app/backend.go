package app

import (
	"context"
	"errors"
	"sync/atomic"

	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/liveness"
	"session-manager/node/ownership"
)

var errStarting = errors.New("this node is starting: it waits for etcd or the credential store")

// backend answers operators, from the first moment on, though the parts behind it come up later: until then the
// reason says why. What callers send does not pass it: the router has the directory for that.
type backend struct {
	node     string
	reason   *liveness.Reason
	assembly atomic.Pointer[assembly]
}

// Ready returns why this node does not serve, or nil.
func (b *backend) Ready() error {
	if err := b.reason.Get(); err != nil {
		return err
	}
	a := b.assembly.Load()
	if a == nil {
		return errStarting
	}
	if a.keeper.Lease() == nil {
		return claims.ErrNoLease
	}
	if barred := a.leaser.Barred(); liveness.Unusable(barred) {
		return barred
	}
	return a.health.Ready()
}

// Reachable returns why WhatsApp cannot be reached, or nil.
func (b *backend) Reachable() error {
	if a := b.assembly.Load(); a != nil {
		return a.engine.Reachable()
	}
	return errStarting
}

// Cluster returns the body of /cluster.
func (b *backend) Cluster() any {
	info := clusterInfo{Nodes: []nodeInfo{}, Ring: ringInfo{Members: []string{}}, Troubles: b.starting()}
	if a := b.assembly.Load(); a != nil {
		info = a.clusterInfo()
	}
	info.Self = selfInfo{Name: b.node, Ready: true}
	if err := b.Ready(); err != nil {
		info.Self.Ready, info.Self.Reason = false, nonEmpty(err.Error())
	}
	if err := b.Reachable(); err != nil {
		info.Self.WhatsApp = nonEmpty(err.Error())
	}
	return info
}

// Owner returns the body of /owners/<c>.
func (b *backend) Owner(c ownership.Cliente) any {
	if a := b.assembly.Load(); a != nil {
		return a.ownerInfo(c)
	}
	return ownerInfo{Cliente: c}
}

// Known says whether the cliente ever existed.
func (b *backend) Known(ctx context.Context, c ownership.Cliente) (bool, error) {
	if a := b.assembly.Load(); a != nil {
		return a.store.Accounts.Known(ctx, c)
	}
	return false, errStarting
}

// SetTarget is an operator's order.
func (b *backend) SetTarget(ctx context.Context, c ownership.Cliente, node string) error {
	if a := b.assembly.Load(); a != nil {
		return a.SetTarget(ctx, c, node)
	}
	return errStarting
}

// SetDrain is an operator's order.
func (b *backend) SetDrain(ctx context.Context, node string, drain bool) error {
	if a := b.assembly.Load(); a != nil {
		return a.SetDrain(ctx, node, drain)
	}
	return errStarting
}

// starting returns why there are no parts yet.
func (b *backend) starting() []string {
	if err := b.reason.Get(); err != nil {
		return []string{"this node: " + err.Error()}
	}
	return []string{}
}
