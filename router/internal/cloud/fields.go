package cloud

import (
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"strings"

	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

// object is a JSON object of a request. A field that is null isn't there, and one that nobody knows changes nothing.
type object struct {
	in   map[string]json.RawMessage
	at   string // where it is in the request, as "text."
	then *mistake
	used *usage
}

// mistake is the first thing that is wrong with a request.
type mistake struct {
	fault
	details string
}

// read reads a request's body.
func read(q *call.Call) object {
	in, err := jsonbody.Object(q.Body)
	o := object{in: in, then: new(mistake), used: &usage{make(map[string]map[string]json.RawMessage), make(map[string]bool)}}
	if err != nil {
		o.fail(invalid, "%s", q.DescribeBodyError(err))
	}
	return o.track()
}

// isWrong reports whether there is a mistake.
func (o object) isWrong() bool { return o.then.code != 0 }

func (o object) fail(f fault, format string, args ...any) {
	if !o.isWrong() {
		*o.then = mistake{f, fmt.Sprintf(format, args...)}
	}
}

// has reports whether a field is present. Every accessor calls it, so it also marks the field as read.
func (o object) has(name string) bool {
	o.used.read[o.at+name] = true
	raw := o.in[name]
	return len(raw) > 0 && string(raw) != "null"
}

// text returns a text, or the digits of a number, as some software writes IDs; "" where there is none.
func (o object) text(name string) string {
	if !o.has(name) {
		return ""
	}
	raw := o.in[name]
	var text string
	if json.Unmarshal(raw, &text) == nil {
		return text
	}
	if number := string(raw); strings.Trim(number, "0123456789") == "" {
		return number
	}
	o.fail(wrong, "%s%s must be a text", o.at, name)
	return ""
}

// need is text for what must be there.
func (o object) need(name string) string {
	text := o.text(name)
	if text == "" {
		o.fail(missing, "%s%s is missing", o.at, name)
	}
	return text
}

// degrees returns a number, which some software writes as a text.
func (o object) degrees(name string) float64 {
	var n float64
	if raw := o.in[name]; json.Unmarshal(raw, &n) == nil && o.has(name) {
		return n
	}
	n, err := strconv.ParseFloat(strings.TrimSpace(o.need(name)), 64)
	if err != nil || math.IsNaN(n) || math.IsInf(n, 0) {
		o.fail(wrong, "%s%s must be a number", o.at, name)
		return 0
	}
	return n
}

// flag returns true or false, and whether it is there.
func (o object) flag(name string) (value, ok bool) {
	if !o.has(name) {
		return false, false
	}
	value, err := strconv.ParseBool(strings.Trim(string(o.in[name]), `"`))
	if err != nil {
		o.fail(wrong, "%s%s must be true or false", o.at, name)
	}
	return value, true
}

// structure reads a field that is more than a text. Chatwoot writes some of these as a text that has the JSON.
func (o object) structure(name string, to any) error {
	raw := o.in[name]
	var text string
	if json.Unmarshal(raw, &text) == nil {
		raw = json.RawMessage(text)
	}
	return json.Unmarshal(raw, to)
}

// object returns an object, which is empty where there is none.
func (o object) object(name string) object {
	inner := object{at: o.at + name + ".", then: o.then, used: o.used}
	if o.has(name) && o.structure(name, &inner.in) != nil {
		o.fail(wrong, "%s%s must be an object", o.at, name)
	}
	return inner.track()
}

// list returns the objects of a list.
func (o object) list(name string) []object {
	if !o.has(name) {
		return nil
	}
	var raw []map[string]json.RawMessage
	if o.structure(name, &raw) != nil {
		o.fail(wrong, "%s%s must be a list of objects", o.at, name)
	}
	all := make([]object, len(raw))
	for i, in := range raw {
		all[i] = object{in, fmt.Sprintf("%s%s[%d].", o.at, name, i), o.then, o.used}.track()
	}
	return all
}
