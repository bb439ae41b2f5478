package outbox

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/batches"
	"session-manager/node/codes"
	"session-manager/node/lib/numberform"
	"session-manager/node/lib/numberplan"
	"session-manager/node/lib/phonenumber"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
)

const (
	maxChecked    = 500
	maxDraftItems = 1_000_000
)

type checksBody struct {
	Results        []numberBody `json:"results"`
	OptOutKeywords []string     `json:"opt_out_keywords"`
	AccountCountry string       `json:"account_country,omitempty"`
	EndsAt         *string      `json:"ends_at,omitempty"`
}

type numberBody struct {
	To        string  `json:"to"`
	Verdict   string  `json:"verdict"`
	Number    *string `json:"number"`
	Person    string  `json:"person,omitempty"`
	Corrected bool    `json:"corrected"`
	NewChat   bool    `json:"new_chat"`
	Message   string  `json:"message,omitempty"`

	// An invalid result may have one of these fields.
	Candidates []string `json:"candidates,omitempty"`
	Unlisted   string   `json:"unlisted_number,omitempty"`
}

// checkNumbers handles POST /outbox/check.
func (h *handler) checkNumbers(ctx context.Context, req *call.Request, stores Stores) call.Response {
	f := api.ReadFields(req, "to", "default_country", "national", "allow_unlisted", "forecast")
	body := checksBody{Results: readNumbers(&f)}
	draft := readDraft(&f)
	if f.Problem != "" {
		return req.Reject(codes.InvalidRequest, f.Problem)
	}

	settings, err := stores.Settings.Settings(ctx, req.Cliente)
	if err != nil {
		return h.reject(req, err)
	}
	body.OptOutKeywords = settings.Rules.OptOutKeywords.List()

	if body.AccountCountry, err = h.api.Country(ctx, req.Cliente); err != nil {
		return h.reject(req, err)
	}

	if err := addStandings(ctx, req, stores, body.Results); err != nil {
		return h.reject(req, err)
	}

	if draft.Items > 0 {
		end, err := stores.Reports.EndOf(ctx, req.Cliente, draft)
		if err != nil {
			return h.reject(req, err)
		}
		body.EndsAt = rest.TimeOrNull(end)
	}
	return call.JSON(http.StatusOK, body)
}

// readNumbers returns the numbers of a request, with the verdicts that don't depend on the account.
func readNumbers(f *api.Fields) []numberBody {
	reader := numberReader{country: f.Country(), national: f.Bool("national"), allowUnlisted: f.Bool("allow_unlisted")}
	if reader.national && reader.country == "" {
		f.Fail("national requires default_country")
	}
	var list []json.RawMessage
	if json.Unmarshal(f.Raw["to"], &list) != nil || list == nil || len(list) > maxChecked {
		f.Fail("to must be a list of at most %d phone numbers", maxChecked)
		return nil
	}

	results := make([]numberBody, len(list))
	for i, raw := range list {
		if !jsonbody.IsNull(raw) && !strings.ContainsRune(`"-0123456789`, rune(raw[0])) { // null stands for an empty cell
			f.Fail("to: item %d must be a string or a number", i+1)
		}
		results[i] = reader.checkCell(jsonbody.Literal(raw))
	}
	return results
}

// numberReader reads numbers with the options of one request.
type numberReader struct {
	country       string
	national      bool
	allowUnlisted bool
}

// checkCell checks a text that may have words around its number, or several numbers.
func (r numberReader) checkCell(cell string) numberBody {
	found := numberplan.Find(cell, r.country)
	if len(found) == 1 {
		result := r.checkNumber(found[0])
		result.To = cell
		result.Corrected = result.Corrected || result.Number != nil && found[0] != cell
		return result
	}

	// A person picks among the full numbers, so doubtful ones are offered too.
	lenient := numberReader{country: r.country, national: true, allowUnlisted: true}
	result := numberBody{To: cell, Verdict: "invalid", Message: "The text has several numbers; choose one"}
	for _, text := range found {
		if number := lenient.checkNumber(text).Number; number != nil && !slices.Contains(result.Candidates, *number) {
			result.Candidates = append(result.Candidates, *number)
		}
	}
	return result
}

func (r numberReader) checkNumber(text string) numberBody {
	number, corrected, err := numberplan.Check(text, r.country, r.national)
	if unlisted, ok := errors.AsType[numberplan.UnlistedError](err); ok {
		if !r.allowUnlisted {
			return numberBody{To: text, Verdict: "invalid", Message: "The recipient " + err.Error(), Unlisted: "+" + unlisted.Number}
		}
		number = unlisted.Number
		err = nil
	}

	verdict := "invalid"
	switch {
	case err == nil:
		person := min(number, cmp.Or(numberform.Other(number), number))
		return numberBody{To: text, Verdict: "ok", Number: rest.OrNull("+" + number), Person: person, Corrected: corrected}
	case errors.Is(err, numberplan.ErrRounded):
		verdict = "rounded"
	case errors.Is(err, numberplan.ErrIncomplete):
		verdict = "incomplete"
	case errors.Is(err, numberplan.ErrAmbiguous):
		verdict = "ambiguous"
	}
	return numberBody{To: text, Verdict: verdict, Message: "The recipient " + err.Error()}
}

// readDraft reads the field forecast. It returns the zero value if there is none.
func readDraft(f *api.Fields) (d batches.Draft) {
	in := api.Fields{Raw: api.Field[map[string]json.RawMessage](f, "forecast", "an object")}
	if in.Raw == nil {
		return d
	}

	in.Only([]string{"items", "new_chats", "send_at"})
	d.Items = api.Field[int](&in, "items", "an integer")
	d.NewChats = api.Field[int](&in, "new_chats", "an integer")
	d.SendAt, _ = timeField(&in, "send_at")
	switch {
	case in.Problem != "":
		f.Fail("forecast: %s", in.Problem)
	case d.Items < 1 || d.Items > maxDraftItems:
		f.Fail("forecast: items must be from 1 to %d", maxDraftItems)
	case d.NewChats < 0 || d.NewChats > d.Items:
		f.Fail("forecast: new_chats must be from 0 to items")
	case time.Until(d.SendAt) > account.MaxSchedule:
		f.Fail("forecast: send_at must be at most 90 days ahead")
	}
	return d
}

// addStandings marks the numbers that have opted out, are repeated, or would start a chat.
func addStandings(ctx context.Context, req *call.Request, stores Stores, results []numberBody) error {
	var valid []*numberBody
	var people []address.Chat
	for i, r := range results {
		if r.Number != nil {
			valid = append(valid, &results[i])
			people = append(people, address.Of(address.Phone(phonenumber.Normalize(*r.Number))).WithForms())
		}
	}
	standings, err := stores.Reports.Standings(ctx, req.Cliente, people)
	if err != nil {
		return err
	}

	seen := make(map[string]bool)
	for i, r := range valid {
		switch {
		case standings[i].OptedOut:
			r.Verdict = "opted_out"
		case seen[r.Person]:
			r.Verdict = "repeated"
		default:
			r.NewChat = standings[i].NewChat
		}
		seen[r.Person] = true
	}
	return nil
}

// numberWarning explains why an item's recipient is probably not the person who was meant, or returns "".
func numberWarning(to string) string {
	number, err := numberplan.Parse(to)
	if err != nil {
		return "" // a JID
	}

	_, _, err = numberplan.Check(to, "", false)
	switch {
	case phonenumber.LooksNational(to):
		return fmt.Sprintf("The message goes to +%s; if the number lacks its country code, add it, or pass default_country", number)
	case err != nil:
		return "The recipient " + err.Error()
	}
	return ""
}
