package intake

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"session-manager/node/account"
	"session-manager/node/lib/phonenumber"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

const countryField = "default_country"

// resolvePath replaces the number in a request's path with the full number.
func resolvePath(req *call.Request, body fields) {
	number, err := resolve(phonenumber.TrimFraction(req.Arg("number")), takeCountry(req, body))
	if err != nil {
		req.RejectUnlessRetry(err.Error())
	}
	req.Set("number", number)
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

	number, err := resolve(to, takeCountry(req, body))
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

// resolve returns the full number for an address in a country, which may be empty. An address that the country doesn't change keeps its
// spelling, because the stored hash of a request depends on it.
func resolve(address, country string) (string, error) {
	if country == "" {
		return address, nil
	}
	country, ok := phonenumber.Country(country)
	if !ok {
		return address, account.ErrInvalidCountry
	}

	number, err := phonenumber.ParseIn(address, country)
	asWritten, _ := phonenumber.Parse(address)
	switch {
	case errors.Is(err, phonenumber.ErrAmbiguous):
		return address, fmt.Errorf("the number %.40q %w", address, err)
	case err != nil, number == asWritten: // the handler reads a JID, and rejects what is no address
		return address, nil
	}
	return number, nil
}
