package router

import (
	"context"
	"errors"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
)

// A request that no node can serve yet waits, either because this node is starting or because its account has no owner.
// If waiting can't help, the request is rejected immediately with the reason.

// Open sets the router's directory. Until then, the node is starting and requests wait.
func (r *Router) Open(d Directory) {
	before := *r.dir.Swap(&d)
	if s, ok := before.(*starting); ok {
		close(s.opened)
	}
}

func (r *Router) directory() Directory { return *r.dir.Load() }

// starting is the Directory of a node that can't locate accounts yet.
type starting struct {
	ready   func() error // returns why the node isn't serving yet
	started time.Time
	limit   time.Duration // time after which requests fail fast
	opened  chan struct{}
}

// setStarting installs the directory of a starting node.
func (r *Router) setStarting() {
	var d Directory = &starting{ready: r.cfg.Operator.Ready, started: time.Now(), limit: r.cfg.Limits.StartWait, opened: make(chan struct{})}
	r.dir.Store(&d)
}

func (*starting) Locate(ownership.Cliente) account.OwnerLocation { return account.OwnerLocation{} }

func (s *starting) Changed() <-chan struct{} { return s.opened }

func (s *starting) FailFast() error {
	if time.Since(s.started) < s.limit {
		return nil
	}
	return s.ready()
}

func (*starting) Running(ownership.Cliente) (account.Session, ownership.Token, bool) {
	return nil, ownership.Token{}, false
}

var errStarting = errors.New("this node is starting")

func (*starting) Session(context.Context, ownership.Cliente, ownership.Priority) (account.Session, ownership.Token, error) {
	return nil, ownership.Token{}, errStarting
}

// failFast returns an error if another attempt can't help, or nil.
func (r *Router) failFast(at account.OwnerLocation) error {
	if err := r.directory().FailFast(); err != nil || at.Owner == "" || at.Mine {
		return err
	}
	return r.peerClient.Unreachable(at.Address, r.cfg.Limits.Unreachable)
}

// giveUp returns the response for a request that reached no owner. If lost is true, an attempt may have run. Otherwise
// a retry is safe.
func (r *Router) giveUp(req *call.Request, lost bool, reason string) call.Response {
	if lost {
		return req.Reject(codes.OutcomeUnknown, "The account's node was lost, so the outcome is unknown: "+reason)
	}
	return req.Reject(codes.OwnerUnavailable, "No node is available for this account yet: "+reason)
}
