package api

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
)

// CheckRejection applies call.Request.RejectUnlessRetry at the account's owner. If ok is true, the request takes the usual path, which
// replays or completes any earlier attempt, or reports that the key was used for another body.
func CheckRejection(ctx context.Context, req *call.Request, s account.Session, bodyHash [32]byte) (resp call.Response, ok bool) {
	reason := req.Arg(call.Rejection)
	if reason == "" {
		return resp, true
	}

	if pending := awaitKnown(ctx, s); pending != "" {
		return call.NotStarted(pending), false
	}
	find := account.FindSend{Key: req.Key, BodyHash: bodyHash}
	if err := s.Do(ctx, &find); err != nil {
		return rejectSend(req, err), false
	}
	if !find.Found {
		return req.Reject(codes.InvalidRequest, reason), false
	}
	return resp, true
}
