package api

import (
	"context"
	"encoding/json"

	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/events/chats"
	"session-manager/node/events/search"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

// Searcher searches the messages of all accounts.
type Searcher interface {
	Search(ctx context.Context, c ownership.Cliente, q search.Query) (search.Page, error)
}

func (h *Handler) searchRoutes() []call.Action {
	return []call.Action{
		{Name: "chats", Route: "GET /messages", Scope: keys.Read, Query: "q match chat since until limit cursor", Flags: call.Expensive,
			Local: h.Search},
	}
}

// Search handles GET /messages.
func (h *Handler) Search(ctx context.Context, req *call.Request) call.Response {
	searcher := h.Searcher()
	if searcher == nil {
		return rest.RejectError(h.Log, req, rest.ErrStarting)
	}
	q, err := parseSearch(req)
	if err != nil {
		return req.Reject(codes.InvalidRequest, err.Error())
	}
	var names address.Chat
	if req.HasArg("chat") {
		if names, err = h.StoredChat(req.Arg("chat")); err != nil {
			return req.Reject(codes.InvalidRecipient, err.Error())
		}
	}
	return h.readChats(ctx, req, func(r chats.Reader, limit int, indexing bool) (_ any, err error) {
		if q.Limit, q.Chats = limit, req.Chats; names != nil {
			if q.Chats, err = r.Addresses(ctx, req.Cliente, names); err != nil {
				return nil, err
			}
		}
		page, err := searcher.Search(ctx, req.Cliente, q)
		return struct {
			Messages []json.RawMessage `json:"messages"`
			pageEnd
		}{page.Messages, pageEnd{rest.OrNull(page.Next), indexing || page.Indexing}}, err
	})
}

// parseSearch returns the query of a request, without its chat and limit.
func parseSearch(req *call.Request) (q search.Query, err error) {
	q.Cursor = req.Arg("cursor")
	if q.Phrases, err = search.ParsePhrases(req.Arg("q")); err != nil {
		return q, err
	}

	switch req.Arg("match") {
	case "prefix":
		q.Prefix = true
	case "", "word":
	default:
		return q, rest.InvalidError("match must be word or prefix")
	}

	if q.Since, err = rest.TimeArg(req, "since"); err != nil {
		return q, err
	}
	q.Until, err = rest.TimeArg(req, "until")
	return q, err
}
