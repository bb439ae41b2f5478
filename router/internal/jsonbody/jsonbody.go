// Package jsonbody decodes the JSON bodies of requests. Its errors are written for the caller: they give the cause, the line and column,
// and the field, and they never repeat the wording of encoding/json.
package jsonbody

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"
	"unicode/utf8"

	"session-manager/node/lib/parse"
)

// ErrNotUTF8 is wrapped by the error for a body with invalid UTF-8.
var ErrNotUTF8 error = problem("Body is not valid UTF-8")

// A decoded value needs hundreds of bytes, however short its text is, and the MCP library reads a value again for each level around it.
const (
	maxValues = 20_000 // twice the longest list that a route accepts
	maxDepth  = 32
)

// CheckLimits returns an error if a JSON text would be expensive to decode.
func CheckLimits(text []byte) error {
	if len(text) <= maxValues && bytes.Count(text, []byte("["))+bytes.Count(text, []byte("{")) <= maxDepth {
		return nil
	}

	switch s := scan(text); {
	case len(s.open) > maxDepth:
		return problem(fmt.Sprintf("Body is nested too deeply: the limit is %d levels", maxDepth))
	case s.values > maxValues:
		return problem(fmt.Sprintf("Body has more than %d values", maxValues))
	}
	return nil
}

// Object returns the fields of a body that must be one JSON object. Unlike the fields of a struct, the map's keys are case-sensitive.
func Object(body []byte) (map[string]json.RawMessage, error) {
	if !utf8.Valid(body) {
		valid := body[:firstInvalidByte(body)]
		return nil, fmt.Errorf("%w at %s", ErrNotUTF8, scan(valid).where(valid))
	}
	if err := CheckLimits(body); err != nil {
		return nil, err
	}

	var fields map[string]json.RawMessage
	err := json.Unmarshal(body, &fields)
	if fields != nil && err == nil {
		return fields, nil
	}
	if IsEmptyList(body) {
		return map[string]json.RawMessage{}, nil
	}
	if _, ok := errors.AsType[*json.SyntaxError](err); ok && len(bytes.TrimSpace(body)) > 0 {
		return nil, explainSyntax(body)
	}
	return nil, problem("Body is not a JSON object: it is " + describe(bytes.TrimSpace(body)))
}

// Decode decodes a JSON object into the struct that target points to. A field that the struct lacks is an error.
func Decode(body []byte, target any) error {
	return decode(body, target, func(name, position string) error {
		return problem(fmt.Sprintf("Unknown field %s at %s", quote(name), position))
	})
}

// DecodeKnown is like Decode, but it skips the fields that the struct lacks and returns their names.
func DecodeKnown(body []byte, target any) (unknown []string, err error) {
	err = decode(body, target, func(name, _ string) error {
		unknown = append(unknown, name)
		return nil
	})
	return unknown, err
}

// decode decodes one field at a time, so that every error has a field and a position.
func decode(body []byte, target any, onUnknown func(name, position string) error) error {
	if _, err := Object(body); err != nil {
		return err
	}
	var at cursor
	fields := json.NewDecoder(bytes.NewReader(body))
	_, _ = fields.Token() // the body is a valid object, so reading it cannot fail
	for fields.More() {
		start := int(fields.InputOffset())
		start += bytes.IndexByte(body[start:], '"')
		at.advanceTo(body, start)
		key, _ := fields.Token()
		name, _ := key.(string)
		var value json.RawMessage
		_ = fields.Decode(&value)

		field, known := fieldNamed(target, name)
		if !known {
			if err := onUnknown(name, at.String()); err != nil {
				return err
			}
		} else if !unmarshal(value, field) {
			return problem(fmt.Sprintf("Field %s at %s must be %s", quote(name), at, explainValue(value, field.Type())))
		}
	}
	return nil
}

// problem is an error message for the caller.
type problem string

func (p problem) Error() string { return string(p) }

// fieldNamed returns a field of the struct that target points to. As in encoding/json, the case of the name doesn't matter.
func fieldNamed(target any, name string) (reflect.Value, bool) {
	for field, value := range reflect.ValueOf(target).Elem().Fields() {
		if strings.EqualFold(field.Tag.Get("json"), name) {
			return value, true
		}
	}
	return reflect.Value{}, false
}

// explainValue says what an invalid value should have been.
func explainValue(value json.RawMessage, t reflect.Type) string {
	want := expected(t)
	if got := describe(value); want != parse.WantTime && !strings.HasPrefix(want, got) && (got != "a number" || want == "a string") {
		return want + ", not " + got
	}
	return want // the value may have the right kind, but be out of range or have a wrong element
}

// Expected names the JSON values that Unmarshal accepts for target.
func Expected(target any) string { return expected(reflect.TypeOf(target)) }

// expected names the JSON values that a Go type accepts.
func expected(t reflect.Type) string {
	if t == reflect.TypeFor[time.Time]() {
		return parse.WantTime
	}
	if t == reflect.TypeFor[CommaList]() {
		return "a comma-separated string or a list of single values"
	}
	switch t.Kind() {
	case reflect.Pointer:
		return expected(t.Elem())
	case reflect.String:
		return "a string"
	case reflect.Bool:
		return "true or false"
	case reflect.Float32, reflect.Float64:
		return "a number"
	case reflect.Slice:
		return "a list in which each item is " + expected(t.Elem())
	case reflect.Map:
		return "an object in which each value is " + expected(t.Elem())
	}
	return "a whole number"
}

// describe names the kind of a valid JSON value.
func describe(value []byte) string {
	if len(value) == 0 {
		return "empty"
	}
	switch value[0] {
	case '{':
		return "an object"
	case '[':
		return "a list"
	case '"':
		return "a string"
	case 't', 'f', 'n':
		return string(value)
	}
	return "a number"
}

// quote quotes a field name, shortened so that a response never repeats much of the request.
func quote(name string) string { return fmt.Sprintf("%.64q", name) }

func firstInvalidByte(text []byte) int {
	for i := 0; i < len(text); {
		r, size := utf8.DecodeRune(text[i:])
		if r == utf8.RuneError && size == 1 {
			return i
		}
		i += size
	}
	return len(text)
}
