package groups

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// communityFields reads the fields of POST /groups that create a community, or a group in one.
func communityFields(r *api.Fields) (isCommunity bool, community string) {
	if r.Bool("is_community") {
		for _, name := range slices.Sorted(maps.Keys(r.Raw)) {
			if name != "subject" && name != "description" && name != "is_community" {
				r.Fail("A new community takes only subject and description, not %s; members and settings belong to its groups", name)
			}
		}
		return true, ""
	}
	community = r.Text("community")
	if user, ok := strings.CutSuffix(community, address.GroupSuffix); r.Raw["community"] != nil && (!ok || !groupCursor.MatchString(user)) {
		r.Fail("community must be a community's JID, such as 120363000000000001@g.us")
	}
	return false, community
}

// subgroupBody is the JSON form of a community's group.
type subgroupBody struct {
	ID            string `json:"id"`
	Subject       string `json:"subject"`
	Size          *int   `json:"size"`
	Announcements bool   `json:"is_announcement_group"`
}

// Subgroups handles GET /groups/{id}/subgroups. WhatsApp returns all groups at once, so each page is cut from a new list.
func (h *handler) Subgroups(ctx context.Context, req *call.Request, s account.Session) call.Response {
	page, problem := parseList(req)
	if problem != "" {
		return req.Reject(codes.InvalidRequest, problem)
	}
	list := account.ListSubgroups{Community: req.Arg("id")}
	if resp, ok := h.api.Do(ctx, req, s, &list); !ok {
		return resp
	}
	subgroups, next := []subgroupBody{}, ""
	for _, g := range list.Subgroups {
		if g.ID <= page.After {
			continue
		}
		if len(subgroups) == page.Limit {
			next = strings.TrimSuffix(subgroups[page.Limit-1].ID, address.GroupSuffix)
			break
		}
		body := subgroupBody{ID: g.ID, Subject: g.Subject, Announcements: g.Announcements}
		if g.Size > 0 {
			body.Size = &g.Size
		}
		subgroups = append(subgroups, body)
	}
	return call.JSON(http.StatusOK, struct {
		Subgroups []subgroupBody `json:"subgroups"`
		Next      *string        `json:"next_cursor"`
	}{subgroups, rest.OrNull(next)})
}

// LinkSubgroup handles PUT /groups/{id}/subgroups/{group}.
func (h *handler) LinkSubgroup(ctx context.Context, req *call.Request, s account.Session) call.Response {
	return h.api.Run(ctx, req, s, &account.LinkSubgroup{Community: req.Arg("id"), Group: req.Arg("group")})
}

// UnlinkSubgroup handles DELETE /groups/{id}/subgroups/{group}.
func (h *handler) UnlinkSubgroup(ctx context.Context, req *call.Request, s account.Session) call.Response {
	return h.api.Run(ctx, req, s, &account.LinkSubgroup{Community: req.Arg("id"), Group: req.Arg("group"), Unlink: true})
}
