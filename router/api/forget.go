package api

import (
	"context"
	"errors"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
)

// ForgetPerson answers DELETE /contacts/{number}/data. The session need not be connected.
func (h *Handler) ForgetPerson(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	switch err := s.Do(ctx, &account.ForgetPerson{Who: q.Arg("number")}); {
	case err == nil:
		return call.NoContent
	case errors.Is(err, ownership.ErrUnknownOutcome):
		return q.Refuse(codes.OutcomeUnknown, "There is much to delete, and it goes on - repeat this until it answers 204")
	case errors.Is(err, account.ErrStoreUnavailable):
		return q.Refuse(codes.StoreUnavailable)
	default:
		return RefuseError(q, err)
	}
}
