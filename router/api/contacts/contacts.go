package contacts

import (
	"context"
	"errors"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (h *handler) contactRoutes() []call.Action {
	return []call.Action{
		{Name: "people", Route: "GET /contacts", Scope: keys.Read, Query: "q limit cursor", Flags: call.Expensive, Local: h.ListContacts},
		{Name: "contact", Route: "GET /contacts/{number}", Scope: keys.Read, Number: 21, Flags: call.Slow, Owner: h.Contact},
		{Name: "contacts", Route: "POST /contacts/check", Scope: keys.Read, Number: 22, Flags: call.HasBody | call.Slow | call.Repeatable,
			Owner: h.Contacts},
		{Name: "person", Route: "GET /contacts/{number}/picture", Scope: keys.Read, Number: 44, Flags: call.Slow, Query: "size",
			Owner: h.Picture},
		{Name: "person", Route: "GET /contacts/{number}/about", Scope: keys.Read, Number: 45, Flags: call.Slow, Owner: h.About},
		{Name: "block", Route: "PUT /contacts/{number}/block", Scope: keys.Send, Number: 46, Flags: call.Slow | call.Idempotent | call.Audited,
			Owner: h.Block},
		{Name: "block", Route: "DELETE /contacts/{number}/block", Scope: keys.Send, Number: 47, Flags: call.Slow | call.Idempotent | call.Audited,
			Owner: h.Unblock},
		{Name: "person", Route: "GET /blocklist", Scope: keys.Read, Number: 48, Flags: call.Slow, Owner: h.Blocked},
		{Name: "people", Route: "GET /contacts/{number}/data", Scope: keys.Control, Query: "limit cursor",
			Flags: call.Slow | call.Expensive | call.Audited, Local: h.PersonData},
		{Name: "forget", Route: "DELETE /contacts/{number}/data", Scope: keys.Control, Number: 49,
			Flags: call.Slow | call.Idempotent | call.Audited | call.MustExist | call.Sweeping, Owner: h.ForgetPerson, Local: h.api.ForwardIfExists},
	}
}

// MaxContacts limits the numbers that one request may check.
const MaxContacts = 50

// contactBody is the result of looking up a number on WhatsApp.
type contactBody struct {
	Exists   bool    `json:"exists"`
	Phone    *string `json:"phone"` // digits, in WhatsApp's canonical form
	LID      *string `json:"lid"`
	JID      *string `json:"jid"` // address to send messages to
	Business *string `json:"business_name"`
	Username *string `json:"username"`
}

type checkedBody struct {
	Input string `json:"input"`
	contactBody
	Error *api.ErrorSummary `json:"error,omitempty"`
}

func contactOf(c account.Contact) contactBody {
	return contactBody{
		c.Exists, rest.OrNull(c.Phone), rest.OrNull(c.LID), rest.OrNull(c.JID), rest.OrNull(c.Business), rest.OrNull(c.Username),
	}
}

// Contact handles GET /contacts/{number}.
func (h *handler) Contact(ctx context.Context, req *call.Request, s account.Session) call.Response {
	check := account.CheckNumbers{Numbers: []string{req.Arg("number")}}
	if resp, ok := h.api.Do(ctx, req, s, &check); !ok {
		return resp
	}
	if c := check.Contacts[0]; c.Err != nil {
		return api.RejectCommand(req, c.Err)
	}
	return call.JSON(http.StatusOK, contactOf(check.Contacts[0]))
}

// Contacts handles POST /contacts/check.
func (h *handler) Contacts(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := api.ReadFields(req, "numbers", "default_country")
	check := account.CheckNumbers{Numbers: r.Numbers(MaxContacts), Country: r.Country()}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	if resp, ok := h.api.Do(ctx, req, s, &check); !ok {
		return resp
	}
	results := make([]checkedBody, len(check.Contacts))
	for i, c := range check.Contacts {
		results[i] = checkedBody{Input: c.Input, contactBody: contactOf(c)}
		if c.Err != nil {
			results[i].Error = &api.ErrorSummary{Code: api.CodeOf(c.Err).Name, Message: account.Sanitize(c.Err.Error())}
		}
	}
	return call.JSON(http.StatusOK, struct {
		Results []checkedBody `json:"results"`
	}{results})
}

// About handles GET /contacts/{number}/about.
func (h *handler) About(ctx context.Context, req *call.Request, s account.Session) call.Response {
	about := account.ReadAbout{Of: req.Arg("number")}
	if resp, ok := h.api.Do(ctx, req, s, &about); !ok {
		return resp
	}
	return call.JSON(http.StatusOK, struct {
		About     *string `json:"about"`
		ChangedAt *string `json:"changed_at"`
		Hidden    bool    `json:"hidden"`
	}{rest.OrNull(about.Text), rest.TimeOrNull(about.Since), about.Hidden})
}

// Block handles PUT /contacts/{number}/block.
func (h *handler) Block(ctx context.Context, req *call.Request, s account.Session) call.Response {
	return h.api.Run(ctx, req, s, &account.Block{Who: req.Arg("number")})
}

// Unblock handles DELETE /contacts/{number}/block.
func (h *handler) Unblock(ctx context.Context, req *call.Request, s account.Session) call.Response {
	return h.api.Run(ctx, req, s, &account.Block{Who: req.Arg("number"), Unblock: true})
}

// Blocked handles GET /blocklist.
func (h *handler) Blocked(ctx context.Context, req *call.Request, s account.Session) call.Response {
	var blocked account.ListBlocked
	if resp, ok := h.api.Do(ctx, req, s, &blocked); !ok {
		return resp
	}
	contacts := make([]Person, len(blocked.People))
	for i, p := range blocked.People {
		contacts[i] = PersonOf(p)
	}
	return call.JSON(http.StatusOK, struct {
		Contacts []Person `json:"contacts"`
	}{contacts})
}

// ForgetPerson handles DELETE /contacts/{number}/data. The session need not be connected.
func (h *handler) ForgetPerson(ctx context.Context, req *call.Request, s account.Session) call.Response {
	forget := account.ForgetPerson{Who: req.Arg("number")}
	switch err := s.Do(ctx, &forget); {
	case err == nil:
		return api.WarnIfUnresolved(h.api.FinishForget(ctx, req), forget.Unresolved)
	case errors.Is(err, ownership.ErrUnknownOutcome):
		return req.Reject(codes.OutcomeUnknown, "The deletion is still in progress; repeat the request until it returns 204")
	case errors.Is(err, account.ErrStoreUnavailable):
		return req.Reject(codes.StoreUnavailable)
	default:
		return api.RejectError(req, err)
	}
}

// Picture handles GET /contacts/{number}/picture.
func (h *handler) Picture(ctx context.Context, req *call.Request, s account.Session) call.Response {
	if address.IsGroup(req.Arg("number")) {
		return req.Reject(codes.InvalidRecipient, "This is a group; use /groups/{id}/picture")
	}
	return ProfilePicture(ctx, h.api, req, s, req.Arg("number"))
}
