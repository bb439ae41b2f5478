package api

import (
	"context"
	"errors"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
)

// Do runs a command once the session is READY. If ok is false, the caller must return resp.
func (h *Handler) Do(ctx context.Context, req *call.Request, s account.Session, c account.Command) (resp call.Response, ok bool) {
	for {
		if resp, ok := h.AwaitReady(ctx, req, s); !ok {
			return resp, false
		}
		switch err := s.Do(ctx, c); {
		case err == nil:
			return resp, true
		case !errors.Is(err, account.ErrNotReady) || ctx.Err() != nil: // otherwise the connection dropped after the snapshot; wait again
			return RejectCommand(req, err), false
		}
	}
}

// RejectCommand maps a command's error to a response.
func RejectCommand(req *call.Request, err error) call.Response {
	var limitErr *account.DailyLimitError
	var pending *account.HistoryPendingError
	switch {
	case errors.As(err, &limitErr):
		return req.RejectFor(limitErr.Remaining, codes.RateLimited,
			"This account has reached its daily limit of number checks; wait for Retry-After, or send without checking")
	case errors.As(err, &pending):
		return req.RejectFor(pending.Remaining, codes.HistoryPending)
	case errors.Is(err, account.ErrNoResponse):
		return req.Reject(codes.WhatsAppUnavailable)
	case errors.Is(err, ownership.ErrUnknownOutcome):
		return req.Reject(codes.OutcomeUnknown, "WhatsApp did not respond in time, so the outcome is unknown; repeat the request")
	}
	return rejectSend(req, err)
}

// runIfValid is like Run, but first rejects the request if r has a problem.
func (h *Handler) runIfValid(ctx context.Context, req *call.Request, s account.Session, r *Fields, c account.Command) call.Response {
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	return h.Run(ctx, req, s, c)
}

// Run executes a command that has no results, and responds with 204.
func (h *Handler) Run(ctx context.Context, req *call.Request, s account.Session, c account.Command) call.Response {
	if resp, ok := h.Do(ctx, req, s, c); !ok {
		return resp
	}
	return call.NoContent
}
