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

// reupload runs on the owner and asks the account's phone to upload a file again.
func (h *Handler) reupload(ctx context.Context, req *call.Request, s account.Session) call.Response {
	var c account.Reupload
	if err := json.Unmarshal(req.Body, &c); err != nil {
		return req.Reject(codes.InvalidRequest, err.Error())
	}
	if resp, ok := h.api.AwaitReady(ctx, req, s); !ok {
		now := s.Snapshot()
		switch {
		case resp.NotStarted != "":
			return resp
		case now.Phone == "": // no phone is linked
			return req.Reject(codes.MediaGone)
		}
		return req.Reject(codes.PhoneOffline)
	}
	switch err := s.Do(ctx, &c); {
	case err == nil:
		return call.NoContent
	case errors.Is(err, account.ErrFileGone), errors.Is(err, account.ErrNoFile):
		return req.Reject(codes.MediaGone)
	case api.OwnerMoved(err):
		return api.RejectError(req, err)
	}
	return req.Reject(codes.PhoneOffline)
}

// requestReupload forwards a reupload to the account's owner. The response is 204, or 410 if the phone doesn't have the
// file.
func (h *Handler) requestReupload(req *call.Request, reupload *account.Reupload) call.Response {
	body, err := json.Marshal(reupload)
	if err != nil {
		return req.Reject(codes.InternalError, err.Error())
	}
	forwarded := *req
	forwarded.Action, forwarded.Body, forwarded.Args = h.api.ActionByNumber(reuploadNumber), body, nil
	return h.api.Forward(&forwarded)
}
