package groups

import (
	"context"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/router/api/contacts"
	"session-manager/router/call"
)

// GroupPicture handles GET /groups/{id}/picture.
func (h *handler) GroupPicture(ctx context.Context, req *call.Request, s account.Session) call.Response {
	if !address.IsGroup(req.Arg("id")) {
		return req.Reject(codes.InvalidRecipient, "The group ID must be a JID, such as 120363000000000001@g.us")
	}
	return contacts.ProfilePicture(ctx, h.api, req, s, req.Arg("id"))
}

// SetGroupPicture handles PUT /groups/{id}/picture.
func (h *handler) SetGroupPicture(ctx context.Context, req *call.Request, s account.Session) call.Response {
	file, problem := contacts.ReadPictureFile(req)
	if problem != "" {
		return req.Reject(codes.InvalidRequest, problem)
	}
	set := account.SetPicture{ID: req.Arg("id"), File: file}
	if resp, ok := h.api.Do(ctx, req, s, &set); !ok {
		return resp
	}
	return call.JSON(http.StatusOK, struct {
		ID string `json:"id"`
	}{set.PictureID})
}

// RemoveGroupPicture handles DELETE /groups/{id}/picture.
func (h *handler) RemoveGroupPicture(ctx context.Context, req *call.Request, s account.Session) call.Response {
	return h.api.Run(ctx, req, s, &account.SetPicture{ID: req.Arg("id")})
}
