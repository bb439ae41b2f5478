package chatscope

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// ownerPageSize is the largest limit that GET /groups accepts.
const ownerPageSize = "500"

// groupPage is the response of GET /groups.
type groupPage struct {
	Groups   []json.RawMessage `json:"groups"`
	Next     *string           `json:"next_cursor"`
	Complete bool              `json:"complete"`
	AsOf     *string           `json:"as_of"`
}

// groups serves GET /groups. It reads as many of the owner's pages as it takes to fill one, because their cursors are IDs of other groups.
func (g *Guard) groups(req *call.Request) call.Response {
	limit, _, err := rest.Page(req, false)
	if err != nil {
		return g.reject(req, err)
	}
	granted := slices.DeleteFunc(slices.Clone(req.Chats), func(jid string) bool { return !address.IsGroup(jid) })
	toOwner := *req
	toOwner.Set("limit", ownerPageSize)
	kept, lastID := []json.RawMessage{}, ""
	for {
		resp := g.Next(&toOwner)
		if resp.Status != http.StatusOK {
			return resp
		}
		var page groupPage
		if err := json.Unmarshal(resp.Body, &page); err != nil {
			return req.Reject(codes.InternalError, err.Error())
		}
		var next *string
		for _, raw := range page.Groups {
			var group struct {
				ID string `json:"id"`
			}
			if json.Unmarshal(raw, &group) != nil || !req.AllowsChat(group.ID) {
				continue
			}
			if len(kept) == limit {
				next = new(strings.TrimSuffix(lastID, address.GroupSuffix))
				break
			}
			kept, lastID = append(kept, raw), group.ID
		}
		if next != nil || page.Next == nil || len(kept) == len(granted) {
			page.Groups, page.Next = kept, next
			resp.Body = call.JSON(http.StatusOK, page).Body
			return resp
		}
		toOwner.Set("cursor", *page.Next)
	}
}
