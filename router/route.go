package router

import (
	"context"
	"errors"
	"net/http"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/autokey"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/peer"
)

// Directory knows where clientes are, and gives out the sessions of this node.
type Directory interface {
	Locate(c ownership.Cliente) account.OwnerLocation
	// Changed returns a channel that is closed at the next change. Take it before Locate.
	Changed() <-chan struct{}
	// InVain returns why waiting for an owner is useless, or nil.
	InVain() error
	// Running returns the cliente's session if it runs here, which is to own the cliente.
	Running(c ownership.Cliente) (s account.Session, epoch ownership.Token, ok bool)
	// Session returns the cliente's session here, and starts it where this node may own it. It waits as
	// long as ctx lets it. Any error means that nothing was done for the request.
	Session(ctx context.Context, c ownership.Cliente) (s account.Session, epoch ownership.Token, err error)
}

// outcome is how one attempt at a request ended. What follows from it:
//
//	attempt                                          | tried again?
//	-------------------------------------------------|----------------------------------------
//	answered                                         | no, this is the answer
//	not started: no connection, or the node says so  | yes, any request, after a new look-up
//	broken: connection lost after bytes were written | yes: a send has a key, and all else may be done twice, but for what is call.Once
//	timed out                                        | never: 504 for a send, outcome unknown; 503 for all else
//
// Every POST /send has a key, under which it is one message however often it is tried: ask mints one where the caller sent none.
type outcome uint8

const (
	answered outcome = iota
	notStarted
	broken
	timedOut
	outcomes
)

// pauses between attempts where nothing in the directory changes.
const (
	firstPause = 10 * time.Millisecond
	maxPause   = 500 * time.Millisecond
)

// ask gets a call to the account's owner, wherever that is and moves to, and returns the answer.
func (r *Router) ask(q *call.Call) call.Answer {
	is := q.Action.Is
	if is&call.Keyed != 0 && q.Key == "" {
		q.Key = autokey.NewKey()
	}
	if a := r.atOnce(q); a.NotStarted == "" { // nearly always, at the owner
		return a
	}
	begun := time.Now()
	// No attempt begins that could not end in time: one that is cut off has an unknown outcome.
	last := q.Deadline.Add(-min(r.cfg.Limits.Reserve+peer.DialTimeout, q.Deadline.Sub(begun)/4))
	pause := firstPause
	waits, broke := false, false
	defer func() {
		if waits {
			r.waiting.GiveBack(q.KeyName(), 1)
		}
	}()
	for {
		at := r.directory().Locate(q.Cliente)
		a, result := r.attempt(q, at)
		// An attempt at a message that broke may have been carried out. That holds whatever a later one says, unless it was.
		lost := broke && is&call.Keyed != 0
		switch result {
		case answered:
			switch {
			case broke && is&call.Deletes != 0 && a.Status == http.StatusNotFound: // the attempt before has deleted it
				return call.NoContent
			case lost && (a.Status == http.StatusServiceUnavailable || a.Status == http.StatusTooManyRequests ||
				a.Status == http.StatusFailedDependency):
				return r.giveUp(q, lost, "another attempt was refused")
			}
			return a
		case timedOut:
			switch {
			case is&call.Order != 0:
				return q.Refuse(codes.OutcomeUnknown, "The session's owner did not answer in time - repeat the order")
			case is&(call.Keyed|call.Once) != 0:
				return q.Refuse(codes.OutcomeUnknown, "The session's owner did not answer in time - outcome unknown")
			}
			return r.giveUp(q, false, "the session's owner did not answer in time")
		case broken:
			if is&call.Once != 0 {
				return q.Refuse(codes.OutcomeUnknown, "The connection to the session's owner broke - outcome unknown")
			}
			broke, lost = true, is&call.Keyed != 0
		}
		// Not at once: an attempt may be what shows that the session is elsewhere, or will be in a moment.
		if err := r.inVain(at); err != nil && !lost && time.Since(begun) >= maxPause {
			return r.giveUp(q, false, err.Error())
		}
		if !waits {
			if waits = r.waiting.Take(q.KeyName(), 1, r.cfg.Limits.Waiting, r.cfg.Limits.Waiting/4); !waits {
				return r.giveUp(q, lost, "too many requests wait for their owners")
			}
		}
		if r.pause(q.Cliente, at, min(pause, time.Until(last))) {
			pause = min(2*pause, maxPause)
		}
		if r.life.Err() != nil || !time.Now().Before(last) {
			return r.giveUp(q, lost, a.NotStarted)
		}
	}
}

