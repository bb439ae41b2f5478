package intake

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"session-manager/node/lib/phonenumber"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
)

const countryField = "default_country"

// resolveArg replaces the number in a request's path, or in its query parameter to, with the full number.
func resolveArg(req *call.Request, body fields) {
	name := "number"
	if req.Action.HasParam("to") {
		name = "to"
	}

	country := takeCountry(req, body)
	req.Args = slices.Clone(req.Args)
	for i, a := range req.Args {
		if a.Name != name {
			continue
		}
		number, err := rest.ResolveNumber(phonenumber.TrimFraction(a.Value), country)
		if err != nil {
			req.RejectUnlessRetry(err.Error())
		}
		req.Args[i].Value = number
	}
}

// resolveRecipient replaces the field to of a message with the full number, and removes default_country.
func resolveRecipient(req *call.Request) {
	if !req.HasArg(countryField) && !bytes.Contains(req.Body, []byte(countryField)) {
		return
	}
	body, err := jsonbody.Object(req.Body)
	if err != nil {
		return // the handler reports it
	}

	to, _ := jsonbody.Text(body["to"])
	if !req.HasArg(countryField) && isCallersOwnField(body, to) {
		return
	}

	number, err := rest.ResolveNumber(to, takeCountry(req, body))
	if err != nil {
		req.RejectUnlessRetry("to: " + err.Error())
	} else if number != to {
		body["to"], _ = json.Marshal(number) // can't fail for a string
	}

	var rewritten bytes.Buffer
	encoder := json.NewEncoder(&rewritten)
	encoder.SetEscapeHTML(false) // escapes could push the body over the owner's size limit
	_ = encoder.Encode(body)     // the values are valid JSON
	req.Body = rewritten.Bytes()
}

// isCallersOwnField reports whether a text has a default_country that is no country code, and that its recipient doesn't need.
func isCallersOwnField(body fields, to string) bool {
	_, isCountry := phonenumber.Country(jsonbody.Literal(body[countryField]))
	isText := jsonbody.IsNull(body["type"]) || jsonbody.Literal(body["type"]) == "text"
	number, _ := phonenumber.Parse(to)
	return isText && !isCountry && (strings.Contains(to, "@") || phonenumber.IsPossible(number))
}

// takeCountry removes default_country from a request's query and fields, and returns it. The field takes precedence.
func takeCountry(req *call.Request, body fields) string {
	country := req.Arg(countryField)
	if !jsonbody.IsEmpty(body[countryField]) {
		country = jsonbody.Literal(body[countryField])
	}

	delete(body, countryField)
	req.Args = slices.DeleteFunc(req.Args, func(a call.Arg) bool { return a.Name == countryField })
	return country
}
