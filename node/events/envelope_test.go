package events

import (
	"encoding/json"
	"testing"
	"time"

	"session-manager/node/account"
)

// Receivers rely on the field names, on every field being present, and on how an absent value is written.
func TestEnvelope(t *testing.T) {
	e := account.Event{ID: "evt_1", Sequence: 1042, Name: "message", At: time.Unix(1, 5_000_000).In(time.FixedZone("", 3600)), Node: "node2",
		Epoch: "1.77", Payload: []byte(`{"text":"hola"}`)}
	for want, change := range map[string]func(*account.Event){
		`{"id":"evt_1","event":"message","timestamp":"1970-01-01T00:00:01.005Z","cliente_id":51,"sequence":1042,"node":"node2",` +
			`"epoch":"1.77","metadata":{},"payload":{"text":"hola"}}`: func(*account.Event) {},
		`{"id":"evt_1","event":"session.qr","timestamp":"1970-01-01T00:00:01.005Z","cliente_id":51,"sequence":null,"node":"node2",` +
			`"epoch":"1.77","metadata":{},"payload":{"text":"hola"}}`: func(e *account.Event) { e.Sequence, e.Name = 0, "session.qr" },
	} {
		changed := e
		change(&changed)
		if text, err := json.Marshal(NewEnvelope(51, &changed, nil)); err != nil || string(text) != want {
			t.Errorf("got %s, %v\nwant %s", text, err, want)
		}
	}
}
