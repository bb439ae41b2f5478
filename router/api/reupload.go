package api

import (
	"context"
	"encoding/json"
	"errors"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
)

// Reupload has the account's phone upload a file again, for a node that was asked for it.
func (h *Handler) Reupload(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	var c account.Reupload
	if err := json.Unmarshal(q.Body, &c); err != nil {
		return q.Refuse(codes.InvalidRequest, err.Error())
	}
	if a, ok := h.AwaitReady(ctx, q, s); !ok {
		now := s.Snapshot()
		switch {
		case a.NotStarted != "":
			return a
		case now.Phone == "": // no phone is linked
			return q.Refuse(codes.MediaGone)
		}
		return q.Refuse(codes.PhoneAway)
	}
	switch err := s.Do(ctx, &c); {
	case err == nil:
		return call.NoContent
	case errors.Is(err, account.ErrFileGone), errors.Is(err, account.ErrNoFile):
		return q.Refuse(codes.MediaGone)
	case rowOf(err).code == nil:
		return RefuseError(q, err)
	}
	return q.Refuse(codes.PhoneAway)
}
