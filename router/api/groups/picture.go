package groups

import (
	"context"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/api"
	"session-manager/router/api/contacts"
	"session-manager/router/call"
)

// GroupPicture handles GET /groups/{id}/picture.
func (h *handler) GroupPicture(ctx context.Context, q *call.Request, s account.Session) call.Response {
	if !api.IsGroupJID(q.Arg("id")) {
		return q.Reject(codes.InvalidRecipient, "This is no group: want its JID, such as 120363000000000001@g.us")
	}
	return contacts.ProfilePicture(ctx, h.api, q, s, q.Arg("id"))
}

// SetGroupPicture handles PUT /groups/{id}/picture.
func (h *handler) SetGroupPicture(ctx context.Context, q *call.Request, s account.Session) call.Response {
	r := api.ReadFields(q, "file", "mimetype", "filename")
	var m account.Message
	if r.Problem == "" {
		r.File(q, &m, "image")
	}
	if m.File != nil && (m.File.Of != nil || m.File.MediaID != "") {
		r.Fail("file: want either url or data")
	}
	if r.Problem != "" {
		return q.Reject(codes.InvalidRequest, r.Problem)
	}
	set := account.SetPicture{ID: q.Arg("id"), File: m.File}
	if a, ok := h.api.Do(ctx, q, s, &set); !ok {
		return a
	}
	return call.JSON(http.StatusOK, struct {
		ID string `json:"id"`
	}{set.PictureID})
}

// RemoveGroupPicture handles DELETE /groups/{id}/picture.
func (h *handler) RemoveGroupPicture(ctx context.Context, q *call.Request, s account.Session) call.Response {
	return h.api.Run(ctx, q, s, &account.SetPicture{ID: q.Arg("id")})
}
