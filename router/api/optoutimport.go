package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/phonenumber"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// maxImportedOptOuts limits the numbers in one request to POST /opt-outs.
const maxImportedOptOuts = 10_000

// importResult says what became of one number in a request to POST /opt-outs.
type importResult struct {
	Input  string        `json:"input"`
	Result string        `json:"result"` // added, already_listed or invalid
	Error  *ErrorSummary `json:"error,omitempty"`
}

// ImportOptOuts handles POST /opt-outs.
func (h *Handler) ImportOptOuts(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := ReadFields(req, "numbers", "default_country")
	numbers := r.Numbers(maxImportedOptOuts)
	country := cmp.Or(r.Text("default_country"), req.Arg("default_country"))
	if _, ok := phonenumber.Country(country); !ok && country != "" {
		r.Fail("%s", account.ErrInvalidCountry)
	}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}

	var command account.ImportOptOuts
	var valid []*importResult
	results := make([]importResult, len(numbers))
	for i, input := range numbers {
		results[i] = importResult{Input: input, Result: "invalid"}
		if jids, err := h.parseImported(input, country); err != nil {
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
		result.Result = "already_listed"
		if command.Added[i] {
			result.Result = "added"
		}
	}
	return call.JSON(http.StatusOK, struct {
		Results []importResult `json:"results"`
	}{results})
}

// parseImported is like parseOptOut, for an address that may be a national number of a country.
func (h *Handler) parseImported(input, country string) ([]string, error) {
	address, err := rest.ResolveNumber(phonenumber.TrimFraction(input), country)
	if err != nil {
		return nil, err
	}
	return h.parseOptOut(address)
}
