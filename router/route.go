package router

import (
	"context"
	"errors"
	"net/http"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/autokey"
	"session-manager/node/lib/fair"
	"session-manager/node/ownership"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/peer"
)

// Directory locates accounts and provides this node's sessions.
type Directory interface {
	Locate(c ownership.Cliente) account.OwnerLocation
	// Changed returns a channel that is closed at the next change. Call it before Locate, so that no change is missed.
	Changed() <-chan struct{}
	// FailFast returns an error if waiting for an owner can't help, or nil.
	FailFast() error
	// Running returns the account's session if it runs on this node, which implies that this node owns the account.
	Running(c ownership.Cliente) (s account.Session, epoch ownership.Token, ok bool)
	// Session returns the account's session on this node, and starts it with priority p if this node may own the
	// account. It waits until ctx is done at most. An error means that the request had no effect.
	Session(ctx context.Context, c ownership.Cliente, p ownership.Priority) (s account.Session, epoch ownership.Token, err error)
}

// outcome is the result of one attempt at a request. It determines whether the request is retried:
//
//	outcome    | meaning                                  | retried?
//	-----------|------------------------------------------|----------------------------------------------------------
//	responded  | the response is final                    | no
//	notStarted | no connection, or the node did nothing   | yes, after locating the account again
//	broken     | connection lost after bytes were written | yes, unless it has call.NoRetry
//	timedOut   | no response before the deadline          | no: 504 if it may have changed something, otherwise 503
//
// Retrying a broken attempt is safe because a send has an idempotency key, and other requests can be repeated. If the caller
// sent no key, route generates one.
type outcome uint8

const (
	responded outcome = iota
	notStarted
	broken
	timedOut
	numOutcomes
)

// Bounds of the backoff between attempts. A change in the directory ends a pause early.
const (
	firstPause = 10 * time.Millisecond
	maxPause   = 500 * time.Millisecond
)

// route gets a request to the account's owner, following the account if it moves, and returns the response.
func (r *Router) route(req *call.Request) call.Response {
	flags := req.Action.Flags
	if flags&call.Idempotent != 0 && req.Key == "" {
		req.Key = autokey.NewKey()
	}
	if resp := r.tryLocal(req); resp.NotStarted == "" { // the usual case on the owner
		return resp
	}
	started := time.Now()
	// Don't start an attempt that can't finish in time, because an interrupted attempt has an unknown outcome.
	lastAttempt := req.Deadline.Add(-min(r.cfg.Limits.Reserve+peer.DialTimeout, req.Deadline.Sub(started)/4))
	pause := firstPause
	waiting, broke := false, false
	defer func() {
		if waiting {
			r.waiting.Release(req.CallerHolder(), 1)
		}
	}()

	var at account.OwnerLocation
	var resp call.Response
	var result outcome
	defer func() { r.countForward(req, at, resp) }()

	for {
		at = r.directory().Locate(req.Cliente)
		resp, result = r.attempt(req, at)
		// A send whose connection broke may have run. Its outcome stays unknown unless a later attempt gives a definite
		// result.
		lost := broke && flags&call.Idempotent != 0
		switch result {
		case responded:
			switch {
			case broke && flags&call.Deletes != 0 && resp.Status == http.StatusNotFound: // the earlier attempt deleted it
				return call.NoContent
			case lost && (resp.Status == http.StatusServiceUnavailable || resp.Status == http.StatusTooManyRequests ||
				resp.Status == http.StatusFailedDependency):
				return r.giveUp(req, lost, "the retry was rejected")
			}
			return resp
		case timedOut:
			switch {
			case flags&call.Command != 0:
				return req.Reject(codes.OutcomeUnknown, "The account's node did not respond in time; repeat the request")
			case flags&(call.Idempotent|call.NoRetry) != 0:
				return req.Reject(codes.OutcomeUnknown, "The account's node did not respond in time, so the outcome is unknown")
			}
			return r.giveUp(req, false, "the account's node did not respond in time")
		case broken:
			if flags&call.NoRetry != 0 {
				return req.Reject(codes.OutcomeUnknown, "The connection to the account's node was lost, so the outcome is unknown")
			}
			broke, lost = true, flags&call.Idempotent != 0
		}
		// Don't fail fast immediately: an attempt may reveal that the session has moved or is about to.
		if err := r.failFast(at); err != nil && !lost && time.Since(started) >= maxPause {
			return r.giveUp(req, false, err.Error())
		}
		if !waiting {
			if waiting = r.waiting.TryAcquire(req.CallerHolder(), 1); !waiting {
				return r.giveUp(req, lost, "too many requests are waiting for an owner")
			}
		}
		if r.pause(req.Cliente, at, min(pause, time.Until(lastAttempt))) {
			pause = min(2*pause, maxPause)
		}
		if r.ctx.Err() != nil || !time.Now().Before(lastAttempt) {
			return r.giveUp(req, lost, resp.NotStarted)
		}
	}
}

