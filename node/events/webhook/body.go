package webhook

import (
	"cmp"
	"encoding/json"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/events"
	"session-manager/node/ownership"
	"session-manager/node/payload"
)

// bodyOf returns the request body for an event.
func bodyOf(h *hook, c ownership.Cliente, e *account.Event) ([]byte, error) {
	switch h.Format {
	case account.FormatHub:
		text, _ := hubText(e)
		text.Cliente, text.Timestamp = c, e.At.Unix()
		return json.Marshal(text)
	case account.FormatCloud:
		return cloudapi.Body(&h.Webhook, c, e)
	}
	return json.Marshal(eventBody{events.NewEnvelope(c, e, h.Metadata), e.Name, withoutLarge(e.Payload)})
}

// maxRepeated is the size in bytes up to which a value of the payload also stands in data.
const maxRepeated = 16 << 10

// eventBody is an envelope that also has the fields of Standard Webhooks, whose receivers look for type and data.
type eventBody struct {
	events.Envelope
	Type string          `json:"type"`
	Data json.RawMessage `json:"data"` // the payload without its large values
}

// withoutLarge returns a JSON value without the texts and lists larger than maxRepeated, or nil if it is one itself.
func withoutLarge(value json.RawMessage) json.RawMessage {
	if len(value) <= maxRepeated {
		return value
	}
	var fields map[string]json.RawMessage
	if json.Unmarshal(value, &fields) != nil { // a text or a list
		return nil
	}
	for name, field := range fields {
		if fields[name] = withoutLarge(field); fields[name] == nil {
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

// hubText returns the sender and the text of an event, or false if it isn't an incoming message that a text can stand in for. The hub
// knows only private chats and would answer a group message in private, so group messages are left out. So is imported history, which
// the format can't mark as old.
func hubText(e *account.Event) (body hubBody, ok bool) {
	if e.Name != "message" {
		return hubBody{}, false
	}
	var p struct {
		From    string  `json:"from"`
		Phone   string  `json:"phone"`
		Type    string  `json:"type"`
		Text    *string `json:"text"`
		Caption *string `json:"caption"`
		IsGroup bool    `json:"is_group"`
		History bool    `json:"history"`
	}
	if json.Unmarshal(e.Payload, &p) != nil || !payload.StandsAsText(p.Type) || p.IsGroup || p.History {
		return hubBody{}, false
	}
	if p.Type == "product" { // a question about a product comes with the product's picture
		p.Text = cmp.Or(p.Text, p.Caption)
	}
	if p.Text == nil {
		return hubBody{}, false
	}
	return hubBody{From: cmp.Or(p.Phone, p.From), Message: *p.Text}, true
}
