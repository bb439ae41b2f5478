package router

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"
)

// schemaDocs renders the event schemas of openapi.yaml as Markdown. It reads YAML nodes, because maps would lose the order of fields.
type schemaDocs struct {
	t       *testing.T
	schemas *yaml.Node
}

func loadSchemaDocs(t *testing.T) schemaDocs {
	t.Helper()
	text, err := os.ReadFile("openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var doc yaml.Node
	if err := yaml.Unmarshal(text, &doc); err != nil {
		t.Fatal(err)
	}
	return schemaDocs{t, yamlAt(doc.Content[0], "components", "schemas")}
}

// yamlAt returns the node at a path of keys, or an empty node if there is none.
func yamlAt(n *yaml.Node, keys ...string) *yaml.Node {
	if len(keys) == 0 {
		return n
	}
	for pair := range slices.Chunk(n.Content, 2) {
		if n.Kind == yaml.MappingNode && pair[0].Value == keys[0] {
			return yamlAt(pair[1], keys[1:]...)
		}
	}
	return &yaml.Node{}
}

// yamlStrings returns the values of a sequence, or the value of a scalar.
func yamlStrings(n *yaml.Node) (values []string) {
	if n.Kind == yaml.ScalarNode {
		return []string{n.Value}
	}
	for _, item := range n.Content {
		values = append(values, item.Value)
	}
	return values
}

// schema returns a schema by its name or by a reference to it.
func (d schemaDocs) schema(name string) *yaml.Node {
	n := yamlAt(d.schemas, path.Base(name))
	if n.IsZero() {
		d.t.Fatalf("openapi.yaml has no schema %q", name)
	}
	return n
}

// resolve follows a reference.
func (d schemaDocs) resolve(n *yaml.Node) *yaml.Node {
	if ref := yamlAt(n, "$ref").Value; ref != "" {
		return d.resolve(d.schema(ref))
	}
	return n
}

func (d schemaDocs) eventSchema(name string) *yaml.Node {
	return d.schema(yamlAt(d.schema("Event"), "discriminator", "mapping", name).Value)
}

// schemaField is a property of an object.
type schemaField struct {
	name     string
	schema   *yaml.Node
	optional bool
}

// sharedFields has, for each schema that is documented once, the words with which an event refers to it.
var sharedFields = map[string]string{
	"MessageHeader":       "the [common fields](#common-fields)",
	"MessageContent":      "the [message content](message-content.md)",
	"EmptyMessageContent": "empty content fields",
}

// fields returns the properties of an object, except those that it inherits from sharedFields.
func (d schemaDocs) fields(n *yaml.Node) (list []schemaField) {
	n = d.resolve(n)
	for _, part := range slices.Concat(yamlAt(n, "allOf").Content, yamlAt(n, "oneOf").Content) {
		if sharedFields[path.Base(yamlAt(part, "$ref").Value)] == "" {
			list = append(list, d.fields(part)...)
		}
	}
	for pair := range slices.Chunk(yamlAt(n, "properties").Content, 2) {
		list = append(list, schemaField{pair[0].Value, pair[1], !slices.Contains(yamlStrings(yamlAt(n, "required")), pair[0].Value)})
	}
	return list
}

func (d schemaDocs) field(n *yaml.Node, name string) *yaml.Node {
	list := d.fields(n)
	return list[slices.IndexFunc(list, func(f schemaField) bool { return f.name == name })].schema
}

// nested returns the fields of an object or of an array's items, named by their paths.
func (d schemaDocs) nested(f schemaField) []schemaField {
	if items := yamlAt(f.schema, "items"); !items.IsZero() {
		f.name, f.schema = f.name+"[]", items
	}
	list := d.fields(f.schema)
	for i := range list {
		list[i].name = f.name + "." + list[i].name
	}
	return list
}

func (d schemaDocs) typeName(n *yaml.Node) string {
	n = d.resolve(n)
	var names []string
	for _, option := range yamlAt(n, "oneOf").Content {
		names = append(names, d.typeName(option))
	}
	if values := yamlStrings(yamlAt(n, "enum")); len(values) > 0 {
		return "`" + strings.Join(values, "`, `") + "`"
	}
	if !yamlAt(n, "allOf").IsZero() {
		return "object"
	}
	for _, name := range yamlStrings(yamlAt(n, "type")) {
		if name == "array" {
			name = "array of " + d.typeName(yamlAt(n, "items")) + "s"
		} else if name == "string" && yamlAt(n, "format").Value == "date-time" {
			name = "time"
		}
		names = append(names, name)
	}
	return strings.Join(names, " or ")
}

func (d schemaDocs) table(fields []schemaField) string {
	text := "| Field | Type | Description |\n|---|---|---|\n"
	for _, f := range fields {
		kind, description := d.typeName(f.schema), yamlAt(f.schema, "description").Value
		if f.optional {
			kind += " (optional)"
		}
		text += fmt.Sprintf("| `%s` | %s | %s |\n", f.name, kind, description)
	}
	return text
}

// eventsWithTables lists the events whose fields an example can't explain. The others leave their fields to the API reference.
var eventsWithTables = []string{
	"message", "message.ack", "message.reaction", "poll.vote", "session.status", "session.qr", "session.restriction", "session.history",
	"channel.message",
}

// event returns the section about one event.
func (d schemaDocs) event(name string) string {
	schema := d.eventSchema(name)
	payload := d.resolve(d.field(schema, "payload"))
	fields := d.fields(payload)

	var shared []string
	for _, part := range yamlAt(payload, "allOf").Content {
		if words := sharedFields[path.Base(yamlAt(part, "$ref").Value)]; words != "" {
			shared = append(shared, words)
		}
	}

	var notes string
	if len(shared) > 0 {
		notes = "The payload includes " + strings.Join(shared, " and ") + ". "
	}

	example := yamlAt(d.example(name), "payload")
	text := "\n## " + name + "\n\n" + wrapProse(yamlAt(schema, "description").Value) + "\n" + d.jsonBlock(example)
	if slices.Contains(eventsWithTables, name) {
		text += "\n" + d.table(fields)
	} else {
		notes += d.beyondExample(example, fields)
	}
	if notes != "" {
		text += "\n" + wrapProse(notes)
	}
	return text
}

// beyondExample returns sentences about what an example doesn't show: the values of enumerations, and the fields that it lacks.
func (d schemaDocs) beyondExample(example *yaml.Node, fields []schemaField) (text string) {
	var absent []string
	for _, f := range fields {
		if values := yamlStrings(yamlAt(d.resolve(f.schema), "enum")); len(values) > 0 {
			text += "`" + f.name + "` is " + codeList(values, "or") + ". "
		} else if yamlAt(example, f.name).IsZero() {
			absent = append(absent, f.name)
		}
	}

	if len(absent) > 0 {
		text += "The event can also have " + codeList(absent, "and") + "."
	}
	return text
}

// codeList formats names as in "`a`, `b` or `c`".
func codeList(names []string, conjunction string) string {
	last := len(names) - 1
	if last == 0 {
		return "`" + names[0] + "`"
	}
	return "`" + strings.Join(names[:last], "`, `") + "` " + conjunction + " `" + names[last] + "`"
}

// content returns the fields of a message's content, each with the names of the fields that it contains.
func (d schemaDocs) content() string {
	text := "| Field | Description | Contains |\n|---|---|---|\n"
	for _, f := range d.fields(d.schema("MessageContent")) {
		var names []string
		for _, nested := range d.nested(f) {
			_, name, _ := strings.Cut(nested.name, ".")
			names = append(names, "`"+name+"`")
		}

		if yamlAt(f.schema, "type").Value == "array" {
			f.name += "[]"
		}
		text += fmt.Sprintf("| `%s` | %s | %s |\n", f.name, yamlAt(f.schema, "description").Value, strings.Join(names, ", "))
	}
	return text
}

func (d schemaDocs) example(name string) *yaml.Node {
	examples := yamlAt(d.eventSchema(name), "examples").Content
	if len(examples) == 0 {
		d.t.Fatalf("%s has no example", name)
	}
	return examples[0]
}

func (d schemaDocs) jsonBlock(n *yaml.Node) string {
	return "```json\n" + d.formatJSON(n, "") + "\n```\n"
}

// formatJSON formats a value with one field per line. Nested objects stay on one line if they are short.
func (d schemaDocs) formatJSON(n *yaml.Node, indent string) string {
	var items []string
	brackets := "{}"
	switch n.Kind {
	case yaml.MappingNode:
		for pair := range slices.Chunk(n.Content, 2) {
			items = append(items, fmt.Sprintf("%q: %s", pair[0].Value, d.formatJSON(pair[1], indent+"  ")))
		}
	case yaml.SequenceNode:
		brackets = "[]"
		for _, item := range n.Content {
			items = append(items, d.formatJSON(item, indent+"  "))
		}
	default:
		if tag := n.ShortTag(); tag != "!!str" && tag != "!!timestamp" {
			return n.Value
		}
		text, _ := json.Marshal(n.Value) // can't fail for a string
		return string(text)
	}
	if line := strings.Join(items, ", "); line == "" || indent != "" && len(line) <= 100 {
		return brackets[:1] + line + brackets[1:]
	}
	return brackets[:1] + "\n  " + indent + strings.Join(items, ",\n  "+indent) + "\n" + indent + brackets[1:]
}

// wrapProse breaks a paragraph into lines of at most 140 bytes.
func wrapProse(paragraph string) string {
	var text, line string
	for word := range strings.FieldsSeq(paragraph) {
		if len(line)+1+len(word) > 140 {
			text, line = text+line+"\n", ""
		}
		line = strings.TrimPrefix(line+" "+word, " ")
	}
	return text + line + "\n"
}