// tryLocal serves a request if the account's session runs on this node.
func (r *Router) tryLocal(req *call.Request) call.Response {
	s, epoch, ok := r.directory().Running(req.Cliente)
	if !ok {
		return call.NotStarted(notHere)
	}
	resp := r.run(r.ctx, req, s, epoch)
	if resp.NotStarted == "" {
		r.metrics.attempts[here][responded].Inc()
	}
	return resp
}

const notHere = "the account is not running on this node"

// pause waits for d, or until the directory changes, and reports whether all of d has passed. It returns immediately if
// the account's location already differs from seen.
func (r *Router) pause(c ownership.Cliente, seen account.OwnerLocation, d time.Duration) bool {
	changed := r.directory().Changed()
	if r.directory().Locate(c) != seen { // changed during the attempt
		return false
	}
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-changed:
	case <-r.ctx.Done():
	}
	return false
}

// attempt makes one attempt at the given location. Unless the outcome is responded, NotStarted holds the reason.
func (r *Router) attempt(req *call.Request, at account.OwnerLocation) (resp call.Response, result outcome) {
	w := nowhere
	switch {
	case at.Mine, at.Owner == "" && at.PlacementMine:
		if w, resp = here, r.startAndRun(req); resp.NotStarted != "" {
			result = notStarted
		}
	case at.Owner != "":
		w = atOwner
		resp, result = r.forward(req, at.Address)
	case at.PlacementAddress != "":
		w = atPlacement
		resp, result = r.forward(req, at.PlacementAddress)
	default:
		resp, result = call.NotStarted("no node in the cluster is accepting accounts"), notStarted
	}
	r.metrics.attempts[w][result].Inc()
	return resp, result
}

// startAndRun serves a request on this node, and starts the session if necessary.
func (r *Router) startAndRun(req *call.Request) call.Response {
	ctx, cancel := context.WithDeadline(r.ctx, req.Deadline)
	defer cancel()
	if req.Action.Flags&call.Sessionless != 0 {
		return r.run(ctx, req, nil, ownership.Token{})
	}
	if req.Action.Flags&call.MustExist != 0 { // another attempt may have deleted the account
		known, err := r.cfg.Operator.Known(ctx, req.Cliente)
		if err != nil {
			return call.NotStarted(err.Error())
		}
		if !known {
			resp := req.Reject(codes.SessionNotFound)
			resp.Owner, resp.Epoch = r.cfg.Node, ownership.Token{}.String()
			return resp
		}
	}
	s, epoch, err := r.directory().Session(ctx, req.Cliente, startPriority(req.Action))
	if err != nil {
		if h, ok := errors.AsType[*account.UnavailableError](err); ok { // waiting won't help
			return req.RejectFor(h.RetryAfter, h.Code)
		}
		return call.NotStarted(err.Error())
	}
	return r.run(ctx, req, s, epoch)
}

// startPriority returns how urgently an action needs its account to start. Dashboards and event streams ask for every account of a
// failed node at once, and sends must not wait behind them.
func startPriority(action *call.Action) ownership.Priority {
	if action.Flags&(call.Quick|call.Streaming) != 0 {
		return ownership.Polled
	}
	return ownership.Urgent
}

// run serves a request with a session that runs on this node.
func (r *Router) run(ctx context.Context, req *call.Request, s account.Session, epoch ownership.Token) call.Response {
	flags := req.Action.Flags
	if flags&call.Quick == 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(fair.WithHolder(ctx, req.Holder()), req.Deadline)
		defer cancel()
	}
	// Stop, logout and delete don't wake a session, since that would start a new pairing. But a delivery-only session
	// must be woken, so that it makes way for them.
	if flags&call.Sessionless == 0 && (flags&call.MustExist == 0 || s.Snapshot().Ending) {
		s.Wake()
	}
	req.Epoch = epoch
	resp := req.Action.Owner(ctx, req, s)
	r.countUnconnected(req, s, resp)
	if flags&call.Deletes != 0 && resp.Status == http.StatusNoContent {
		ctx, cancel := context.WithTimeout(ctx, api.EraseWait)
		defer cancel()
		r.waitReleased(ctx, req.Cliente, epoch)
		resp = r.api.FinishDelete(ctx, req, resp)
	}
	resp.Owner, resp.Epoch = r.cfg.Node, epoch.String()
	return resp
}

// waitReleased waits until this node has released an account that it owned in epoch, or until ctx ends. Settings that
// the caller stores after that are not deleted.
func (r *Router) waitReleased(ctx context.Context, c ownership.Cliente, epoch ownership.Token) {
	for {
		changed := r.directory().Changed()
		if !r.directory().Locate(c).Mine {
			return
		}
		if _, now, runs := r.directory().Running(c); runs && now != epoch { // another request has created the account again
			return
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// isOwned reports whether an account has an owner.
func (r *Router) isOwned(c ownership.Cliente) bool {
	at := r.directory().Locate(c)
	return at.Mine || at.Owner != ""
}
