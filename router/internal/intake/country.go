package intake

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"session-manager/node/address"
	"session-manager/node/lib/numberplan"
	"session-manager/node/lib/phonenumber"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
)

// resolveArg replaces the number in a request's path, or in its query parameter to, with the full number.
func resolveArg(req *call.Request, body fields) {
	name := "number"
	if req.Action.HasParam("to") {
		name = "to"
	}

	country := takeCountry(req, body)
	for i, a := range req.Args {
		if a.Name != name {
			continue
		}
		number, err := resolve(req, phonenumber.TrimFraction(a.Value), country)
		if err != nil {
			req.RejectUnlessRetry(err.Error())
		}
		req.Args[i].Value = number
	}
}

// resolveRecipient replaces the field to of a message with the full number, and removes default_country.
func resolveRecipient(req *call.Request) {
	if !req.HasArg(call.Country) && !bytes.Contains(req.Body, []byte("ountry")) && !bytes.Contains(req.Body, []byte("OUNTRY")) {
		return
	}
	body, err := jsonbody.Object(req.Body)
	if err != nil || jsonbody.IsEmptyList(req.Body) {
		return // the handler reports it
	}

	to, _ := jsonbody.Text(body["to"])
	if !req.HasArg(call.Country) && (countryField(body) == "" || isCallersOwnField(body, to)) {
		return
	}

	number, err := resolve(req, to, takeCountry(req, body))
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

// resolve returns the full number for a text. A national number doesn't show which of its two forms WhatsApp knows, so a key that is
// limited to chats gets the form that it lists.
func resolve(req *call.Request, text, country string) (string, error) {
	number, err := rest.ResolveNumber(text, country)
	if err != nil || number == text || req.Grant == nil {
		return number, err
	}

	for _, jid := range address.Of(address.Phone(number)).WithForms() {
		if slices.Contains(req.Grant.Chats, jid) {
			return address.User(jid), nil
		}
	}
	return number, nil
}

// countryField returns a body's spelling of default_country, or "" if it has no such field.
func countryField(body fields) string {
	if body[call.Country] != nil {
		return call.Country
	}
	for _, name := range slices.Sorted(maps.Keys(body)) {
		if call.IsCountry(name) {
			return name
		}
	}
	return ""
}

// isCallersOwnField reports whether a text has a default_country that is no country code, and that its recipient doesn't need.
func isCallersOwnField(body fields, to string) bool {
	_, isCountry := numberplan.Country(jsonbody.Literal(body[countryField(body)]))
	isText := jsonbody.IsNull(body["type"]) || jsonbody.Literal(body["type"]) == "text"
	number, _ := numberplan.Parse(to)
	return isText && !isCountry && (strings.Contains(to, "@") || phonenumber.HasPlus(to) || numberplan.IsValid(number))
}

// takeCountry removes default_country from a request's query and fields, and returns it. The field takes precedence.
func takeCountry(req *call.Request, body fields) string {
	country := req.Arg(call.Country)
	if name := countryField(body); name != "" && !jsonbody.IsEmpty(body[name]) {
		country = jsonbody.Literal(body[name])
	}

	maps.DeleteFunc(body, func(name string, _ json.RawMessage) bool { return call.IsCountry(name) })
	req.Args = slices.DeleteFunc(slices.Clone(req.Args), func(a call.Arg) bool { return a.Name == call.Country })
	return country
}
