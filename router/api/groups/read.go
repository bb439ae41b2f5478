package groups

import (
	"cmp"
	"context"
	"net/http"
	"regexp"
	"strings"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/router/api/contacts"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

const (
	inviteURL = "https://chat.whatsapp.com/"

	// maxPageBytes ends a page early. 5,000 members fit, but 500 long descriptions could exceed the size limit between
	// nodes.
	maxPageBytes = 1 << 20
)

// Groups handles GET /groups.
func (h *handler) Groups(ctx context.Context, req *call.Request, s account.Session) call.Response {
	list, problem := parseList(req)
	if problem != "" {
		return req.Reject(codes.InvalidRequest, problem)
	}
	if resp, ok := h.api.Do(ctx, req, s, &list); !ok {
		return resp
	}
	size := 0
	for _, g := range list.Groups {
		size += 512 + 128*len(g.Members)
	}
	body := append(make([]byte, 0, size), `{"groups":[`...)
	for i, g := range list.Groups {
		one := call.JSON(http.StatusOK, groupBodyOf(g)).Body
		if i > 0 && len(body)+len(one) > maxPageBytes {
			list.Next = list.Groups[i-1].ID
			break
		}
		if i > 0 {
			body = append(body, ',')
		}
		body = append(body, one...)
	}
	resp := call.JSON(http.StatusOK, struct {
		Next     *string `json:"next_cursor"`
		Complete bool    `json:"complete"`
		AsOf     *string `json:"as_of"`
	}{rest.OrNull(strings.TrimSuffix(list.Next, address.GroupSuffix)), list.Complete, rest.TimeOrNull(list.AsOf)})
	resp.Body = append(append(body, "],"...), resp.Body[1:]...)
	return resp
}

// groupCursor matches the JID of a group without its server.
var groupCursor = regexp.MustCompile(`^[0-9]{1,20}(-[0-9]{1,20})?$`)

// parseList parses the parameters of a list of groups. If one is invalid, problem describes it.
func parseList(req *call.Request) (list account.ListGroups, problem string) {
	limit, _, limitErr := rest.Page(req, false)
	refresh, refreshErr := rest.BoolArg(req, "refresh")
	if err := cmp.Or(limitErr, refreshErr); err != nil {
		return list, err.Error()
	}

	list = account.ListGroups{Limit: limit, Refresh: refresh, WithMembers: !req.HasArg("exclude")}
	if !list.WithMembers && req.Arg("exclude") != "participants" {
		return list, "exclude must be participants"
	}

	if cursor := req.Arg("cursor"); cursor != "" {
		if !groupCursor.MatchString(cursor) {
			return list, "cursor must be the next_cursor of a previous response"
		}
		list.After = cursor + address.GroupSuffix
	}
	return list, ""
}

// Group handles GET /groups/{id}.
func (h *handler) Group(ctx context.Context, req *call.Request, s account.Session) call.Response {
	read := account.ReadGroup{ID: req.Arg("id")}
	if resp, ok := h.api.Do(ctx, req, s, &read); !ok {
		return resp
	}
	return call.JSON(http.StatusOK, groupBodyOf(read.Group))
}

// GroupLink handles GET /groups/{id}/invite.
func (h *handler) GroupLink(ctx context.Context, req *call.Request, s account.Session) call.Response {
	read := account.ReadLink{ID: req.Arg("id")}
	if resp, ok := h.api.Do(ctx, req, s, &read); !ok {
		return resp
	}
	return call.JSON(http.StatusOK, linkBody{read.Code, inviteURL + read.Code})
}

// linkBody is a group's invite link.
type linkBody struct {
	Code string `json:"code"`
	URL  string `json:"url"`
}

// PreviewGroup handles GET /groups/invite/{code}.
func (h *handler) PreviewGroup(ctx context.Context, req *call.Request, s account.Session) call.Response {
	read := account.PreviewGroup{Code: inviteCode(req.Arg("code"))}
	if read.Code == "" {
		return req.Reject(codes.InvalidRequest, "Invalid invite link; use https://chat.whatsapp.com/CODE or its code")
	}
	if resp, ok := h.api.Do(ctx, req, s, &read); !ok {
		return resp
	}
	return call.JSON(http.StatusOK, groupBodyOf(read.Group))
}

// JoinRequests handles GET /groups/{id}/requests.
func (h *handler) JoinRequests(ctx context.Context, req *call.Request, s account.Session) call.Response {
	read := account.ListRequests{ID: req.Arg("id")}
	if resp, ok := h.api.Do(ctx, req, s, &read); !ok {
		return resp
	}
	requests := make([]requestBody, len(read.Requests))
	for i, r := range read.Requests {
		requests[i] = requestBody{contacts.PersonOf(r.Person), rest.TimeOrNull(r.At)}
	}
	return call.JSON(http.StatusOK, struct {
		Requests []requestBody `json:"requests"`
	}{requests})
}

// requestBody is a pending request to join a group.
type requestBody struct {
	contacts.Person
	At *string `json:"requested_at"`
}
