package router

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/testkit/docgen"
	"session-manager/bench/testkit/eventschema"
	"session-manager/node/account"
	"session-manager/node/payload"
)

// testEvent is sent by POST /webhooks/{id}/test. It has a schema, but no row in account.EventTypes, because no one can subscribe to it.
const testEvent = "webhook.test"

func TestEveryEventTypeHasASchemaAndAValidExample(t *testing.T) {
	t.Parallel()
	schema, err := eventschema.Load("openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}

	for _, name := range append(slices.Clone(account.EventNames), account.BurstEvent, testEvent) {
		examples := schema.Examples(name)
		if len(examples) == 0 {
			t.Errorf("%s has no schema with an example", name)
		}
		for _, example := range examples {
			if err := schema.Validate(example); err != nil {
				t.Errorf("example of %s: %v", name, err)
			}
		}
	}
}

// The end-to-end tests don't receive every kind of content, so this test compares the Go type with the schema.
func TestMessageContentSchemaHasEveryField(t *testing.T) {
	t.Parallel()
	docs := loadSchemaDocs(t)
	got := []string{"type"} // each payload declares it, because an edit may lack it
	for _, f := range docs.fields(docs.schema("MessageContent")) {
		for _, field := range append(docs.nested(f), f) {
			got = append(got, strings.ReplaceAll(field.name, "[]", ""))
		}
	}
	want := jsonFieldPaths(reflect.TypeFor[struct {
		payload.Content
		Choice       account.Choice `json:"choice"`
		DisappearsAt string         `json:"disappears_at"`
	}](), "")
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("the schema MessageContent has the fields\n%q, want\n%q", got, want)
	}
}

// jsonFieldPaths returns the dotted paths of the JSON fields in a type and in the types that it contains.
func jsonFieldPaths(typ reflect.Type, prefix string) (paths []string) {
	if kind := typ.Kind(); kind == reflect.Pointer || kind == reflect.Slice {
		return jsonFieldPaths(typ.Elem(), prefix)
	} else if kind != reflect.Struct {
		return nil
	}
	for _, field := range reflect.VisibleFields(typ) {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" {
			paths = append(append(paths, prefix+name), jsonFieldPaths(field.Type, prefix+name+".")...)
		}
	}
	return paths
}

func TestEventFieldsAreDocumented(t *testing.T) {
	t.Parallel()
	docs := loadSchemaDocs(t)

	var fields []schemaField
	for _, name := range []string{"EventEnvelope", "MessageHeader", "MessageContent"} {
		fields = append(fields, docs.fields(docs.schema(name))...)
	}
	for _, name := range append(slices.Clone(account.EventNames), account.BurstEvent, testEvent) {
		fields = append(fields, docs.fields(docs.field(docs.eventSchema(name), "payload"))...)
	}

	for _, f := range fields {
		for _, field := range append(docs.nested(f), f) {
			if yamlAt(field.schema, "description").Value == "" {
				t.Errorf("openapi.yaml:%d: the event field %s has no description", field.schema.Line, field.name)
			}
		}
	}
}

// eventPage returns the page in docs that describes an event.
func eventPage(name string) string {
	switch subject, _, _ := strings.Cut(name, "."); subject {
	case "message", "poll":
		return "message-events.md"
	case "group":
		return "group-events.md"
	}
	return "account-and-chat-events.md"
}

// The lists of events and the event reference are generated from account.EventTypes and openapi.yaml. To rewrite them, run
// `go test ./router -run EventsAreDocumented -update`.
func TestEventsAreDocumented(t *testing.T) {
	generateOpenAPIEvents(t) // first, because the reference finds the schemas through these lists
	generateConsoleEvents(t)
	generateN8nEvents(t)

	events := "| Event | Sent when | Stored | Included in `*` |\n|---|---|---|---|\n"
	cloud := "| Event | Delivered as | Included in `*` |\n|---|---|---|\n"
	yesNo := map[bool]string{true: "Yes", false: "No"}
	wildcard := map[account.Subscribers]string{
		account.Streams | account.Webhooks: "Yes", account.Streams: "Streams only", account.Webhooks: "Webhooks only", 0: "No",
	}
	for _, e := range account.EventTypes {
		events += fmt.Sprintf("| [`%s`](%s#%s) | %s | %s | %s |\n", e.Name, eventPage(e.Name), strings.ReplaceAll(e.Name, ".", ""),
			e.Description, yesNo[!e.Transient], wildcard[e.Wildcard&^account.CloudWebhooks])
		if e.CloudForm != "" {
			cloud += fmt.Sprintf("| `%s` | %s | %s |\n", e.Name, e.CloudForm, yesNo[e.Wildcard&account.CloudWebhooks != 0])
		}
	}
	docgen.Section(t, "docs/events.md", "events", events)
	docgen.Section(t, "docs/cloud-api.md", "cloud-events", cloud)

	docs := loadSchemaDocs(t)
	docgen.Section(t, "docs/events.md", "example", docs.jsonBlock(docs.example(account.EventMessage)))
	docgen.Section(t, "docs/events.md", "envelope", docs.table(docs.fields(docs.schema("EventEnvelope"))))
	docgen.Section(t, "docs/message-events.md", "header", docs.table(docs.fields(docs.schema("MessageHeader"))))
	docgen.Section(t, "docs/message-content.md", "content", docs.content())
	pages := make(map[string]string)
	for _, name := range append(slices.Clone(account.EventNames), account.BurstEvent, testEvent) {
		pages[eventPage(name)] += docs.event(name)
	}
	for page, text := range pages {
		docgen.Section(t, "docs/"+page, "events", text)
	}
}
