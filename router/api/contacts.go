package api

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
)

// This file serves GET /contacts/{number} and POST /contacts/check.

// MostContacts is how many numbers one request may check.
const MostContacts = 50

// contactBody is the account behind a number, if there is one.
type contactBody struct {
	Exists   bool    `json:"exists"`
	Phone    *string `json:"phone"` // digits, as WhatsApp has them
	LID      *string `json:"lid"`
	JID      *string `json:"jid"` // that a message can be sent to
	Business *string `json:"business_name"`
	Username *string `json:"username"`
}

type checkedBody struct {
	Input string `json:"input"`
	contactBody
	Error *errorBody `json:"error,omitempty"`
}

func contactOf(c account.Contact) contactBody {
	return contactBody{c.Exists, orNull(c.Phone), orNull(c.LID), orNull(c.JID), orNull(c.Business), orNull(c.Username)}
}

// Contact answers GET /contacts/{number}.
func (h *Handler) Contact(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	check := account.Check{Numbers: []string{q.Arg("number")}}
	if a, ok := h.Do(ctx, q, s, &check); !ok {
		return a
	}
	if c := check.Contacts[0]; c.Err != nil {
		return refuseCheck(q, c.Err)
	}
	return call.JSON(http.StatusOK, contactOf(check.Contacts[0]))
}

// Contacts answers POST /contacts/check.
func (h *Handler) Contacts(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	r := ReadFields(q, "numbers", "default_country")
	check := account.Check{Numbers: r.numbers(), Country: r.country()}
	if r.Problem != "" {
		return q.Refuse(codes.InvalidRequest, r.Problem)
	}
	if a, ok := h.Do(ctx, q, s, &check); !ok {
		return a
	}
	results := make([]checkedBody, len(check.Contacts))
	for i, c := range check.Contacts {
		results[i] = checkedBody{Input: c.Input, contactBody: contactOf(c)}
		if c.Err != nil {
			results[i].Error = &errorBody{rowOf(c.Err).code.Name, account.Discreet(c.Err.Error())}
		}
	}
	return call.JSON(http.StatusOK, struct {
		Results []checkedBody `json:"results"`
	}{results})
}

// Do has the session carry out a command once it is READY. If it returns false, it refuses the request.
func (h *Handler) Do(ctx context.Context, q *call.Call, s account.Session, c account.Command) (a call.Answer, ok bool) {
	for {
		if a, ok := h.AwaitReady(ctx, q, s); !ok {
			return a, false
		}
		switch err := s.Do(ctx, c); {
		case err == nil:
			return a, true
		case !errors.Is(err, account.ErrNotReady) || ctx.Err() != nil: // else the connection dropped after the snapshot was taken
			return refuseCheck(q, err), false
		}
	}
}

// numbers reads the numbers to check. Each may be a JSON number.
func (r *Fields) numbers() []string {
	var list []json.RawMessage
	if json.Unmarshal(r.Raw["numbers"], &list) != nil || len(list) == 0 || len(list) > MostContacts {
		r.Fail(`Body must be {"numbers":["5491100000001"]}, with 1 to %d numbers`, MostContacts)
		return nil
	}
	numbers := make([]string, len(list))
	for i, raw := range list {
		ok := false
		if numbers[i], ok = digitsOrText(raw); !ok {
			r.Fail("numbers must hold texts: %.40s is none", raw)
		}
	}
	return numbers
}

// country reads where numbers without a country code are from, "" for nowhere.
func (r *Fields) country() string {
	const want = `a country's two letters, such as "AR"`
	country := Field[*string](r, "default_country", want)
	if country == nil {
		return ""
	}
	if len(*country) != 2 {
		r.Fail("default_country must be %s", want)
	}
	return strings.ToUpper(*country)
}

// refuseCheck refuses a look-up that failed.
func refuseCheck(q *call.Call, err error) call.Answer {
	var spent *account.SpentError
	switch {
	case errors.As(err, &spent):
		return q.RefuseFor(spent.Left, codes.RateLimited,
			"This account has checked as many new numbers as is safe in a day - retry after the time given, or send without a check")
	case errors.Is(err, account.ErrInvalidCountry):
		return q.Refuse(codes.InvalidRequest, err.Error())
	case errors.Is(err, account.ErrNoAnswer):
		return q.Refuse(codes.WhatsAppAway)
	case errors.Is(err, ownership.ErrUnknownOutcome):
		return q.Refuse(codes.OutcomeUnknown, "WhatsApp did not answer in time, so this may have been done - repeat it")
	}
	return refuseSend(q, err)
}
