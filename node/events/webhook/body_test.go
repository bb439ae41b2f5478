package webhook

import (
	"encoding/json"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/events"
)

// Receivers built on Standard Webhooks read type and data. The event and payload fields keep their exact bytes, and
// large values are not duplicated.
func TestBodyHasTheFieldsOfStandardWebhooks(t *testing.T) {
	long := strings.Repeat("a", 60_000)
	for payload, data := range map[string]string{
		`{"text":"hola","media":{"url":"/x"}}`:                             `{"text":"hola","media":{"url":"/x"}}`,
		`{"id":"A","text":"` + long + `"}`:                                 `{"id":"A"}`,
		`{"id":"A","media":{"content":"` + long + `","url":"/x"},"ack":1}`: `{"ack":1,"id":"A","media":{"url":"/x"}}`,
		`{"chat":"1@g.us","participants":["` + long + `","` + long + `"]}`: `{"chat":"1@g.us"}`,
	} {
		e := &account.Event{ID: "evt_1", Sequence: 7, Name: "message", Payload: []byte(payload)}
		before, err := json.Marshal(events.NewEnvelope(51, e, nil))
		if err != nil {
			t.Fatal(err)
		}
		body, err := encodeEvent(new(account.Webhook), 51, e)
		want := strings.TrimSuffix(string(before), "}") + `,"type":"message","data":` + data + "}"
		if err != nil || string(body) != want {
			t.Errorf("got %.200s…, %v\nwant %.200s…", body, err, want)
		}
	}
}
