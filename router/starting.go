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

// A request that no node can serve now waits: while this node is starting, or while its cliente has no owner. If waiting is useless, it
// is refused at once, with the reason.

// Open gives the router its directory. Until then the node is starting, and requests at its ports wait.
func (r *Router) Open(d Directory) {
	before := *r.opened.Swap(&d)
	if s, ok := before.(*starting); ok {
		close(s.opened)
	}
}

func (r *Router) directory() Directory { return *r.opened.Load() }

// starting is the directory of a node that does not know yet where clientes are.
type starting struct {
	ready  func() error // why the node does not serve yet
	begun  time.Time
	limit  time.Duration // after which requests are refused with the reason
	opened chan struct{}
}

// close installs the directory of a starting node.
func (r *Router) close() {
	var d Directory = &starting{ready: r.cfg.Operator.Ready, begun: time.Now(), limit: r.cfg.Limits.Start, opened: make(chan struct{})}
	r.opened.Store(&d)
}

func (*starting) Locate(ownership.Cliente) account.OwnerLocation { return account.OwnerLocation{} }

func (s *starting) Changed() <-chan struct{} { return s.opened }

func (s *starting) InVain() error {
	if time.Since(s.begun) < s.limit {
		return nil
	}
	return s.ready()
}

func (*starting) Running(ownership.Cliente) (account.Session, ownership.Token, bool) {
	return nil, ownership.Token{}, false
}

var errStarting = errors.New("this node is starting")

func (*starting) Session(context.Context, ownership.Cliente) (account.Session, ownership.Token, error) {
	return nil, ownership.Token{}, errStarting
}

// inVain returns why another attempt is useless, or nil.
func (r *Router) inVain(at account.OwnerLocation) error {
	if err := r.directory().InVain(); err != nil || at.Owner == "" || at.Mine {
		return err
	}
	return r.toNodes.Unreachable(at.Address, r.cfg.Limits.Unreachable)
}

// giveUp answers when no owner could be found. lost: an attempt may have been carried out, else repeating is safe.
func (r *Router) giveUp(q *call.Call, lost bool, reason string) call.Answer {
	if lost {
		return q.Refuse(codes.OutcomeUnknown, "The session's owner was lost - outcome unknown: "+reason)
	}
	return q.Refuse(codes.OwnerUnavailable, "No owner for this session yet: "+reason)
}
