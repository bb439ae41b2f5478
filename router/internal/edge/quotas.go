package edge

import (
	"session-manager/node/codes"
	"session-manager/node/lib/fair"
	"session-manager/router/call"
	"session-manager/router/keys"
)

// isForOwner reports whether an action may need the account's owner.
func isForOwner(a *call.Action) bool { return a.Owner != nil || a.Flags&call.Cloud != 0 }

// checkRate counts a request against the rate limits of its account and of the named key, if any. If ok is false, the caller must return
// resp.
func (s *Server) checkRate(req *call.Request, key string) (resp call.Response, ok bool) {
	if s.cfg.Rates != nil {
		if wait := s.cfg.Rates.Wait(key, req.Cliente); wait > 0 {
			resp = req.RejectFor(wait, codes.RateLimited, "Too many requests per second (--rate-limit); wait for Retry-After")
			return s.unserved(req, resp), false
		}
	}
	return resp, true
}

// withinQuotas calls serve while req holds its slots in the node's pools. It rejects the request if a pool is full.
func (s *Server) withinQuotas(req *call.Request, serve func() call.Response) call.Response {
	action := req.Action
	isOperators := action.Scope&(keys.Operator|keys.Metrics) != 0
	if isOperators || action.Scope == keys.Webhooks || action.Account == call.NoAccount || action.Flags&call.Expensive != 0 {
		pool, holder := s.cfg.Tenants, req.CallerHolder()
		if isOperators {
			pool, holder = s.cfg.Operators, fair.Holder{}
		}
		if !pool.TryAcquire(holder, 1) {
			return s.unserved(req, req.Reject(codes.ServerBusy))
		}
		defer pool.Release(holder, 1)
	}
	if isForOwner(action) && req.Cliente != 0 {
		counter := s.cfg.InFlight.Begin(req.Cliente)
		if counter == nil {
			return s.unserved(req, req.Reject(codes.SessionBusy))
		}
		defer counter.End()
	}
	if action.Flags&call.Streaming != 0 && req.Grant != nil &&
		int64(s.cfg.Receivers.CountFor(req.KeyName())) >= s.cfg.MaxStreamsPerKey {
		return req.Reject(codes.ServerBusy,
			"This key has too many event streams on this node; omit X-Cliente-Id to receive all accounts on one stream")
	}
	return serve()
}

// unserved reports and returns the rejection of an authorized request that doesn't reach Config.Serve.
func (s *Server) unserved(req *call.Request, resp call.Response) call.Response {
	if s.cfg.OnUnserved != nil {
		s.cfg.OnUnserved(req, resp)
	}
	return resp
}
