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
	if fields := UndocumentedFields(schema.NewRef(), event); len(fields) > 0 {
		return errors.New(name + " has undocumented fields: " + strings.Join(fields, ", "))
	}
	return nil
}

// properties returns the properties of a schema and of the schemas that it is composed of.
func properties(schema *openapi3.Schema) openapi3.Schemas {
	all := make(openapi3.Schemas)
	for _, part := range schema.AllOf {
		maps.Copy(all, properties(part.Value))
	}
	maps.Copy(all, schema.Properties)
	return all
}
