package chatstate

import (
	"context"
	"net/http"
	"regexp"
	"slices"
	"strconv"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// labelBody is the JSON form of a label.
type labelBody struct {
	ID    string `json:"id"`
	Name  string `json:"name"`
	Color int    `json:"color"`
}

func labelsOf(labels []account.Label) []labelBody {
	bodies := make([]labelBody, len(labels))
	for i, l := range labels {
		bodies[i] = labelBody(l)
	}
	return bodies
}

// Labels handles GET /labels. The cursor is an offset, which suffices for a list that normally fits on one page.
func (h *handler) Labels(ctx context.Context, req *call.Request, s account.Session) call.Response {
	limit, offset, err := rest.Page(req, true)
	if err != nil {
		return req.Reject(codes.InvalidRequest, err.Error())
	}
	var list account.ListLabels
	if resp, ok := h.api.Do(ctx, req, s, &list); !ok {
		return resp
	}
	page, next := list.Labels[min(offset, int64(len(list.Labels))):], ""
	if len(page) > limit {
		page, next = page[:limit], strconv.FormatInt(offset+int64(limit), 10)
	}
	return call.JSON(http.StatusOK, struct {
		Labels []labelBody `json:"labels"`
		Next   *string     `json:"next_cursor"`
	}{labelsOf(page), rest.OrNull(next)})
}

// readLabel reads the body of a request that creates or changes a label. An absent field is nil.
func readLabel(req *call.Request) (name *string, color *int, r api.Fields) {
	r = api.ReadFields(req, "name", "color")
	name, color = r.Name(account.MaxLabelName), optional[int](&r, "color", "an integer")
	if color != nil && (*color < 0 || *color >= account.LabelColors) {
		r.Fail("color must be 0 to %d", account.LabelColors-1)
	}
	return name, color, r
}

// CreateLabel handles POST /labels.
func (h *handler) CreateLabel(ctx context.Context, req *call.Request, s account.Session) call.Response {
	name, color, r := readLabel(req)
	if name == nil {
		r.Fail("name is required")
	}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	create := account.CreateLabel{Name: *name, Color: color, Key: req.Key, BodyHash: hashOf("create label", name, color)}
	resp, ok := h.api.Do(ctx, req, s, &create)
	if ok {
		resp = call.JSON(http.StatusCreated, labelBody(create.Label))
		resp.Replayed = create.Replayed
	}
	return api.WithReport(req, resp)
}

// ChangeLabel handles PATCH /labels/{id}.
func (h *handler) ChangeLabel(ctx context.Context, req *call.Request, s account.Session) call.Response {
	name, color, r := readLabel(req)
	if name == nil && color == nil {
		r.Fail("The body must contain at least one field to change")
	}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	change := account.ChangeLabel{ID: req.Arg("id"), Name: name, Color: color}
	if resp, ok := h.api.Do(ctx, req, s, &change); !ok {
		return resp
	}
	return call.JSON(http.StatusOK, labelBody(change.Label))
}

// DeleteLabel handles DELETE /labels/{id}.
func (h *handler) DeleteLabel(ctx context.Context, req *call.Request, s account.Session) call.Response {
	return h.api.Run(ctx, req, s, &account.DeleteLabel{ID: req.Arg("id")})
}

// isChatCursor matches the cursors of GET /labels/{id}/chats, which are JIDs.
var isChatCursor = regexp.MustCompile(`^[0-9A-Za-z.:@_-]{0,200}$`)

// LabeledChats handles GET /labels/{id}/chats.
func (h *handler) LabeledChats(ctx context.Context, req *call.Request, s account.Session) call.Response {
	limit, _, err := rest.Page(req, false)
	cursor := req.Arg("cursor")
	switch {
	case err != nil:
		return req.Reject(codes.InvalidRequest, err.Error())
	case !isChatCursor.MatchString(cursor):
		return req.Reject(codes.InvalidRequest, "cursor must be the next_cursor of a previous response")
	}
	list := account.ListLabeledChats{ID: req.Arg("id")}
	if resp, ok := h.api.Do(ctx, req, s, &list); !ok {
		return resp
	}
	page, next := slices.DeleteFunc(list.Chats, func(c account.ChatID) bool { return c.JID <= cursor }), ""
	if len(page) > limit {
		page, next = page[:limit], page[limit-1].JID
	}
	chats := make([]chatID, len(page))
	for i, c := range page {
		chats[i] = chatIDOf(c)
	}
	return call.JSON(http.StatusOK, struct {
		Chats []chatID `json:"chats"`
		Next  *string  `json:"next_cursor"`
	}{chats, rest.OrNull(next)})
}

// AttachLabel handles PUT /chats/{chat}/labels/{id}.
func (h *handler) AttachLabel(ctx context.Context, req *call.Request, s account.Session) call.Response {
	return h.api.Run(ctx, req, s, &account.LabelChat{Chat: req.Arg("chat"), ID: req.Arg("id"), Labeled: true})
}

// DetachLabel handles DELETE /chats/{chat}/labels/{id}.
func (h *handler) DetachLabel(ctx context.Context, req *call.Request, s account.Session) call.Response {
	return h.api.Run(ctx, req, s, &account.LabelChat{Chat: req.Arg("chat"), ID: req.Arg("id")})
}
