package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/lib/numberplan"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (h *Handler) optOutRoutes() []call.Action {
	const change = call.Slow | call.Idempotent | call.MustExist | call.TakesCountry | call.Audited
	return []call.Action{
		{Name: "opt-outs", Route: "GET /opt-outs", Scope: keys.Read, Query: "limit cursor", Local: h.ListOptOuts},
		{Name: "opt-outs", Route: "GET /opt-outs/{number}", Scope: keys.Read, Flags: call.TakesCountry, Query: "default_country",
			Local: h.ShowOptOut},
		{Name: "opt-out", Route: "POST /opt-outs", Scope: keys.Send, Number: 95, Flags: change&^call.TakesCountry | call.HasBody,
			Query: "default_country", Owner: h.ImportOptOuts, Local: h.ForwardIfExists},
		{Name: "opt-out", Route: "PUT /opt-outs/{number}", Scope: keys.Send, Number: 58, Flags: change,
			Query: "default_country", Owner: h.AddOptOut, Local: h.forwardIfPossible},
		{Name: "opt-out", Route: "DELETE /opt-outs/{number}", Scope: keys.Control, Number: 59, Flags: change,
			Query: "default_country", Owner: h.RemoveOptOut, Local: h.ForwardIfExists},
	}
}

// OptOutStore holds the opt-out lists of all accounts.
type OptOutStore interface {
	// OptOuts returns a page of an account's list. cursor is "" for the first page, and next is "" after the last one.
	OptOuts(ctx context.Context, c ownership.Cliente, cursor string, limit int) (list []account.OptOut, next string, err error)
	// Entries returns the entry of each person, given their addresses. It is zero for a person who isn't listed.
	Entries(ctx context.Context, c ownership.Cliente, addresses []address.Chat) ([]account.OptOut, error)
	// LastLiveMessage returns a person's last live message. It is zero if none arrived within account.ReplyWindow.
	LastLiveMessage(ctx context.Context, c ownership.Cliente, jids address.Chat) (account.LiveMessage, error)
}

// isOptOutCursor matches the cursors of OptOutStore.OptOuts.
var isOptOutCursor = regexp.MustCompile(`^[0-9A-Za-z.:@_-]{0,200}$`)

// optOutBody is the JSON form of an entry of the opt-out list.
type optOutBody struct {
	Phone     *string              `json:"phone"` // digits
	LID       *string              `json:"lid"`   // a JID
	Source    account.OptOutSource `json:"source"`
	CreatedAt string               `json:"created_at"`
	Warning   string               `json:"warning,omitempty"`
}

func optOutOf(o account.OptOut) optOutBody {
	b := optOutBody{Phone: rest.OrNull(o.Phone), Source: o.Source, CreatedAt: rest.Time(o.CreatedAt)}
	if o.LID != "" {
		b.LID = new(o.LID + address.LIDSuffix)
	}
	return b
}

// ListOptOuts handles GET /opt-outs.
func (h *Handler) ListOptOuts(ctx context.Context, req *call.Request) call.Response {
	store := h.OptOuts()
	limit, _, err := rest.Page(req, false)
	switch {
	case store == nil:
		return rest.RejectError(h.Log, req, rest.ErrStarting)
	case err != nil:
		return rest.RejectError(h.Log, req, err)
	case !isOptOutCursor.MatchString(req.Arg("cursor")):
		return req.Reject(codes.InvalidRequest, "cursor must be the next_cursor of a previous response")
	}
	if known, err := h.Exists(ctx, req.Cliente); err != nil {
		return rest.RejectError(h.Log, req, err)
	} else if !known {
		return req.Reject(codes.SessionNotFound)
	}
	list, next, err := store.OptOuts(ctx, req.Cliente, req.Arg("cursor"), limit)
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	entries := make([]optOutBody, len(list))
	for i, o := range list {
		entries[i] = optOutOf(o)
	}
	return call.JSON(http.StatusOK, struct {
		OptOuts []optOutBody `json:"opt_outs"`
		Next    *string      `json:"next_cursor"`
	}{entries, rest.OrNull(next)})
}

