package endtoend_test

import (
	"sync"
	"testing"

	"session-manager/bench/testkit/eventschema"
)

var loadEventSchema = sync.OnceValues(func() (*eventschema.Schema, error) { return eventschema.Load("../../router/openapi.yaml") })

// checkEvent fails the test unless the OpenAPI document describes every field of an event. All webhook endpoints and stream readers in
// this package call it. It is safe to call from any goroutine.
func checkEvent(t *testing.T, body []byte) {
	t.Helper()
	schema, err := loadEventSchema()
	if err == nil {
		err = schema.Validate(body)
	}
	if err != nil {
		t.Errorf("%v\nevent: %.2000s", err, body)
	}
}
