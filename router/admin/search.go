package admin

import (
	"context"
	"net/http"
	"strings"
	"unicode"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (h *Handler) searchRoutes() []call.Action {
	return []call.Action{
		{Name: "search", Route: "GET /search", Scope: keys.Read, Account: call.ByHeaderOrAll, Query: "q limit",
			Flags: call.OwnAccounts | call.Expensive | call.Slow, Local: h.search},
	}
}

// Finder finds a person or a message across accounts.
type Finder interface {
	Find(ctx context.Context, q account.FindQuery) ([]account.Finding, error)
}

const maxSearchText = 200

type findingBody struct {
	Cliente   ownership.Cliente  `json:"cliente_id"`
	Label     *string            `json:"label"`
	Phone     *string            `json:"account_phone"`
	Chat      string             `json:"chat"`
	MessageID *string            `json:"message_id"`
	Kinds     []account.DataKind `json:"found_in"`
}

type searchBody struct {
	Results []findingBody `json:"results"`
	HasMore bool          `json:"has_more"`
}

// search handles GET /search. The guards for suspensions and for a key's chats know only one account, so it applies both rules itself.
func (h *Handler) search(ctx context.Context, req *call.Request) call.Response {
	limit, _, err := rest.Page(req, false)
	if err != nil {
		return h.reject(req, err)
	}
	text := cloudapi.ParseMessageID(strings.TrimSpace(req.Arg("q")))
	if text == "" || !utf8.ValidString(text) || utf8.RuneCountInString(text) > maxSearchText || strings.ContainsFunc(text, unicode.IsControl) {
		return req.Reject(codes.InvalidRequest, "q must be a phone number, a JID or a message ID")
	}
	finder := h.cfg.Stores().Finder
	if finder == nil {
		return h.reject(req, rest.ErrStarting)
	}

	q := account.FindQuery{Text: text, Among: coveredAccounts(req), SkipSuspended: req.Grant.Tenant() != "", Limit: limit + 1}
	if req.Grant != nil && req.Grant.Chats != nil {
		q.AllowedChats = func(c ownership.Cliente) ([]string, error) { return h.cfg.KeyChats(ctx, c, req.Grant.Chats) }
	}
	found, err := finder.Find(ctx, q)
	if err != nil {
		return h.reject(req, err)
	}

	body := searchBody{Results: []findingBody{}, HasMore: len(found) > limit}
	for _, f := range found[:min(len(found), limit)] {
		body.Results = append(body.Results, findingBody{
			f.Cliente, rest.OrNull(f.Label), rest.OrNull(f.Phone), f.Chat, rest.OrNull(f.MessageID), f.Kinds,
		})
	}
	return call.JSON(http.StatusOK, body)
}