// ShowOptOut handles GET /opt-outs/{number}.
func (h *Handler) ShowOptOut(ctx context.Context, req *call.Request) call.Response {
	store := h.OptOuts()
	if store == nil {
		return rest.RejectError(h.Log, req, rest.ErrStarting)
	}
	jids, err := h.parseOptOut(req.Arg("number"))
	if err != nil {
		return req.Reject(codes.InvalidRecipient, err.Error())
	}
	if known, err := h.Exists(ctx, req.Cliente); err != nil {
		return rest.RejectError(h.Log, req, err)
	} else if !known {
		return req.Reject(codes.SessionNotFound)
	}

	entries, err := store.Entries(ctx, req.Cliente, []address.Chat{jids})
	switch {
	case err != nil:
		return rest.RejectError(h.Log, req, err)
	case entries[0] == account.OptOut{}:
		return req.Reject(codes.OptOutNotFound)
	}
	return call.JSON(http.StatusOK, optOutOf(entries[0]))
}

// parseOptOut returns the JIDs that a person's address may mean, or an error for the caller.
func (h *Handler) parseOptOut(text string) (address.Chat, error) {
	if err := checkPossible(text); err != nil {
		return nil, err
	}
	jids, err := h.Chat(text)
	if err == nil && jids.IsGroup() {
		err = fmt.Errorf("%w: expected a person, not a group", account.ErrInvalidRecipient)
	}
	return jids, err
}

// checkPossible rejects a number whose opt-out would protect nobody. A JID as events have it is exempt, because WhatsApp may know numbers
// that the numbering plans don't.
func checkPossible(text string) error {
	number, err := numberplan.Parse(strings.TrimSuffix(text, address.LegacySuffix))
	if err == nil && !numberplan.IsPossible(number) {
		return rest.InvalidError("The number +" + number + " can't exist; add its country code, or pass default_country")
	}
	return nil
}

// optOutWarning returns a warning if an entry probably protects nobody. Such a number isn't rejected, because numbering plans get outdated.
// A LID proves that WhatsApp knows the number.
func optOutWarning(entry account.OptOut) string {
	if entry.Phone == "" || entry.LID != "" || numberplan.IsValid(entry.Phone) {
		return ""
	}
	return "+" + entry.Phone + " is not a valid number, so this entry may protect nobody; check its country code and area code"
}

func (h *Handler) forwardIfPossible(ctx context.Context, req *call.Request) call.Response {
	if err := checkPossible(req.Arg("number")); err != nil {
		return req.Reject(codes.InvalidRecipient, err.Error())
	}
	return h.ForwardIfExists(ctx, req)
}

// AddOptOut handles PUT /opt-outs/{number}.
func (h *Handler) AddOptOut(ctx context.Context, req *call.Request, s account.Session) call.Response {
	add := account.AddOptOut{Who: req.Arg("number")}
	if err := s.Do(ctx, &add); err != nil {
		return rejectStoredChange(req, err)
	}

	body := optOutOf(add.Entry)
	body.Warning = optOutWarning(add.Entry)
	return WarnIfUnresolved(call.JSON(http.StatusOK, body), add.Unresolved)
}

// RemoveOptOut handles DELETE /opt-outs/{number}.
func (h *Handler) RemoveOptOut(ctx context.Context, req *call.Request, s account.Session) call.Response {
	remove := account.RemoveOptOut{Who: req.Arg("number")}
	if err := s.Do(ctx, &remove); err != nil {
		return rejectStoredChange(req, err)
	}
	return WarnIfUnresolved(call.NoContent, remove.Unresolved)
}

// rejectStoredChange maps the error of a change that needs only the store, such as an opt-out, to a response.
func rejectStoredChange(req *call.Request, err error) call.Response {
	switch {
	case errors.Is(err, account.ErrInvalidRecipient), errors.Is(err, account.ErrStoreFailed):
		return RejectError(req, err)
	case errors.Is(err, ownership.ErrUnknownOutcome):
		return req.Reject(codes.OutcomeUnknown, "The change was not confirmed in time; repeat the request")
	}
	return rejectLifecycle(req, err)
}
