package placement

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"session-manager/node/account"
	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/liveness"
	"session-manager/node/cluster/takeover"
	"session-manager/node/codes"
	"session-manager/node/lib/notify"
	"session-manager/node/ownership"
	"session-manager/ring"
)

// crowdedRetry is the Retry-After for a node at its limit of unpaired accounts.
const crowdedRetry = 30 * time.Second

// fullRetry is the Retry-After for a full node. By then the other nodes know that it is full.
const fullRetry = 2 * time.Second

var errNoTaker = errors.New("no node of the cluster takes clientes now")

// Directory tells the router where an account is, and returns its session if it runs here. Routes follow ownership, which etcd's
// watch keeps in memory. Placement only decides which node tries first.
type Directory struct {
	Node      string
	Keeper    *claims.Keeper
	Placement *Placement
	Records   Records
	Grace     *takeover.Grace
	Trouble   func() error  // returns why etcd lets this node take no accounts
	Limit     time.Duration // how long waiting for an owner may help: the duration of a failover
	Routes    *notify.Change
	others    atomic.Pointer[others]
}

// others is the ring without this node. whole is the ring that it was derived from.
type others struct{ whole, ring *ring.Ring }

// Locate returns the owner of the account. If Owner is "", no node owns it and Placement should try.
func (d *Directory) Locate(c ownership.Cliente) account.OwnerLocation {
	if token, ok := d.Keeper.Owned(c); ok {
		return account.OwnerLocation{Owner: d.Node, Mine: true, Epoch: token}
	}
	if owner, ok := d.Records.Owner(c); ok && owner.Process.Node != d.Node {
		// Ignore the key of a node that has gone or restarted: it will vanish with its lease.
		if m, ok := d.Records.Member(owner.Process.Node); ok && m.Incarnation == owner.Process.Incarnation {
			return account.OwnerLocation{Owner: owner.Process.Node, Address: m.Address, Epoch: d.Keeper.Token(owner.Revision)}
		}
	}
	if d.Keeper.Kept(c) && d.Keeper.Silence() == 0 {
		return account.OwnerLocation{Owner: d.Node, Mine: true} // being acquired or released: a request that waits here learns the outcome
	}
	if last, bound := d.Grace.Binds(c); bound {
		return account.OwnerLocation{Owner: last.Name, Address: last.Address} // it keeps serving as long as the store vouches for it
	}
	return d.place(c)
}

// place returns the node that should try first for an account without an owner.
func (d *Directory) place(c ownership.Cliente) account.OwnerLocation {
	node, ok := d.Placement.Of(c)
	if ok && node == d.Node && !d.Keeper.Takes() {
		node, ok = d.placeElsewhere(c)
	}
	if !ok {
		return account.OwnerLocation{}
	}
	at := account.OwnerLocation{Placement: node, PlacementMine: node == d.Node}
	if m, ok := d.Records.Member(node); ok {
		at.PlacementAddress = m.Address
	}
	return at
}

// placeElsewhere returns the placement of an account that this node can't take now. The other nodes arrive at the same one as soon
// as they know that.
func (d *Directory) placeElsewhere(c ownership.Cliente) (node string, ok bool) {
	whole := d.Placement.Ring()
	o := d.others.Load()
	if o == nil || o.whole != whole {
		names := slices.DeleteFunc(slices.Clone(whole.Members()), func(name string) bool { return name == d.Node })
		o = &others{whole, ring.New(names)}
		d.others.Store(o)
	}
	return o.ring.Owner(uint64(c))
}

// InVain returns an error if waiting for an owner can't help, or nil. That is the case if this node can't reach the others because of
// its TLS. It is also the case if, for longer than a failover takes, either this node has been cut off from etcd, so that it can neither
// take accounts nor see who does, or no node has taken any.
func (d *Directory) InVain() error {
	if errors.Is(d.Keeper.Refusal(), liveness.ErrPeerTLS) {
		return liveness.ErrPeerTLS // without the other nodes' names: callers read it
	}
	if d.Keeper.Silence() >= d.Limit {
		return d.Trouble()
	}
	if d.Placement.Vacant() < d.Limit {
		return nil
	}
	if err := d.Keeper.Refusal(); err != nil {
		return err
	}
	return errNoTaker
}

// Changed returns a channel that is closed at the next change of routes.
func (d *Directory) Changed() <-chan struct{} { return d.Routes.Wait() }

// Running returns the account's session if it is running at this node.
func (d *Directory) Running(c ownership.Cliente) (account.Session, ownership.Token, bool) {
	s, token, ok := d.Keeper.Running(c)
	if !ok {
		return nil, ownership.Token{}, false
	}
	return s, token, true
}

// Session returns the account's session at this node, and starts it if necessary.
func (d *Directory) Session(ctx context.Context, c ownership.Cliente) (account.Session, ownership.Token, error) {
	s, token, err := d.Keeper.Session(ctx, c)
	var setback *claims.SetbackError
	switch {
	case err == nil:
		return s, token, nil
	case errors.As(err, &setback):
		return nil, ownership.Token{}, hindranceOf(setback)
	case errors.Is(err, claims.ErrFull):
		return nil, ownership.Token{}, fmt.Errorf("%w: %w", &account.UnavailableError{Code: codes.NodeFull, RetryAfter: fullRetry}, err)
	case errors.Is(err, claims.ErrCrowded):
		return nil, ownership.Token{}, &account.UnavailableError{Code: codes.TooManyUnpaired, RetryAfter: crowdedRetry}
	case errors.Is(err, claims.ErrNoLease), errors.Is(err, liveness.ErrFlapping),
		errors.Is(err, liveness.ErrBarred), errors.Is(err, claims.ErrSilent):
		return nil, ownership.Token{}, fmt.Errorf("%w: %w", ownership.ErrNotOwner, err)
	case errors.Is(err, ownership.ErrFenced), errors.Is(err, ownership.ErrLeaseLost):
		return nil, ownership.Token{}, fmt.Errorf("%w: %w", ownership.ErrNotOwner, err)
	}
	return nil, ownership.Token{}, err
}

// hindranceOf converts a setback into the error for callers. The cause and its remedy are left to the operator, who finds them at
// /readyz.
func hindranceOf(setback *claims.SetbackError) error {
	code := codes.EtcdRefuses
	if claims.Culprit(setback) == "store" {
		code = codes.StoreUnavailable
	}
	return fmt.Errorf("%w: %w", &account.UnavailableError{Code: code, RetryAfter: setbackRetry}, setback)
}

// setbackRetry is the Retry-After for a setback.
const setbackRetry = 2 * time.Second
