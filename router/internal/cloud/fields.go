package cloud

import (
	"encoding/json"
	"fmt"

	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

// object is a JSON object in a request. Null fields count as absent, and unknown fields are ignored.
type object struct {
	in   map[string]json.RawMessage
	at   string // path in the request, such as "text."
	err  *requestError
	used *usage
}

// requestError is the first error found in a request.
type requestError struct {
	metaError
	details string
}

// parseBody parses a request's body.
func parseBody(req *call.Request) object {
	in, err := jsonbody.Object(req.Body)
	o := object{in: in, err: new(requestError), used: &usage{make(map[string]map[string]json.RawMessage), make(map[string]bool)}}
	if err != nil {
		o.fail(metaInvalid, "%s", req.DescribeBodyError(err))
	}
	return o.track()
}

// failed reports whether an error has been recorded.
func (o object) failed() bool { return o.err.code != 0 }

func (o object) fail(f metaError, format string, args ...any) {
	if !o.failed() {
		*o.err = requestError{f, fmt.Sprintf(format, args...)}
	}
}

// has reports whether a field is present. Every accessor calls it, so it also marks the field as read.
func (o object) has(name string) bool {
	o.used.read[o.at+name] = true
	return !jsonbody.IsNull(o.in[name])
}

// field decodes a field, or returns the zero value if it is absent.
func field[T any](o object, name string) (value T) {
	if o.has(name) && !jsonbody.Unmarshal(o.in[name], &value) {
		o.fail(metaInvalidParam, "%s%s must be %s", o.at, name, jsonbody.Expected(&value))
	}
	return value
}

func (o object) text(name string) string { return field[string](o, name) }

// require is like text, but records an error if the field is absent or empty.
func (o object) require(name string) string {
	text := o.text(name)
	if text == "" {
		o.fail(metaMissingParam, "%s%s is required", o.at, name)
	}
	return text
}

// degrees returns a required number.
func (o object) degrees(name string) float64 {
	if jsonbody.IsEmpty(o.in[name]) {
		o.fail(metaMissingParam, "%s%s is required", o.at, name)
	}
	return field[float64](o, name)
}

// flag returns a boolean field and whether it is present.
func (o object) flag(name string) (value, ok bool) { return field[bool](o, name), o.has(name) }

// structure decodes an object or a list. Chatwoot sends some of them as a string that contains the JSON.
func (o object) structure(name string, to any) (ok bool) {
	text := []byte(jsonbody.Literal(o.in[name]))
	if err := jsonbody.CheckLimits(text); err != nil {
		o.fail(metaInvalidParam, "%s%s: %v", o.at, name, err)
		return false
	}
	return len(text) > 0 && jsonbody.Unmarshal(text, to)
}

// object returns a nested object, which is empty if the field is absent.
func (o object) object(name string) object {
	inner := object{at: o.at + name + ".", err: o.err, used: o.used}
	if o.has(name) && !o.structure(name, &inner.in) {
		o.fail(metaInvalidParam, "%s%s must be an object", o.at, name)
	}
	return inner.track()
}

// maxObjects limits the objects of a request, including those within strings. It allows 50 for each of 100 contacts.
const maxObjects = 5000

// list returns the objects of a list.
func (o object) list(name string) []object {
	if !o.has(name) || o.failed() {
		return nil
	}
	var raw []map[string]json.RawMessage
	if !o.structure(name, &raw) {
		o.fail(metaInvalidParam, "%s%s must be a list of objects", o.at, name)
	}
	if len(o.used.objects)+len(raw) > maxObjects {
		o.fail(metaInvalidParam, "%s%s: a request can have at most %d objects", o.at, name, maxObjects)
		return nil
	}

	all := make([]object, len(raw))
	for i, in := range raw {
		all[i] = object{in, fmt.Sprintf("%s%s[%d].", o.at, name, i), o.err, o.used}.track()
	}
	return all
}
