// Package channels serves the routes under /channels. All of them run at the account's owner. Posts and reactions use the routes of
// messages.
package channels

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

// Routes returns the rows of the route table for channels. Their order matters where two patterns match the same path.
func Routes(base *api.Handler) []call.Action {
	h := &handler{base}
	return []call.Action{
		{Name: "channels", Route: "GET /channels", Scope: keys.Read, Number: 83, Flags: call.Slow, Query: "limit cursor", Owner: h.List},
		{Name: "channel", Route: "GET /channels/{id}", Scope: keys.Read, Number: 84, Flags: call.Slow, Owner: h.Get},
		{Name: "channel", Route: "GET /channels/invite/{code...}", Scope: keys.Read, Number: 85, Flags: call.Slow, Owner: h.GetByInvite},
		{Name: "create-channel", Route: "POST /channels", Scope: keys.Control, Number: 86, Flags: call.Slow | call.Idempotent | call.HasBody,
			Owner: h.Create},
		{Name: "follow-channel", Route: "PUT /channels/{id}/follow", Scope: keys.Send, Number: 87, Flags: call.Slow | call.Idempotent,
			Owner: h.follow(true)},
		{Name: "follow-channel", Route: "DELETE /channels/{id}/follow", Scope: keys.Send, Number: 88, Flags: call.Slow | call.Idempotent,
			Owner: h.follow(false)},
		{Name: "channel", Route: "GET /channels/{id}/messages", Scope: keys.Read, Number: 89, Flags: call.Slow, Query: "limit cursor",
			Owner: h.Posts},
	}
}

type handler struct{ api *api.Handler }

// WhatsApp's limits, in characters.
const (
	maxName        = 100
	maxDescription = 2048
)

const inviteURL = "https://whatsapp.com/channel/"

var (
	// inviteLink matches an invite link, the link of a post, or a bare code. The scheme is optional, and proxies may have collapsed its
	// slashes. Only the code is case-sensitive.
	inviteLink = regexp.MustCompile(
		`^(?:([0-9A-Za-z]{8,40})|(?i:(?:https?:/{1,2})?(?:www\.)?whatsapp\.com/channel/)([0-9A-Za-z]{8,40})(?:/[0-9]*)?(?:\?.*)?)$`)
	// A cursor is the digits of a channel's ID, or a post's server ID.
	channelCursor = regexp.MustCompile(`^[0-9]{0,20}$`)
	postCursor    = regexp.MustCompile(`^[0-9]{0,18}$`)
)

const invalidCursor = "cursor must be the next_cursor of a previous response"

type channelBody struct {
	ID          string  `json:"id"`
	Name        string  `json:"name"`
	Description *string `json:"description"`
	InviteURL   *string `json:"invite_url"`
	PictureURL  *string `json:"picture_url"`
	Followers   int     `json:"followers"`
	Verified    bool    `json:"verified"`
	State       *string `json:"state"`
	Reactions   *string `json:"reactions"`
	Role        *string `json:"role"`
	CreatedAt   *string `json:"created_at"`
}

func bodyOf(c account.Channel) channelBody {
	b := channelBody{
		ID: c.ID, Name: c.Name, Description: rest.OrNull(c.Description), PictureURL: rest.OrNull(c.PictureURL), Followers: c.Followers,
		Verified: c.Verified, State: rest.OrNull(c.State), Reactions: rest.OrNull(c.Reactions), Role: rest.OrNull(c.Role),
		CreatedAt: rest.TimeOrNull(c.CreatedAt),
	}
	if c.InviteCode != "" {
		b.InviteURL = new(inviteURL + c.InviteCode)
	}
	return b
}

