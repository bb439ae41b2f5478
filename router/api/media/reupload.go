package media

import (
	"context"
	"encoding/json"
	"errors"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/api"
	"session-manager/router/call"
)

// reupload has the account's phone upload a file again, for a node that was asked for it.
func (h *Handler) reupload(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	var c account.Reupload
	if err := json.Unmarshal(q.Body, &c); err != nil {
		return q.Refuse(codes.InvalidRequest, err.Error())
	}
	if a, ok := h.api.AwaitReady(ctx, q, s); !ok {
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
	case api.OwnerMoved(err):
		return api.RefuseError(q, err)
	}
	return q.Refuse(codes.PhoneAway)
}

// askPhone has the account's owner ask the phone to upload a file again. The response is 204, or 410 if the phone has no such file.
func (h *Handler) askPhone(q *call.Call, what *account.Reupload) call.Answer {
	body, err := json.Marshal(what)
	if err != nil {
		return q.Refuse(codes.InternalError, err.Error())
	}
	asked := *q
	asked.Action, asked.Body, asked.Args = h.api.Numbered(reuploadNumber), body, nil
	return h.api.Ask(&asked)
}
