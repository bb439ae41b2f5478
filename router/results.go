package router

import (
	"errors"
	"net/http"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/tally"
	"session-manager/router/call"
)

// This file reports the results of requests to the node's health checks.

// countForward counts a request by its last attempt, if that went to another node. A failover that the caller didn't notice is a success.
func (r *Router) countForward(req *call.Request, at account.OwnerLocation, last call.Response) {
	if at.Mine || at.Owner == "" && (at.PlacementMine || at.PlacementAddress == "") {
		return
	}

	var err error
	if last.NotStarted != "" {
		err = errors.New(last.NotStarted)
	}
	r.cfg.Results.Record(tally.Forwards, int64(req.Cliente), err)
}

// countUnconnected counts a send that never reached its session, because the node can't keep the account connected.
func (r *Router) countUnconnected(req *call.Request, s account.Session, resp call.Response) {
	if resp.Status != http.StatusServiceUnavailable || req.Action.Flags&call.Idempotent == 0 {
		return
	}

	snapshot := s.Snapshot()
	proxied, ok := s.(interface{ HasOwnProxy() bool })
	isCause := func(code *codes.Code) bool { return code.Name == snapshot.LastError.Code }
	if ok && !proxied.HasOwnProxy() && snapshot.State.IsTransitional() && slices.ContainsFunc(connectionFaults, isCause) {
		r.cfg.Results.Record(tally.Sends, int64(req.Cliente), errors.New(snapshot.LastError.Message))
	}
}

// connectionFaults are the reasons for being offline that a tenant can't cause, except with a proxy.
var connectionFaults = []*codes.Code{
	codes.ConnectFailed, codes.Disconnected, codes.Unresponsive, codes.StreamError, codes.LoginTimeout, codes.LoginRefused,
	codes.StoreUnavailable, codes.StoreFailed,
}

// LastUnanswered returns when a request to another node's peer address last got no response, or the zero time.
func (r *Router) LastUnanswered(address string) time.Time {
	if at, ok := r.unanswered.Load(address); ok {
		return at.(time.Time)
	}
	return time.Time{}
}
