package jsonbody

import (
	"encoding/json"
	"reflect"
	"strconv"
	"strings"
	"time"

	"session-manager/node/lib/parse"
	"session-manager/node/lib/phonenumber"
)

// Literal returns the content of a string, and any other value as it is written.
func Literal(raw json.RawMessage) string {
	var text string
	if !isString(raw) || json.Unmarshal(raw, &text) != nil {
		return string(raw)
	}
	return text
}

func isString(raw json.RawMessage) bool { return len(raw) > 0 && raw[0] == '"' }

// maxImpliedZeros limits the zeros that an exponent may add to an ID. Java writes all digits of 5.491100000001E12 except final zeros, but
// a spreadsheet rounds it to 5.4911E12, which is another person's number.
const maxImpliedZeros = 3

// Text returns the content of a string, or the digits of a whole number without a sign.
func Text(raw json.RawMessage) (text string, ok bool) {
	text = Literal(raw)
	if isString(raw) {
		return text, true
	}

	mantissa, _, hasExponent := strings.Cut(strings.ToLower(text), "e")
	whole, fraction, _ := strings.Cut(mantissa, ".")
	if hasExponent {
		n, isWhole := parse.Int(text)
		text = strconv.FormatInt(n, 10)
		ok = isWhole && len(text) <= len(whole)+len(fraction)+maxImpliedZeros
	} else { // an ID may be too long for an int64
		text = whole
		ok = strings.Trim(fraction, "0") == ""
	}

	if !ok || !phonenumber.IsDigits(text) {
		return "", false
	}
	return text, true
}

// Bool returns the value of a boolean in any spelling.
func Bool(raw json.RawMessage) (value, ok bool) { return parse.Bool(Literal(raw)) }

// Unmarshal decodes a value into the variable that target points to, and reports whether it is valid for that type. Unlike encoding/json,
// it accepts all spellings of package parse, with or without quotes. An absent or null value leaves the variable unchanged.
func Unmarshal(raw json.RawMessage, target any) bool {
	return unmarshal(raw, reflect.ValueOf(target).Elem())
}

func unmarshal(raw json.RawMessage, v reflect.Value) (ok bool) {
	switch target := v.Addr().Interface().(type) {
	case *json.RawMessage:
		*target = raw
		return true
	case *time.Time:
		if !IsNull(raw) {
			*target, ok = parse.Time(Literal(raw))
			return ok
		}
	case json.Unmarshaler:
		return IsNull(raw) || target.UnmarshalJSON(raw) == nil
	}
	if IsNull(raw) {
		return true
	}

	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return unmarshal(raw, v.Elem())
	case reflect.String:
		text, ok := Text(raw)
		v.SetString(text)
		return ok
	case reflect.Bool:
		value, ok := Bool(raw)
		v.SetBool(value)
		return ok
	case reflect.Int, reflect.Int64:
		n, ok := parse.Int(Literal(raw))
		v.SetInt(n)
		return ok
	case reflect.Float64:
		n, ok := parse.Float(Literal(raw))
		v.SetFloat(n)
		return ok
	case reflect.Slice:
		return unmarshalList(raw, v)
	case reflect.Map:
		return unmarshalMap(raw, v)
	}
	panic("jsonbody: unsupported type " + v.Type().String())
}

func unmarshalList(raw json.RawMessage, list reflect.Value) bool {
	var items []json.RawMessage
	if json.Unmarshal(raw, &items) != nil {
		return false
	}

	list.Set(reflect.MakeSlice(list.Type(), len(items), len(items)))
	for i, item := range items {
		if !unmarshal(item, list.Index(i)) {
			return false
		}
	}
	return true
}

func unmarshalMap(raw json.RawMessage, object reflect.Value) bool {
	var fields map[string]json.RawMessage
	if !IsEmptyList(raw) && json.Unmarshal(raw, &fields) != nil {
		return false
	}

	object.Set(reflect.MakeMapWithSize(object.Type(), len(fields)))
	for name, field := range fields {
		value := reflect.New(object.Type().Elem()).Elem()
		if !unmarshal(field, value) {
			return false
		}
		object.SetMapIndex(reflect.ValueOf(name), value)
	}
	return true
}
