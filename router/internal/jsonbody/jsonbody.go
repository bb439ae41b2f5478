// Package jsonbody decodes the JSON bodies of requests. Its errors are written for the caller: they give the cause, the line and column,
// and the field, and they never repeat the wording of encoding/json.
package jsonbody

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"time"
	"unicode/utf8"
)

// ErrNotUTF8 is wrapped by the error for a body with invalid UTF-8.
var ErrNotUTF8 error = problem("Body is not valid UTF-8")

// Object returns the fields of a body that must be one JSON object. Unlike the fields of a struct, the map's keys are case-sensitive.
func Object(body []byte) (map[string]json.RawMessage, error) {
	if !utf8.Valid(body) {
		valid := body[:firstInvalidByte(body)]
		return nil, fmt.Errorf("%w at %s", ErrNotUTF8, scan(valid).where(valid))
	}
	var fields map[string]json.RawMessage
	err := json.Unmarshal(body, &fields)
	if fields != nil && err == nil {
		return fields, nil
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

// zeroFraction matches a whole number that is written as 15.0, as some languages do. encoding/json rejects it for an integer field.
var zeroFraction = regexp.MustCompile(`^-?\d+(\.0+)$`)

// decode decodes one field at a time, so that every error has a field and a position, even one from a type's own UnmarshalJSON.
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

		pair := string(body[start:fields.InputOffset()])
		if fraction := zeroFraction.FindSubmatch(value); fraction != nil {
			pair = strings.TrimSuffix(pair, string(fraction[1]))
		}
		one := json.NewDecoder(strings.NewReader("{" + pair + "}"))
		one.DisallowUnknownFields()
		switch err := one.Decode(target); {
		case err == nil:
		case strings.HasPrefix(err.Error(), "json: unknown field "): // this error has no type
			if err := onUnknown(name, at.String()); err != nil {
				return err
			}
		default:
			return problem(fmt.Sprintf("Field %s at %s %s", quote(name), at, explainValue(value, target, name, err)))
		}
	}
	return nil
}

// problem is an error message for the caller.
type problem string

func (p problem) Error() string { return string(p) }

// explainValue says why a field's value could not be decoded.
func explainValue(value json.RawMessage, target any, name string, err error) string {
	fields := reflect.TypeOf(target).Elem()
	for field := range fields.Fields() {
		if tag, _, _ := strings.Cut(field.Tag.Get("json"), ","); !strings.EqualFold(tag, name) {
			continue
		}
		want := expected(field.Type)
		wrongType, ok := errors.AsType[*json.UnmarshalTypeError](err)
		if ok && expected(wrongType.Type) == want && !strings.HasPrefix(wrongType.Value, "number ") {
			return "must be " + want + ", not " + describe(value)
		}
		return "must be " + want // the value has the right kind, but is out of range or has a wrong element
	}
	return "has an invalid value"
}

// expected names the JSON values that a Go type accepts.
func expected(t reflect.Type) string {
	if t == reflect.TypeFor[time.Time]() {
		return `a time such as "2026-12-31T00:00:00Z"`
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
	case reflect.Struct:
		return "an object"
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
