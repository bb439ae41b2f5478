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

// This file has both ends of a forwarded request: forward runs on the node that received it, and serveNode on the
// owner. Package peer is the transport.

// forward sends a request to another node. Its response is final unless it reports that nothing was started.
func (r *Router) forward(q *call.Request, address string) (a call.Response, result outcome) {
	q.ForwardScope()
	var err error
	switch {
	case q.Action.Flags&call.Streaming != 0:
		a, err = r.forwardStream(q, address)
	case q.File != nil:
		a, err = r.forwardFile(q, address)
	default:
		a, err = r.peerClient.Do(address, q)
	}
	switch {
	case err != nil:
		return call.NotStarted(fmt.Sprintf("node at %s: %v", address, err)), r.classify(address, err)
	case a.Status == codes.NotOwner.Status, a.NotStarted != "":
		return call.NotStarted("node at " + address + ": it does not own the cliente, or not yet"), notStarted
	case a.Owner != "": // a response from an owner is final, whatever its status
		if a.Report != "" {
			a.Report = address
		}
		return a, responded
	case a.Status == http.StatusForbidden:
		r.logLimit.Log(r.log, slog.LevelError, "peer rejected this node; check that all nodes have the same cluster secret",
			fmt.Errorf("node at %s", address))
		return call.NotStarted("node at " + address + ": it refuses this node"), notStarted
	case a.Status == http.StatusNotFound:
		return r.giveUp(q, false, "the node that has it runs a release that does not know this route: upgrade all nodes"), responded
	}
	return a, responded
}

// classify returns the outcome of an attempt that failed with err, and logs errors that an operator must fix.
func (r *Router) classify(address string, err error) outcome {
	switch {
	case errors.Is(err, peer.ErrInsecure):
		r.logLimit.Log(r.log, slog.LevelError,
			"TLS handshake with peer failed; check that all nodes use TLS with certificates from the same authority", err,
			"peer", address)
	case errors.Is(err, peer.ErrRejected), errors.Is(err, peer.ErrPeerAuth):
		r.metrics.peerAuthFailures.Inc()
		r.logLimit.Log(r.log, slog.LevelError, "authentication with peer failed; "+
			"check that all nodes have the same cluster secret", err, "peer", address)
	}
	switch {
	case errors.Is(err, peer.ErrUnsent):
		return notStarted
	case errors.Is(err, peer.ErrOverdue):
		return timedOut
	}
	return broken
}

// Disconnect closes the connections to a node that has left. Requests in flight fail as if the connection was lost, and
// are retried at the new owner if that is safe. Recent reports to the node also go to the new owner, because the node
// may not have stored them.
func (r *Router) Disconnect(address string) {
	r.peerClient.Disconnect(address)
	r.relayReports(r.reports.forget(address)...)
}

// serveNode serves a forwarded request if this node owns the account or should acquire it. It never forwards the
// request again.
func (r *Router) serveNode(q *call.Request) (a call.Response) {
	started := time.Now()
	defer func() {
		if p := recover(); p != nil {
			a = r.onPanic(q, p)
		}
		elapsed := time.Since(started)
		r.metrics.observe(r.metrics.nodes[q.Action], a.Status, elapsed)
		r.accessLog.Record(q, accesslog.Node, nil, a.Status, elapsed)
	}()
	counter := r.inFlight.Begin(q.Cliente)
	if counter == nil {
		return q.Reject(codes.SessionBusy)
	}
	defer counter.End()
	if s, epoch, ok := r.directory().Running(q.Cliente); ok {
		if a = r.run(r.ctx, q, s, epoch); a.NotStarted == "" {
			return a
		}
	}
	at := r.directory().Locate(q.Cliente)
	if !at.Mine && (at.Owner != "" || !at.PlacementMine) {
		a = q.Reject(codes.NotOwner)
		a.Owner = at.Owner
		return a
	}
	if a = r.startAndRun(q); a.NotStarted != "" {
		why := a.NotStarted
		a = r.giveUp(q, false, why)
		a.NotStarted = why
	}
	return a
}
