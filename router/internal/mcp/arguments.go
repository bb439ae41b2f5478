package mcp

import (
	"bytes"
	"encoding/json"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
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
	var values map[string]any
	if len(raw) > 0 {
		d := json.NewDecoder(bytes.NewReader(raw))
		d.UseNumber()
		if d.Decode(&values) != nil {
			return nil, invalid("The arguments must be a JSON object")
		}
	}
	a := make(arguments)
	return a, a.add("", values, params)
}

// add validates the fields of an object, and stores them with a prefix before their names.
func (a arguments) add(prefix string, values map[string]any, params []param) error {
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
		fields, isObject := value.(map[string]any)
		var err error
		switch isAbsent := value == nil || value == "" && !p.mayBeEmpty || isObject && len(fields) == 0 && p.kind == object; {
		case isAbsent && p.required:
			err = invalid("%s is required", name)
		case isAbsent:
		case p.kind == object && isObject:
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
func (p *param) scalar(name string, value any) (string, error) {
	s, ok := value.(string)
	switch v := value.(type) {
	case json.Number:
		s, ok = numberText(v), true
	case bool:
		s, ok = strconv.FormatBool(v), p.kind == boolean
	}
	switch p.kind {
	case integer:
		n, err := strconv.ParseInt(s, 10, 64)
		if p.max != 0 && (err != nil || n < p.min || n > p.max) {
			return "", invalid("%s must be an integer from %d to %d", name, p.min, p.max)
		} else if err != nil || n < p.min {
			return "", invalid("%s must be an integer of at least %d", name, p.min)
		}
	case boolean:
		if s != "true" && s != "false" {
			return "", invalid("%s must be true or false", name)
		}
	case object:
		return "", invalid("%s must be an object", name)
	case text:
		if !ok {
			return "", invalid("%s must be a string", name)
		}
		if p.choices != nil && !slices.Contains(p.choices, s) {
			return "", invalid("%s must be one of %s", name, strings.Join(p.choices, ", "))
		}
	}
	return s, nil
}

// numberText returns the text of a number. A whole number that a client has encoded as a float, such as 5.491100000001e12, becomes digits.
func numberText(n json.Number) string {
	if f, err := n.Float64(); err == nil && f == math.Trunc(f) && math.Abs(f) < 1<<53 {
		return strconv.FormatFloat(f, 'f', -1, 64)
	}
	return n.String()
}
