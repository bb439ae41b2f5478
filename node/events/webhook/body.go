package webhook

import (
	"cmp"
	"encoding/json"

	"go.mau.fi/util/ptr"

	"session-manager/node/account"
	"session-manager/node/events"
	"session-manager/node/message"
	"session-manager/node/ownership"
	"session-manager/node/payload"
)

func encodeEvent(w *account.Webhook, c ownership.Cliente, e *account.Event) ([]byte, error) {
	return json.Marshal(eventBody{events.NewEnvelope(c, e, w.Metadata), e.Name, stripLargeValues(e.Payload)})
}

// maxDataValue is the size in bytes of the largest payload value that is duplicated in the data field.
const maxDataValue = 16 << 10

// eventBody is an envelope that also has the fields of Standard Webhooks, whose receivers look for type and data.
type eventBody struct {
	events.Envelope
	Type string          `json:"type"`
	Data json.RawMessage `json:"data"` // the payload without its large values
}

// stripLargeValues returns a JSON value without the strings and arrays larger than maxDataValue. It returns nil if the
// value itself is such a string or array.
func stripLargeValues(value json.RawMessage) json.RawMessage {
	if len(value) <= maxDataValue {
		return value
	}
	var fields map[string]json.RawMessage
	if json.Unmarshal(value, &fields) != nil { // a string or an array
		return nil
	}
	for name, field := range fields {
		if fields[name] = stripLargeValues(field); fields[name] == nil {
			delete(fields, name)
		}
	}
	value, _ = json.Marshal(fields) // can't fail: the fields were parsed
	return value
}

// hubBody is the request body of central-hub's /api/listener/incoming-message.
type hubBody struct {
	Cliente   ownership.Cliente `json:"cliente_id"`
	From      string            `json:"from"` // phone number in digits, or the JID if the number is hidden; POST /send accepts both
	Message   string            `json:"message"`
	Timestamp int64             `json:"timestamp"` // Unix seconds
}

func hubAccepts(_ *account.Webhook, e *account.Event) bool {
	_, ok := hubText(e)
	return ok
}

func encodeHub(_ *account.Webhook, c ownership.Cliente, e *account.Event) ([]byte, error) {
	body, _ := hubText(e)
	body.Cliente = c
	body.Timestamp = e.At.Unix()
	return json.Marshal(body)
}

func hubTestPayload(_, _ string) []byte {
	return []byte(`{"type":"text","phone":"0","text":"session-manager: webhook.test"}`)
}

// hubText returns the sender and the text of an event, or false if it isn't an incoming message that can be represented
// as text. The hub supports only private chats and would reply to a group message in private, so group messages are
// excluded. So is imported history, which the format can't mark as old.
func hubText(e *account.Event) (body hubBody, ok bool) {
	if e.Name != "message" {
		return hubBody{}, false
	}

	q := message.Parse(*e)
	if !payload.HasTextFallback(q.Type) || q.Group || q.History {
		return hubBody{}, false
	}
	if q.Type == "product" { // a question about a product comes with the product's picture
		q.Text = cmp.Or(q.Text, q.Caption)
	}
	if q.Text == nil {
		return hubBody{}, false
	}
	return hubBody{From: cmp.Or(ptr.Val(q.Phone), q.From), Message: *q.Text}, true
}