// List handles GET /channels. WhatsApp returns all channels at once, so each page is cut from a new list.
func (h *handler) List(ctx context.Context, req *call.Request, s account.Session) call.Response {
	limit, _, err := rest.Page(req, false)
	if err != nil {
		return req.Reject(codes.InvalidRequest, err.Error())
	}
	cursor := req.Arg("cursor")
	if !channelCursor.MatchString(cursor) {
		return req.Reject(codes.InvalidRequest, invalidCursor)
	}
	var list account.ListChannels
	if resp, ok := h.api.Do(ctx, req, s, &list); !ok {
		return resp
	}
	const suffix = address.ChannelSuffix
	remaining := slices.DeleteFunc(list.Channels, func(c account.Channel) bool { return cursor != "" && c.ID <= cursor+suffix })
	page := struct {
		Channels []channelBody `json:"channels"`
		Next     *string       `json:"next_cursor"`
	}{Channels: []channelBody{}}
	if len(remaining) > limit {
		remaining, page.Next = remaining[:limit], new(strings.TrimSuffix(remaining[limit-1].ID, suffix))
	}
	for _, c := range remaining {
		page.Channels = append(page.Channels, bodyOf(c))
	}
	return call.JSON(http.StatusOK, page)
}

// Get handles GET /channels/{id}.
func (h *handler) Get(ctx context.Context, req *call.Request, s account.Session) call.Response {
	return h.read(ctx, req, s, account.ReadChannel{ID: req.Arg("id")})
}

// GetByInvite handles GET /channels/invite/{code}.
func (h *handler) GetByInvite(ctx context.Context, req *call.Request, s account.Session) call.Response {
	found := inviteLink.FindStringSubmatch(req.Arg("code"))
	if found == nil {
		return req.Reject(codes.InvalidRequest, "The path must end with a channel's link ("+inviteURL+"CODE) or its code")
	}
	return h.read(ctx, req, s, account.ReadChannel{InviteCode: found[1] + found[2]})
}

func (h *handler) read(ctx context.Context, req *call.Request, s account.Session, read account.ReadChannel) call.Response {
	if resp, ok := h.api.Do(ctx, req, s, &read); !ok {
		return resp
	}
	return call.JSON(http.StatusOK, bodyOf(read.Channel))
}

// Create handles POST /channels.
func (h *handler) Create(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := api.ReadFields(req, "name", "description")
	name := r.Text("name")
	// The name is trimmed here because a retry finds the channel by the name that WhatsApp has stored.
	create := account.CreateChannel{Key: req.Key, Name: strings.TrimSpace(name), Description: r.Text("description")}
	if create.Name == "" || utf8.RuneCountInString(name) > maxName {
		r.Fail("name is required, and can have at most %d characters", maxName)
	}
	if utf8.RuneCountInString(create.Description) > maxDescription {
		r.Fail("description can have at most %d characters", maxDescription)
	}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	create.BodyHash = sha256.Sum256(fmt.Appendf(nil, "create channel %d:%s%s", len(create.Name), create.Name, create.Description))
	resp, ok := h.api.Do(ctx, req, s, &create)
	if ok {
		resp = call.JSON(http.StatusCreated, bodyOf(create.Channel))
		resp.Replayed = create.Replayed
	}
	return api.WithReport(req, resp)
}

// follow returns the handler of PUT /channels/{id}/follow, or of DELETE if follow is false.
func (h *handler) follow(follow bool) api.Owner {
	return func(ctx context.Context, req *call.Request, s account.Session) call.Response {
		return h.api.Run(ctx, req, s, &account.FollowChannel{ID: req.Arg("id"), Follow: follow})
	}
}

// Posts handles GET /channels/{id}/messages.
func (h *handler) Posts(ctx context.Context, req *call.Request, s account.Session) call.Response {
	limit, before, err := rest.Page(req, true)
	switch {
	case err != nil:
		return req.Reject(codes.InvalidRequest, err.Error())
	case !postCursor.MatchString(req.Arg("cursor")):
		return req.Reject(codes.InvalidRequest, invalidCursor)
	}
	list := account.ListPosts{ID: req.Arg("id"), Limit: limit, Before: int(before)}
	if resp, ok := h.api.Do(ctx, req, s, &list); !ok {
		return resp
	}
	page := struct {
		Posts []json.RawMessage `json:"messages"`
		Next  *string           `json:"next_cursor"`
	}{Posts: append([]json.RawMessage{}, list.Posts...)}
	if list.Next != 0 {
		page.Next = new(strconv.Itoa(list.Next))
	}
	return call.JSON(http.StatusOK, page)
}
