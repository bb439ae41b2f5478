package eventschema

import (
	"slices"

	"github.com/getkin/kin-openapi/openapi3"
)

// UndocumentedFields returns the sorted paths of the fields in value, a decoded event or response, that the schema doesn't list. The
// document itself allows such fields, because clients must tolerate new ones. An object with arbitrary fields needs additionalProperties.
func UndocumentedFields(schema *openapi3.SchemaRef, value any) []string {
	paths := undocumented(openapi3.SchemaRefs{schema}, value, "")
	slices.Sort(paths)
	return slices.Compact(paths)
}

func undocumented(schemas openapi3.SchemaRefs, value any, path string) (paths []string) {
	var items, additional openapi3.SchemaRefs
	properties := make(map[string]openapi3.SchemaRefs)
	for _, s := range matchingSchemas(schemas, value) {
		if isFreeForm := s.AdditionalProperties.Has; isFreeForm != nil && *isFreeForm {
			return nil
		}
		items = append(items, s.Items)
		additional = append(additional, s.AdditionalProperties.Schema)
		for name, property := range s.Properties {
			properties[name] = append(properties[name], property)
		}
	}

	switch value := value.(type) {
	case []any:
		for _, item := range value {
			paths = append(paths, undocumented(items, item, path+"[]")...)
		}
	case map[string]any:
		for name, field := range value {
			if known := slices.Concat(properties[name], additional); matchingSchemas(known, field) != nil {
				paths = append(paths, undocumented(known, field, path+"."+name)...)
			} else {
				paths = append(paths, path+"."+name)
			}
		}
	}
	return paths
}

// matchingSchemas returns the schemas that aren't nil, their parts, and the members of their unions that value matches.
func matchingSchemas(schemas openapi3.SchemaRefs, value any) (all []*openapi3.Schema) {
	differs := func(member *openapi3.SchemaRef) bool { return member.Value.VisitJSON(value) != nil }
	for _, s := range schemas {
		if s != nil {
			members := slices.DeleteFunc(slices.Concat(s.Value.AnyOf, s.Value.OneOf), differs)
			all = append(all, s.Value)
			all = append(all, matchingSchemas(append(members, s.Value.AllOf...), value)...)
		}
	}
	return all
}
