package rejected

import (
	"context"
	"net/http"
	"slices"
	"strconv"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/address/addresstext"
	"session-manager/node/codes"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

type handler struct {
	*api.Handler
	store func() Store
}

// Routes returns the package's rows of the route table. store returns nil while this node is starting.
func Routes(h *api.Handler, store func() Store) []call.Action {
	return []call.Action{{
		Name: "sends", Route: "GET /rejected-sends", Scope: keys.Read, Flags: call.TakesCountry, Query: "to default_country limit cursor",
		Local: handler{h, store}.list,
	}}
}

type entryBody struct {
	Timestamp  string  `json:"timestamp"`
	FirstAt    string  `json:"first_at"`
	Count      int64   `json:"count"`
	LastDigits *string `json:"to_last_digits"`
	Code       string  `json:"code"`
	Route      string  `json:"route"`
	SentBy     *string `json:"sent_by"`
	RequestID  string  `json:"request_id"`
	ResolvedAt *string `json:"resolved_at"`
}

type pageBody struct {
	Entries []entryBody `json:"rejected_sends"`
	Next    *string     `json:"next_cursor"`
}

// list handles GET /rejected-sends.
func (h handler) list(ctx context.Context, req *call.Request) call.Response {
	limit, cursor, err := rest.Page(req, true)
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	var to address.Chat
	if req.HasArg("to") {
		if to, err = addresstext.Parse(req.Arg("to")); err != nil {
			return req.Reject(codes.InvalidRecipient, err.Error())
		}
	}
	if known, err := h.Exists(ctx, req.Cliente); err != nil {
		return rest.RejectError(h.Log, req, err)
	} else if !known {
		return req.Reject(codes.SessionNotFound)
	}

	all, err := h.read(ctx, req, to)
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	return call.JSON(http.StatusOK, pageOf(all, limit, cursor))
}

// read returns the entries for those of a recipient's addresses that the caller may see, or all entries if to is nil.
func (h handler) read(ctx context.Context, req *call.Request, to address.Chat) (_ []account.RejectedSend, err error) {
	store := h.store()
	if store == nil {
		return nil, rest.ErrStarting
	}

	if to != nil {
		if to, err = store.Addresses(ctx, req.Cliente, to); err != nil {
			return nil, err
		}
		if to = slices.DeleteFunc(to, func(jid string) bool { return !req.AllowsChat(jid) }); len(to) == 0 {
			return nil, nil
		}
	}
	return store.List(ctx, req.Cliente, to)
}

// pageOf returns a page of a list that is short enough to be read whole. A cursor is the time of its page's first entry, or 0.
func pageOf(all []account.RejectedSend, limit int, cursor int64) pageBody {
	all = slices.DeleteFunc(all, func(r account.RejectedSend) bool { return cursor > 0 && r.At.UnixMicro() > cursor })

	page := pageBody{Entries: []entryBody{}}
	for i, r := range all {
		if i >= limit && r.At.Before(all[i-1].At) {
			page.Next = new(strconv.FormatInt(r.At.UnixMicro(), 10))
			break
		}
		page.Entries = append(page.Entries, entryBody{
			Timestamp: rest.Time(r.At), FirstAt: rest.Time(r.FirstAt), Count: r.Count, LastDigits: rest.OrNull(r.LastDigits), Code: r.Code,
			Route: r.Route, SentBy: rest.OrNull(r.KeyName), RequestID: r.RequestID, ResolvedAt: rest.TimeOrNull(r.ResolvedAt),
		})
	}
	return page
}
