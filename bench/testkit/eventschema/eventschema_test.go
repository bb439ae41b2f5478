package eventschema_test

import (
	"strings"
	"testing"

	"session-manager/bench/testkit/eventschema"
)

func TestValidateRejectsWhatTheDocumentDoesNotDescribe(t *testing.T) {
	t.Parallel()
	schema, err := eventschema.Load("../../../router/openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	example := string(schema.Examples("group.joined")[0])
	for _, tc := range []struct{ name, old, replacement, want string }{
		{"unknown event", `"group.joined"`, `"group.merged"`, "has no schema"},
		{"envelope field", `"node":`, `"extra":1,"node":`, "undocumented fields: .extra"},
		{"payload field", `"locked":`, `"extra":1,"locked":`, "undocumented fields: .payload.extra"},
		{"field of a nullable object", `"by":{`, `"by":{"extra":1,`, "undocumented fields: .payload.by.extra"},
		{"field of an array item", `"role":`, `"extra":1,"role":`, "undocumented fields: .payload.participants[].extra"},
		{"missing field", `"locked":false,`, ``, "doesn't match"},
		{"wrong type", `"locked":false`, `"locked":"no"`, "doesn't match"},
		{"unknown enum value", `"reason":"new"`, `"reason":"merged"`, "doesn't match"},
	} {
		err := schema.Validate([]byte(strings.Replace(example, tc.old, tc.replacement, 1)))
		if err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: got %v, want an error with %q", tc.name, err, tc.want)
		}
	}
	if err := schema.Validate([]byte(strings.Replace(example, `"metadata":{`, `"metadata":{"tenant":"shop"`, 1))); err != nil {
		t.Errorf("metadata: got %v, want any name to be accepted", err)
	}
}
