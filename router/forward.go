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
func (r *Router) forward(req *call.Request, address string) (resp call.Response, result outcome) {
	req.ForwardScope()
	req.ForwardTenant()
	req.ForwardKey()
	var err error
	switch {
	case req.Action.Flags&call.Streaming != 0:
		resp, err = r.forwardStream(req, address)
	case req.File != nil:
		resp, err = r.forwardFile(req, address)
	default:
		resp, err = r.peerClient.Do(address, req)
	}
	switch {
	case err != nil:
		r.unanswered.Store(address, time.Now())
		return call.NotStarted(fmt.Sprintf("node at %s: %v", address, err)), r.classify(address, err)
	case resp.Status == codes.NotOwner.Status, resp.NotStarted != "":
		return call.NotStarted("node at " + address + ": it does not own the account yet, or no longer does"), notStarted
	case resp.Owner != "": // a response from an owner is final, whatever its status
		if resp.Report != "" {
			resp.Report = address
		}
		return resp, responded
	case resp.Status == http.StatusForbidden:
		r.logLimit.Log(r.log, slog.LevelError, "peer rejected this node; check that all nodes have the same cluster secret",
			fmt.Errorf("node at %s", address))
		return call.NotStarted("node at " + address + ": it rejected this node"), notStarted
	case resp.Status == http.StatusNotFound:
		return r.giveUp(req, false, "the account's node runs an older release without this route; upgrade all nodes"), responded
	}
	return resp, responded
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
	r.unanswered.Delete(address)
	r.relayReports(r.reports.forget(address)...)
}

// Contacted returns a channel that is closed when another node has reached the peer port.
func (r *Router) Contacted() <-chan struct{} { return r.peerServer.Contacted() }

// serveNode serves a forwarded request if this node owns the account or should acquire it. It never forwards the
// request again.
func (r *Router) serveNode(req *call.Request) (resp call.Response) {
	started := time.Now()
	defer func() {
		if p := recover(); p != nil {
			resp = r.onPanic(req, p)
		}
		elapsed := time.Since(started)
		r.metrics.observe(r.metrics.nodes[req.Action], resp.Status, elapsed)
		r.accessLog.Record(req, accesslog.Node, nil, &resp, elapsed)
	}()
	counter := r.inFlight.Begin(req.Cliente)
	if counter == nil {
		return req.Reject(codes.SessionBusy)
	}
	defer counter.End()
	if s, epoch, ok := r.directory().Running(req.Cliente); ok {
		if resp = r.run(r.ctx, req, s, epoch); resp.NotStarted == "" {
			return resp
		}
	}
	at := r.directory().Locate(req.Cliente)
	if !at.Mine && (at.Owner != "" || !at.PlacementMine) {
		resp = req.Reject(codes.NotOwner)
		resp.Owner = at.Owner
		return resp
	}
	if resp = r.startAndRun(req); resp.NotStarted != "" {
		why := resp.NotStarted
		resp = r.giveUp(req, false, why)
		resp.NotStarted = why
	}
	return resp
}
