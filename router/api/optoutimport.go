package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/lib/numberplan"
	"session-manager/node/lib/phonenumber"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// maxImportedOptOuts limits the numbers in one request to POST /opt-outs.
const maxImportedOptOuts = 10_000

const hiddenChatsWarning = "The account has chats with people who hide their number, and can't tell whether they are on this list. " +
	"To protect such a chat, add its number alone while the account is READY, or add its LID"

// importResult says what became of one number in a request to POST /opt-outs.
type importResult struct {
	Input   string        `json:"input"`
	Result  string        `json:"result"` // added, already_listed or invalid
	Phone   *string       `json:"phone"`  // the digits as stored
	Warning string        `json:"warning,omitempty"`
	Error   *ErrorSummary `json:"error,omitempty"`
}

// ImportOptOuts handles POST /opt-outs.
func (h *Handler) ImportOptOuts(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := ReadFields(req, "numbers", "default_country")
	numbers := r.Numbers(maxImportedOptOuts)
	country := cmp.Or(r.Text("default_country"), req.Arg("default_country"))
	if _, ok := numberplan.Country(country); !ok && country != "" {
		r.Fail("%s", account.ErrInvalidCountry)
	}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}

	var home string // the account's country, unless the caller has named one
	if country == "" {
		var err error
		if home, err = h.Country(ctx, req.Cliente); err != nil {
			return req.Reject(codes.StoreUnavailable)
		}
	}

	var command account.ImportOptOuts
	var valid []*importResult
	results := make([]importResult, len(numbers))
	for i, input := range numbers {
		results[i] = importResult{Input: input, Result: "invalid"}
		if jids, err := h.parseImported(&results[i], country, home); err != nil {
			results[i].Error = &ErrorSummary{codes.InvalidRecipient.Name, err.Error()}
		} else {
			command.People = append(command.People, jids)
			valid = append(valid, &results[i])
		}
	}

	switch err := s.Do(ctx, &command); {
	case err != nil && (OwnerMoved(err) || errors.Is(err, account.ErrDeleted)):
		return rejectStoredChange(req, err)
	case err != nil:
		h.Log.Warn("importing opt-outs failed", "cliente", req.Cliente, "err", err, "request_id", req.RequestID)
		return req.Reject(codes.OutcomeUnknown, "Only some of the numbers may have been added; repeat the request")
	}

	for i, result := range valid {
		entry := command.Entries[i]
		result.Phone = rest.OrNull(entry.Phone)
		result.Warning = cmp.Or(result.Warning, optOutWarning(entry.OptOut))
		if result.Warning == "" && country == "" && phonenumber.LooksNational(result.Input) {
			result.Warning = "The first digits were read as a country code; pass default_country if they are an area code"
		}

		result.Result = "already_listed"
		if entry.IsNew {
			result.Result = "added"
		}
	}

	body := struct {
		Results []importResult `json:"results"`
		Warning string         `json:"warning,omitempty"`
	}{Results: results}
	if command.Unresolved {
		body.Warning = hiddenChatsWarning
	}
	return WarnIfUnresolved(call.JSON(http.StatusOK, body), command.Unresolved)
}

// parseImported is like parseOptOut, for a spreadsheet's cell, whose number may be a national one of a country. It sets the
// result's warning if the number would be another one in the country home.
func (h *Handler) parseImported(result *importResult, country, home string) (address.Chat, error) {
	region, _ := numberplan.Country(country)
	found := numberplan.Find(result.Input, region)
	if len(found) > 1 {
		return nil, rest.InvalidError("The text has several numbers; add each one separately")
	}

	text, err := rest.ResolveNumber(phonenumber.TrimFraction(found[0]), country)
	if err != nil {
		return nil, err
	}

	jids, err := h.parseOptOut(text)
	switch r, ok := numberplan.ReadingsIn(text, home); {
	case !ok || err != nil:
	case r.IsAmbiguous():
		return nil, r.Ambiguity()
	default:
		result.Warning = r.Advice()
	}
	return jids, err
}
