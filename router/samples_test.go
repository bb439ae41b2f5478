package router

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// document builds requests from the OpenAPI document.
type document struct{ root object }

// at returns the object at a path below start, following references. It returns nil if there is none.
func (d document) at(start any, path ...string) object {
	o, _ := start.(object)
	if ref, ok := o["$ref"].(string); ok {
		o = d.at(d.root, strings.Split(ref, "/")[1:]...)
	}
	if len(path) == 0 {
		return o
	}
	return d.at(o[path[0]], path[1:]...)
}

// alternatives returns a schema and those that it combines.
func (d document) alternatives(schema any) []object {
	all := []object{d.at(schema)}
	for _, keyword := range []string{"anyOf", "oneOf", "allOf"} {
		parts, _ := all[0][keyword].([]any)
		for _, part := range parts {
			all = append(all, d.alternatives(part)...)
		}
	}
	return all
}

// samples returns an operation's examples, followed by copies that each add one optional parameter or field.
func (d document) samples(operation object) (samples []sample) {
	required := map[any]object{"path": {}, "query": {}, "header": {}}
	optional := map[string]object{"query": {}, "body": {}}
	parameters, _ := operation["parameters"].([]any)
	for _, parameter := range parameters {
		switch p := d.at(parameter); {
		case p["in"] == "path" && strings.Contains(fmt.Sprint(d.at(p, "schema")["type"]), "integer"):
			required["path"][p["name"].(string)] = "51" // an account's ID has only one spelling
		case p["required"] == true:
			required[p["in"]][p["name"].(string)] = cmp.Or(p["example"], d.valueFor(p["schema"]), "1")
		case p["in"] == "query":
			optional["query"][p["name"].(string)] = d.valueFor(p["schema"])
		}
	}

	content := d.at(operation, "requestBody", "content", "application/json")
	for _, schema := range d.alternatives(content["schema"]) {
		for name, property := range d.at(schema, "properties") {
			optional["body"][name] = d.valueFor(property)
		}
	}
	bodies := []any{content["example"]}
	for _, name := range slices.Sorted(maps.Keys(d.at(content, "examples"))) {
		bodies = append(bodies, d.at(content, "examples", name)["value"])
	}

	for _, body := range bodies {
		samples = append(samples, sample{"path": required["path"], "query": required["query"], "body": body})
		eachValue("", body, func(field string, value any, set func(any)) {
			if _, err := time.Parse(time.RFC3339, textOf(value)); err == nil { // the times of examples pass
				set(futureTime())
			}
		})
	}
	for _, example := range samples {
		for part, values := range optional {
			for name, value := range values {
				samples = append(samples, example.with(part, name, value))
				if value == true { // which may conflict with the example
					samples = append(samples, example.with(part, name, false))
				}
			}
		}
	}
	return samples
}

// with returns a copy of a sample with one more value, unless that is nil.
func (s sample) with(part, name string, value any) sample {
	if value == nil {
		return nil
	}
	values := object{name: value}
	if before, ok := s[part].(object); ok {
		maps.Copy(values, before)
	}
	s = maps.Clone(s)
	s[part] = values
	return s
}

func futureTime() time.Time { return time.Now().UTC().Truncate(time.Hour).Add(48 * time.Hour) }

// valueFor returns a valid value for a schema, or nil if its values have only one spelling.
func (d document) valueFor(schema any) any {
	const phone = "5491100000001"
	for _, s := range d.alternatives(schema) {
		choices, _ := s["enum"].([]any)
		pattern, _ := s["pattern"].(string)
		switch kind := fmt.Sprint(s["type"]); {
		case s["format"] == "date-time":
			return futureTime()
		case strings.Contains(pattern, `\+|00`):
			return phone
		case strings.Contains(kind, "boolean"):
			return true
		case strings.Contains(kind, "string"):
		case strings.Contains(kind, "integer") && len(choices) > 1:
			return choices[1]
		case strings.Contains(kind, "integer"), strings.Contains(kind, "number"):
			limit, _ := s["maximum"].(int)
			return min(51, cmp.Or(limit, 51))
		}
	}
	return nil
}
