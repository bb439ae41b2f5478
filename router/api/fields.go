package api

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/lib/numberplan"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

// Fields reads the fields of a JSON object. Problem describes the first invalid field, and is empty if there is none.
type Fields struct {
	Raw     map[string]json.RawMessage
	Problem string
}

// ReadFields parses a request body that must be a JSON object with only the given fields.
func ReadFields(req *call.Request, fields ...string) Fields {
	in, err := jsonbody.Object(req.Body)
	if err != nil {
		return Fields{Problem: req.DescribeBodyError(err)}
	}
	r := Fields{Raw: in}
	r.Only(fields)
	return r
}

// Field decodes a field, or returns the zero value if it is absent or null. want describes the expected type in the
// error message.
func Field[T any](r *Fields, name, want string) (v T) {
	if !jsonbody.Unmarshal(r.Raw[name], &v) {
		r.Fail("%s must be %s", name, want)
	}
	return v
}

// Text reads a string.
func (r *Fields) Text(name string) string { return Field[string](r, name, "a string") }

// Name reads the field name, which must be one line of up to limit characters, and removes the spaces around it. It returns nil if the
// field is absent.
func (r *Fields) Name(limit int) *string {
	if _, present := r.Raw["name"]; !present {
		return nil
	}
	text := r.Text("name")
	name := strings.TrimSpace(text)
	if name == "" || utf8.RuneCountInString(text) > limit || strings.ContainsFunc(text, unicode.IsControl) {
		r.Fail("name must be one line of 1 to %d characters", limit)
	}
	return &name
}

// Bool reads a boolean.
func (r *Fields) Bool(name string) bool { return Field[bool](r, name, "true or false") }

// Texts reads a list of up to limit strings. A single string counts as a list of one.
func (r *Fields) Texts(name string, limit int) []string {
	if text, ok := jsonbody.Text(r.Raw[name]); ok {
		return []string{text}
	}

	texts := append([]string{}, Field[[]string](r, name, "a list of strings")...) // nil would change the hash of a request
	if slices.Contains(texts, "") {
		r.Fail("%s must be a list of strings", name)
	}
	if len(texts) > limit {
		r.Fail("%s can have at most %d entries", name, limit)
	}
	return texts
}

// Numbers reads the field numbers: a list of 1 to limit phone numbers, each a JSON string or number.
func (r *Fields) Numbers(limit int) []string {
	var list []json.RawMessage
	if json.Unmarshal(r.Raw["numbers"], &list) != nil || len(list) == 0 || len(list) > limit {
		r.Fail(`Body must be {"numbers":["5491100000001"]}, with 1 to %d numbers`, limit)
		return nil
	}

	numbers := make([]string, len(list))
	for i, raw := range list {
		ok := false
		if numbers[i], ok = jsonbody.Text(raw); !ok {
			r.Fail("numbers must be a list of strings, but contains %.40s", raw)
		}
	}
	return numbers
}

// Country reads the default country for numbers without a country code. It returns "" if there is none.
func (r *Fields) Country() string {
	raw := r.Raw["default_country"]
	if jsonbody.IsNull(raw) {
		return ""
	}

	country, ok := numberplan.Country(jsonbody.Literal(raw))
	if !ok {
		r.Fail("%s", account.ErrInvalidCountry)
	}
	return country
}

// Fail records a problem, unless there already is one.
func (r *Fields) Fail(format string, args ...any) {
	if r.Problem == "" {
		r.Problem = fmt.Sprintf(format, args...)
	}
}

// Only records a problem if the object has a field that is not in names.
func (r *Fields) Only(names []string) {
	for name := range r.Raw {
		if !slices.Contains(names, name) {
			r.Fail("There is no field %s here: want %s", name, strings.Join(names, ", "))
		}
	}
}
