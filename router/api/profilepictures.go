package api

import (
	"context"
	"net/http"
	"strings"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
)

// Pictures of people and groups.

// IsGroupJID reports whether a path names a group by its JID.
func IsGroupJID(text string) bool { return strings.HasSuffix(text, "@g.us") }

// Picture answers GET /contacts/{number}/picture.
func (h *Handler) Picture(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	if IsGroupJID(q.Arg("number")) {
		return q.Refuse(codes.InvalidRecipient, "This is a group: its picture is at /groups/{id}/picture")
	}
	return h.ProfilePicture(ctx, q, s, q.Arg("number"))
}

// GroupPicture answers GET /groups/{id}/picture.
func (h *Handler) GroupPicture(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	if !IsGroupJID(q.Arg("id")) {
		return q.Refuse(codes.InvalidRecipient, "This is no group: want its JID, such as 120363000000000001@g.us")
	}
	return h.ProfilePicture(ctx, q, s, q.Arg("id"))
}

func (h *Handler) ProfilePicture(ctx context.Context, q *call.Call, s account.Session, of string) call.Answer {
	size := q.Arg("size")
	if size != "" && size != "preview" && size != "full" {
		return q.Refuse(codes.InvalidRequest, "size must be preview or full")
	}
	read := account.ReadPicture{Of: of, Full: size == "full"}
	if a, ok := h.Do(ctx, q, s, &read); !ok {
		return a
	}
	return call.JSON(http.StatusOK, struct {
		URL       string  `json:"url"`
		ID        string  `json:"id"`
		ExpiresAt *string `json:"expires_at"`
	}{read.Picture.URL, read.Picture.ID, milliseconds(read.Picture.Expires)})
}

// SetGroupPicture answers PUT /groups/{id}/picture.
func (h *Handler) SetGroupPicture(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	r := ReadFields(q, "file", "mimetype", "filename")
	var m account.Message
	if r.Problem == "" {
		r.File(q, &m, "image")
	}
	if m.File != nil && (m.File.Of != nil || m.File.MediaID != "") {
		r.Fail("file: want either url or data")
	}
	if r.Problem != "" {
		return q.Refuse(codes.InvalidRequest, r.Problem)
	}
	set := account.SetPicture{ID: q.Arg("id"), File: m.File}
	if a, ok := h.Do(ctx, q, s, &set); !ok {
		return a
	}
	return call.JSON(http.StatusOK, struct {
		ID string `json:"id"`
	}{set.PictureID})
}

// RemoveGroupPicture answers DELETE /groups/{id}/picture.
func (h *Handler) RemoveGroupPicture(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	return h.Run(ctx, q, s, &account.SetPicture{ID: q.Arg("id")})
}
