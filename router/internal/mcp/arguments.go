package mcp

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"session-manager/node/lib/parse"
	"session-manager/router/internal/jsonbody"
)

// kind is the JSON type of a parameter.
type kind uint8

const (
	text kind = iota
	integer
	boolean
	object
)

func (k kind) String() string { return [...]string{"string", "integer", "boolean", "object"}[k] }

// param describes a parameter of a tool. Both the schema and the validation follow from it.
type param struct {
	name, about string
	kind        kind
	required    bool
	hidden      bool     // not in the schema, but accepted, so that the route can explain why it is rejected
	mayBeEmpty  bool     // an empty string is a value; otherwise it means that the argument is absent
	min, max    int64    // bounds of an integer; a max of 0 means none
	choices     []string // allowed values of a string; nil allows any
	fields      []param  // of an object
}

// schemaOf returns the JSON Schema of an object. Each property has a single type, because some model providers reject unions.
func schemaOf(params []param) map[string]any {
	properties, required := make(map[string]any), []string(nil)
	for _, p := range params {
		s := map[string]any{"type": p.kind.String()}
		switch {
		case p.hidden:
			continue
		case p.kind == object:
			s = schemaOf(p.fields)
		case p.kind == integer:
			if s["minimum"] = p.min; p.max != 0 {
				s["maximum"] = p.max
			}
		case p.choices != nil:
			s["enum"] = p.choices
		}
		s["description"], properties[p.name] = p.about, s
		if p.required {
			required = append(required, p.name)
		}
	}
	schema := map[string]any{"type": "object", "properties": properties, "additionalProperties": false}
	if required != nil {
		schema["required"] = required
	}
	return schema
}

// arguments holds the validated arguments of a call as strings. The fields of an object have names such as "file.url".
type arguments map[string]string

// integer returns an argument of the kind integer, or fallback if it is absent.
func (a arguments) integer(name string, fallback int64) int64 {
	if n, err := strconv.ParseInt(a[name], 10, 64); err == nil {
		return n
	}
	return fallback
}

// parseArguments validates the arguments of a call. It is more lenient than the schema, because models often pass a phone number as a
// number, a number as a string, and null or "" for an argument that they mean to omit.
func parseArguments(raw json.RawMessage, params []param) (arguments, error) {
	var values map[string]json.RawMessage
	if !jsonbody.Unmarshal(raw, &values) {
		return nil, invalid("The arguments must be a JSON object")
	}

	a := make(arguments)
	return a, a.add("", values, params)
}

// add validates the fields of an object, and stores them with a prefix before their names.
func (a arguments) add(prefix string, values map[string]json.RawMessage, params []param) error {
	var names []string
	for _, p := range params {
		if _, given := values[p.name]; given || !p.hidden {
			names = append(names, p.name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if !slices.Contains(names, name) {
			return invalid("Unknown argument %.60q; use %s", prefix+name, strings.Join(names, ", "))
		}
	}
	for _, p := range params {
		name, value := prefix+p.name, values[p.name]
		var fields map[string]json.RawMessage
		isObject := p.kind == object && jsonbody.Unmarshal(value, &fields)

		var err error
		switch isAbsent := jsonbody.IsNull(value) || jsonbody.IsEmpty(value) && !p.mayBeEmpty || isObject && len(fields) == 0; {
		case isAbsent && p.required:
			err = invalid("%s is required", name)
		case isAbsent:
		case isObject:
			err = a.add(name+".", fields, p.fields)
		default:
			a[name], err = p.scalar(name, value)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// scalar validates a value that is not an object, and returns it as a string.
func (p *param) scalar(name string, value json.RawMessage) (string, error) {
	switch p.kind {
	case integer:
		n, ok := parse.Int(jsonbody.Literal(value))
		if p.max != 0 && (!ok || n < p.min || n > p.max) {
			return "", invalid("%s must be an integer from %d to %d", name, p.min, p.max)
		} else if !ok || n < p.min {
			return "", invalid("%s must be an integer of at least %d", name, p.min)
		}
		return strconv.FormatInt(n, 10), nil
	case boolean:
		flag, ok := jsonbody.Bool(value)
		if !ok {
			return "", invalid("%s must be true or false", name)
		}
		return strconv.FormatBool(flag), nil
	case object:
		return "", invalid("%s must be an object", name)
	}

	s, ok := jsonbody.Text(value)
	if !ok { // a model may answer with a bare number, such as -2.5
		s = string(value)
		_, ok = parse.Float(s)
	}
	switch {
	case !ok:
		return "", invalid("%s must be a string", name)
	case p.choices != nil && !slices.Contains(p.choices, s):
		return "", invalid("%s must be one of %s", name, strings.Join(p.choices, ", "))
	}
	return s, nil
}
