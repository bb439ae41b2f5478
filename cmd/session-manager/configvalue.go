package main

import (
	"encoding"
	"errors"
	"fmt"
	"math"
	"reflect"
	"time"

	"gopkg.in/yaml.v3"
)

var errMissingUnit = errors.New("missing unit, as in 500ms, 2s or 48h")

// configValue is a value in a configFile. It keeps a scalar's spelling, because YAML reads a text such as 0123 as the number 83.
type configValue struct {
	parsed any    // nil for an empty value and for a mapping
	text   string // empty unless the value is a scalar
	list   []configValue
	group  map[string]configValue
}

// UnmarshalYAML implements yaml.Unmarshaler.
func (v *configValue) UnmarshalYAML(node *yaml.Node) error {
	switch node.Kind {
	case yaml.MappingNode:
		return node.Decode(&v.group)
	case yaml.SequenceNode:
		return errors.Join(node.Decode(&v.list), node.Decode(&v.parsed))
	}

	v.text = node.Value
	return node.Decode(&v.parsed)
}

// as returns what kong should decode into a flag of the target type.
func (v configValue) as(target reflect.Type) (any, error) {
	if target.Kind() == reflect.Pointer {
		target = target.Elem()
	}

	switch {
	case target == reflect.TypeFor[time.Duration]() && v.lacksUnit():
		return nil, fmt.Errorf("%s: %w", v.text, errMissingUnit)
	case target.Kind() == reflect.String, target.Kind() == reflect.Slice,
		reflect.PointerTo(target).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()):
		return v.asText()
	}
	return v.parsed, nil
}

// lacksUnit reports whether the value is a number that is too small to be meant as nanoseconds, which is how kong would read it.
func (v configValue) lacksUnit() bool {
	number, _ := v.parsed.(float64)
	if whole, ok := v.parsed.(int); ok {
		number = float64(whole)
	}
	return number != 0 && math.Abs(number) < float64(time.Millisecond)
}

// asText returns a scalar, or the items of a list, as they are spelled.
func (v configValue) asText() (any, error) {
	switch v.parsed.(type) {
	case nil:
		return nil, errors.New("expected a text")
	case bool: // a program that has generated the file, such as Ansible, may have read "no" or "on"
		return nil, errors.New("expected a text, so put the value in quotes")
	case string:
		return v.parsed, nil
	case []any:
		texts := []any{}
		for _, item := range v.list {
			text, err := item.asText()
			if err != nil {
				return nil, err
			}
			texts = append(texts, text)
		}
		return texts, nil
	}
	return v.text, nil
}
