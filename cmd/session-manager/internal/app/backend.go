package app

import (
	"context"
	"errors"
	"sync/atomic"

	"session-manager/cmd/session-manager/internal/redundancy"
	"session-manager/node/account"
	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/liveness"
	"session-manager/node/ownership"
)

var errStarting = errors.New("this node is starting and is waiting for etcd or the database")

// backend gives the router access to the node for probes, operator routes and store-backed routes. It exists before the
// components do; until they are up, reason explains the delay. Requests for sessions bypass it and use the placement
// directory.
type backend struct {
	node   string
	reason *liveness.Reason
	app    atomic.Pointer[app]
}

// Ready returns nil if the node is ready to serve, and otherwise the reason.
func (b *backend) Ready() error {
	a := b.app.Load()
	if a != nil && a.store != nil && a.store.DB.IsDamaged() { // first, because it can cause the other reasons
		return account.ErrStoreDamaged
	}
	if err := b.reason.Get(); err != nil {
		return err
	}
	if a == nil {
		return errStarting
	}
	if a.keeper.Lease() == nil {
		return claims.ErrNoLease
	}
	if barred := a.leaser.Barred(); liveness.Unusable(barred) {
		return barred
	}
	if verdict := a.leaser.Verdict(); verdict.IsUnready {
		return errors.New(verdict.Summary)
	}
	return a.health.Ready()
}

// Reachable returns nil if WhatsApp is reachable, and otherwise the reason.
func (b *backend) Reachable() error {
	if a := b.app.Load(); a != nil {
		return a.engine.Reachable()
	}
	return errStarting
}

// Cluster returns the body of /cluster.
func (b *backend) Cluster() any {
	info := clusterInfo{
		Nodes: []nodeInfo{}, Ring: ringInfo{Members: []string{}}, Troubles: b.startupTroubles(), Redundancy: redundancy.Unknown(),
		Findings: []findingInfo{},
	}
	if a := b.app.Load(); a != nil {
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

// Owner returns the body of /owners/{cliente}.
func (b *backend) Owner(c ownership.Cliente) any {
	if a := b.app.Load(); a != nil {
		return a.ownerInfo(c)
	}
	return ownerInfo{Cliente: c}
}

// Known reports whether the account exists. A deleted account does not.
func (b *backend) Known(ctx context.Context, c ownership.Cliente) (bool, error) {
	if a := b.app.Load(); a != nil {
		return a.store.Accounts.Exists(ctx, c)
	}
	return false, errStarting
}

// SetTarget pins an account to a node, or unpins it if node is empty.
func (b *backend) SetTarget(ctx context.Context, c ownership.Cliente, node string) error {
	if a := b.app.Load(); a != nil {
		return a.SetTarget(ctx, c, node)
	}
	return errStarting
}

// SetDrain starts or ends the drain of a node.
func (b *backend) SetDrain(ctx context.Context, node string, drain bool) (warning string, err error) {
	if a := b.app.Load(); a != nil {
		return a.SetDrain(ctx, node, drain)
	}
	return "", errStarting
}

// startupTroubles returns the reason why the components aren't up yet, in the form that /cluster uses.
func (b *backend) startupTroubles() []string {
	if err := b.reason.Get(); err != nil {
		return []string{"this node: " + err.Error()}
	}
	return []string{}
}
