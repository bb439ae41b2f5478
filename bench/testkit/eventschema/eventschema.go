// Package eventschema validates events against the schema Event of the OpenAPI document.
//
// The published schema accepts unknown events and fields, so that generated clients survive upgrades. This package rejects both, so that
// a test fails when a node sends something that the document doesn't describe.
package eventschema

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/getkin/kin-openapi/openapi3"
)

// Schema holds the schemas of all events. It is safe for concurrent use.
type Schema struct {
	union  *openapi3.Schema
	byName map[string]*openapi3.Schema
}

// Load reads the event schemas from an OpenAPI document.
func Load(path string) (*Schema, error) {
	doc, err := openapi3.NewLoader().LoadFromFile(path)
	if err != nil {
		return nil, fmt.Errorf("loading %s: %w", path, err)
	}
	union := doc.Components.Schemas["Event"]
	if union == nil {
		return nil, fmt.Errorf("%s has no schema Event", path)
	}
	s := &Schema{union: union.Value, byName: make(map[string]*openapi3.Schema)}
	for _, member := range union.Value.OneOf {
		if name, ok := properties(member.Value)["event"].Value.Const.(string); ok {
			s.byName[name] = member.Value
		}
	}
	return s, nil
}

// Examples returns the examples of an event as JSON, or nil if the event has no schema.
func (s *Schema) Examples(name string) (examples [][]byte) {
	if s.byName[name] == nil {
		return nil
	}

	for _, example := range s.byName[name].Examples {
		text, _ := json.Marshal(example) // can't fail: the loader decoded it from JSON
		examples = append(examples, text)
	}
	return examples
}

// Validate checks the body of a webhook request or the data of a stream's frame.
func (s *Schema) Validate(body []byte) error {
	var event map[string]any
	if err := json.Unmarshal(body, &event); err != nil {
		return fmt.Errorf("parsing the event: %w", err)
	}
	name, _ := event["event"].(string)
	schema := s.byName[name]
	if schema == nil {
		return fmt.Errorf("the event %q has no schema", name)
	}
	// The union checks the discriminator's mapping, but the event's own schema gives the clearer error.
	for _, against := range []*openapi3.Schema{schema, s.union} {
		if err := against.VisitJSON(event); err != nil {
			return fmt.Errorf("%s doesn't match its schema: %w", name, err)
		}
	}
	if fields := undocumented(schema, event, ""); len(fields) > 0 {
		return errors.New(name + " has undocumented fields: " + strings.Join(fields, ", "))
	}
	return nil
}

// undocumented returns the paths of the fields in value that the schema doesn't list. Setting additionalProperties to false can't do
// this, because each part of an allOf would reject the fields of the others.
func undocumented(schema *openapi3.Schema, value any, path string) (paths []string) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			if schema.Items != nil {
				paths = append(paths, undocumented(schema.Items.Value, item, path+"[]")...)
			}
		}
	case map[string]any:
		known := properties(schema)
		for _, name := range slices.Sorted(maps.Keys(value)) {
			if field := known[name]; field != nil {
				paths = append(paths, undocumented(field.Value, value[name], path+"."+name)...)
			} else if !isFreeForm(schema) {
				paths = append(paths, path+"."+name)
			}
		}
	}
	return paths
}

// properties returns the properties of a schema and of the schemas that it is composed of.
func properties(schema *openapi3.Schema) openapi3.Schemas {
	all := make(openapi3.Schemas)
	for _, part := range parts(schema) {
		maps.Copy(all, properties(part.Value))
	}
	maps.Copy(all, schema.Properties)
	return all
}

// isFreeForm reports whether a schema explicitly allows any field.
func isFreeForm(schema *openapi3.Schema) bool {
	extra := schema.AdditionalProperties
	return extra.Schema != nil || extra.Has != nil && *extra.Has ||
		slices.ContainsFunc(parts(schema), func(part *openapi3.SchemaRef) bool { return isFreeForm(part.Value) })
}

// parts returns the schemas that a schema is composed of. Within an event, oneOf and anyOf only add null.
func parts(schema *openapi3.Schema) openapi3.SchemaRefs {
	return slices.Concat(schema.AllOf, schema.OneOf, schema.AnyOf)
}