// atOnce answers a call if the account's session runs at this node.
func (r *Router) atOnce(q *call.Call) call.Answer {
	s, epoch, ok := r.directory().Running(q.Cliente)
	if !ok {
		return call.NotStarted(notHere)
	}
	a := r.answer(r.life, q, s, epoch)
	if a.NotStarted == "" {
		r.metrics.attempts[here][answered].Inc()
	}
	return a
}

const notHere = "no session of the cliente runs here"

// pause waits for d, or until the directory changes from what it said of the cliente. It returns whether d is over.
func (r *Router) pause(c ownership.Cliente, said account.OwnerLocation, d time.Duration) bool {
	changed := r.directory().Changed()
	if r.directory().Locate(c) != said { // during the attempt
		return false
	}
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-changed:
	case <-r.life.Done():
	}
	return false
}

// attempt tries once, where the directory says. Unless it was answered, NotStarted says what went wrong.
func (r *Router) attempt(q *call.Call, at account.OwnerLocation) (a call.Answer, result outcome) {
	w := nowhere
	switch {
	case at.Mine, at.Owner == "" && at.PlacementMine:
		if w, a = here, r.start(q); a.NotStarted != "" {
			result = notStarted
		}
	case at.Owner != "":
		w = atOwner
		a, result = r.forward(q, at.Address)
	case at.PlacementAddress != "":
		w = atPlacement
		a, result = r.forward(q, at.PlacementAddress)
	default:
		a, result = call.NotStarted("no node of the cluster takes clientes now"), notStarted
	}
	r.metrics.attempts[w][result].Inc()
	return a, result
}

// start answers with this node's own session, which it starts where need be.
func (r *Router) start(q *call.Call) call.Answer {
	ctx, end := context.WithDeadline(r.life, q.Deadline)
	defer end()
	if q.Action.Is&call.Known != 0 { // another attempt may have deleted it meanwhile
		known, err := r.cfg.Operator.Known(ctx, q.Cliente)
		if err != nil {
			return call.NotStarted(err.Error())
		}
		if !known {
			a := q.Refuse(codes.SessionNotFound)
			a.Owner, a.Epoch = r.cfg.Node, ownership.Token{}.String()
			return a
		}
	}
	s, epoch, err := r.directory().Session(ctx, q.Cliente)
	if err != nil {
		if h, ok := errors.AsType[*account.UnavailableError](err); ok { // it lasts however long the caller waits
			return q.RefuseFor(h.RetryAfter, h.Code)
		}
		return call.NotStarted(err.Error())
	}
	return r.answer(ctx, q, s, epoch)
}

// answer answers with a session that runs here.
func (r *Router) answer(ctx context.Context, q *call.Call, s account.Session, epoch ownership.Token) call.Answer {
	is := q.Action.Is
	if is&call.Brief == 0 {
		var end context.CancelFunc
		ctx, end = context.WithDeadline(ctx, q.Deadline)
		defer end()
	}
	// Stops, logouts and deletions wake no session: it would be paired anew. An errand has to make way for them.
	if is&call.Known == 0 || s.Snapshot().Ending {
		s.Wake()
	}
	q.Epoch = epoch
	a := q.Action.Owner(ctx, q, s)
	if is&call.Deletes != 0 && a.Status == http.StatusNoContent {
		r.awaitGone(ctx, q.Cliente, epoch)
	}
	a.Owner, a.Epoch = r.cfg.Node, epoch.String()
	return a
}

// goneWait is how long the answer to a deletion waits for what is stored to be deleted. It goes on without a caller.
const goneWait = 10 * time.Second

// awaitGone waits until this node has given up a cliente that it owned in an epoch, for goneWait at most. What its caller sets for it
// then is there to stay.
func (r *Router) awaitGone(life context.Context, c ownership.Cliente, epoch ownership.Token) {
	life, cancel := context.WithTimeout(life, goneWait)
	defer cancel()
	for {
		changed := r.directory().Changed()
		if !r.directory().Locate(c).Mine {
			return
		}
		if _, now, runs := r.directory().Running(c); runs && now != epoch { // somebody has asked for it, and so begun it anew
			return
		}
		select {
		case <-changed:
		case <-life.Done():
			return
		}
	}
}

// isOwned reports whether an account has an owner.
func (r *Router) isOwned(c ownership.Cliente) bool {
	at := r.directory().Locate(c)
	return at.Mine || at.Owner != ""
}
