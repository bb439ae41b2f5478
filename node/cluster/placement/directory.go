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

// tooManyUnpairedRetry is the Retry-After for a node at its limit of unpaired accounts.
const tooManyUnpairedRetry = 30 * time.Second

// fullRetry is the Retry-After for a full node. By then the other nodes know that it is full.
const fullRetry = 2 * time.Second

var errNoReadyNode = errors.New("no node in the cluster is accepting accounts")

// Directory finds an account's owner for the router, and returns its session if it runs here. Requests follow
// ownership, which the view of etcd keeps in memory. Placement only decides which node tries first.
type Directory struct {
	Node               string
	Keeper             *claims.Keeper
	Placement          *Placement
	Records            Records
	Grace              *takeover.Grace
	NotAcceptingReason func() error  // returns why this node can't acquire accounts from etcd
	Limit              time.Duration // how long waiting for an owner may help: the duration of a failover
	Routes             *notify.Change
	others             atomic.Pointer[others]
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
	if d.Keeper.Manages(c) && d.Keeper.EtcdDowntime() == 0 {
		return account.OwnerLocation{Owner: d.Node, Mine: true} // being acquired or released: a request that waits here learns the outcome
	}
	if last, inGrace := d.Grace.Applies(c); inGrace {
		// The node keeps serving as long as the store vouches for it.
		return account.OwnerLocation{Owner: last.Name, Address: last.Address}
	}
	return d.place(c)
}

// place returns the node that should try first for an account without an owner.
func (d *Directory) place(c ownership.Cliente) account.OwnerLocation {
	node, ok := d.Placement.Of(c)
	if ok && node == d.Node && !d.Keeper.Accepting() {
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

// FailFast returns an error if waiting for an owner can't help, or nil. Waiting can't help if this node's TLS settings
// keep it from reaching the others. Nor can it if one of these has lasted longer than a failover takes: this node is
// cut off from etcd, so that it can neither acquire accounts nor see who does, or no node accepts accounts.
func (d *Directory) FailFast() error {
	if errors.Is(d.Keeper.Rejection(), liveness.ErrPeerTLS) {
		return liveness.ErrPeerTLS // without the other nodes' names: callers read it
	}
	if d.Keeper.EtcdDowntime() >= d.Limit {
		return d.NotAcceptingReason()
	}
	if d.Placement.EmptyFor() < d.Limit {
		return nil
	}
	if err := d.Keeper.Rejection(); err != nil {
		return err
	}
	return errNoReadyNode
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

// Session returns the account's session at this node, and starts it with priority p if necessary.
func (d *Directory) Session(ctx context.Context, c ownership.Cliente, p ownership.Priority) (account.Session, ownership.Token, error) {
	s, token, err := d.Keeper.Session(ctx, c, p)
	var backoff *claims.BackoffError
	switch {
	case err == nil:
		return s, token, nil
	case errors.As(err, &backoff):
		return nil, ownership.Token{}, unavailableError(backoff)
	case errors.Is(err, claims.ErrFull):
		return nil, ownership.Token{}, fmt.Errorf("%w: %w", &account.UnavailableError{Code: codes.NodeFull, RetryAfter: fullRetry}, err)
	case errors.Is(err, claims.ErrTooManyUnpaired):
		return nil, ownership.Token{}, &account.UnavailableError{Code: codes.TooManyUnpaired, RetryAfter: tooManyUnpairedRetry}
	case errors.Is(err, claims.ErrNoLease), errors.Is(err, liveness.ErrFlapping),
		errors.Is(err, liveness.ErrBarred), errors.Is(err, claims.ErrEtcdUnreachable):
		return nil, ownership.Token{}, fmt.Errorf("%w: %w", ownership.ErrNotOwner, err)
	case errors.Is(err, ownership.ErrFenced), errors.Is(err, ownership.ErrLeaseLost):
		return nil, ownership.Token{}, fmt.Errorf("%w: %w", ownership.ErrNotOwner, err)
	}
	return nil, ownership.Token{}, err
}

// unavailableError converts a failed acquisition into the error for callers. Operators find the cause and its remedy at
// /readyz.
func unavailableError(backoff *claims.BackoffError) error {
	code := codes.EtcdRefuses
	if claims.FailureSource(backoff) == "store" {
		code = codes.StoreUnavailable
	}
	return fmt.Errorf("%w: %w", &account.UnavailableError{Code: code, RetryAfter: backoffRetry}, backoff)
}

// backoffRetry is the Retry-After for an account whose acquisition is backing off.
const backoffRetry = 2 * time.Second
