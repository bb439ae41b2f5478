package router

import (
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/internal/accesslog"
	"session-manager/router/peer"
)

// Both ends of a hop: forward is at the node that the caller asked, serveNode at the owner's. How the call gets there is package peer's.

// forward has another node answer a call. Its answer counts unless it says that nothing was started.
func (r *Router) forward(q *call.Call, address string) (a call.Answer, result outcome) {
	q.PassScope()
	var err error
	switch {
	case q.Action.Is&call.Long != 0:
		a, err = r.follow(q, address)
	case q.File != nil:
		a, err = r.passFile(q, address)
	default:
		a, err = r.toNodes.Ask(address, q)
	}
	switch {
	case err != nil:
		return call.NotStarted(fmt.Sprintf("node at %s: %v", address, err)), r.ended(address, err)
	case a.Status == codes.NotOwner.Status, a.NotStarted != "":
		return call.NotStarted("node at " + address + ": it does not own the cliente, or not yet"), notStarted
	case a.Owner != "": // it is an owner's, whatever it says
		if a.Report != "" {
			a.Report = address
		}
		return a, answered
	case a.Status == http.StatusForbidden:
		r.news.Log(r.log, slog.LevelError, "another node refuses this one: do all nodes have the same cluster secret?",
			fmt.Errorf("node at %s", address))
		return call.NotStarted("node at " + address + ": it refuses this node"), notStarted
	case a.Status == http.StatusNotFound:
		return r.giveUp(q, false, "the node that has it runs a release that does not know this route: upgrade all nodes"), answered
	}
	return a, answered
}

// ended returns the outcome of an attempt that ended with err, and logs what an operator has to repair.
func (r *Router) ended(address string, err error) outcome {
	switch {
	case errors.Is(err, peer.ErrInsecure):
		r.news.Log(r.log, slog.LevelError, "no TLS with another node: do all nodes have it, and certificates of one authority?", err,
			"peer", address)
	case errors.Is(err, peer.ErrRefused), errors.Is(err, peer.ErrStranger):
		r.metrics.strangers.Inc()
		r.news.Log(r.log, slog.LevelError, "another node does not take this one for a node of its cluster, or is none itself: "+
			"have all nodes the same cluster secret?", err, "peer", address)
	}
	switch {
	case errors.Is(err, peer.ErrUnsent):
		return notStarted
	case errors.Is(err, peer.ErrOverdue):
		return timedOut
	}
	return broken
}

// Forsake ends the connections to a node that is gone. Requests that wait for it count as lost
// with their connection: what may be tried again goes to whoever owns the cliente now. So does what was reported to the node
// last, since it may not have written that down.
func (r *Router) Forsake(address string) {
	r.toNodes.Forsake(address)
	r.passReports(r.reports.forget(address)...)
}

// serveNode answers another node's call if this node owns the cliente, or is to: here or not at all.
func (r *Router) serveNode(q *call.Call) (a call.Answer) {
	begun := time.Now()
	defer func() {
		if p := recover(); p != nil {
			a = r.panicked(q, p)
		}
		took := time.Since(begun)
		r.metrics.count(r.metrics.nodes[q.Action], a.Status, took)
		r.accessLog.Record(q, accesslog.Node, nil, a.Status, took)
	}()
	tally := r.inFlight.Begin(q.Cliente)
	if tally == nil {
		return q.Refuse(codes.SessionBusy)
	}
	defer tally.End()
	if s, epoch, ok := r.directory().Running(q.Cliente); ok {
		if a = r.answer(r.life, q, s, epoch); a.NotStarted == "" {
			return a
		}
	}
	at := r.directory().Locate(q.Cliente)
	if !at.Mine && (at.Owner != "" || !at.PlacementMine) {
		a = q.Refuse(codes.NotOwner)
		a.Owner = at.Owner
		return a
	}
	if a = r.start(q); a.NotStarted != "" {
		why := a.NotStarted
		a = r.giveUp(q, false, why)
		a.NotStarted = why
	}
	return a
}
