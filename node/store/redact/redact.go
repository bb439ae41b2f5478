// Package redact removes a person from stored events. Events about the person must be deleted. In other events, such
// as a group's roster or a reply to the person's message, only the references to the person are removed.
package redact

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"session-manager/node/address"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// Redactor finds and removes one person, by phone number and LID.
type Redactor struct {
	names  map[string]bool // the addresses as they appear in payloads
	digits []string        // the digits of the phone number and the LID
}

// New returns the person with a phone number and a LID, both as digits. One of them may be "".
func New(phone, lid string) Redactor {
	p := Redactor{names: make(map[string]bool)}
	if phone != "" {
		p.names[phone], p.names[phone+address.PhoneSuffix] = true, true
		p.digits = append(p.digits, phone)
	}
	if lid != "" {
		p.names[lid+address.LIDSuffix] = true
		p.digits = append(p.digits, lid)
	}
	return p
}

// Digits returns the person's phone number and LID, as far as they are known. An event without them needs no redaction.
func (p *Redactor) Digits() []string { return p.digits }

// AppearsIn reports whether a payload mentions the person.
func (p *Redactor) AppearsIn(payload []byte) bool {
	return slices.ContainsFunc(textsOf(payload), func(text string) bool { return p.redactText(text) != text })
}

// Candidates returns the JIDs of everyone whom an event may mention: each number in its payload and its protobuf message, both as a phone
// number and as a LID.
func Candidates(payload, message []byte) (jids []string) {
	for _, text := range append(textsOf(payload), string(message)) {
		for _, number := range longDigitRun.FindAllString(text, -1) {
			number = strings.TrimPrefix(number, "00")
			jids = append(jids, address.Phone(number), address.LID(number))
		}
	}
	return jids
}

// longDigitRun matches the numbers that are long enough to be an address.
var longDigitRun = regexp.MustCompile(`[0-9]{5,}`)

// textsOf returns the strings in a payload. It decodes them, because an escape sequence may end in a digit.
func textsOf(payload []byte) (texts []string) {
	d := json.NewDecoder(bytes.NewReader(payload))
	d.UseNumber()
	for {
		token, err := d.Token()
		if err != nil {
			return texts
		}
		if text, ok := token.(string); ok {
			texts = append(texts, text)
		}
	}
}

// placeholder replaces the person's numbers in a text.
const placeholder = "…"

var digitRun = regexp.MustCompile(`[0-9]+`)

// redactText replaces the person's numbers, also after the dialing prefix 00, unless they are part of a longer number.
func (p *Redactor) redactText(text string) string {
	return digitRun.ReplaceAllStringFunc(text, func(number string) string {
		if slices.Contains(p.digits, strings.TrimPrefix(number, "00")) {
			return placeholder
		}
		return number
	})
}

// RedactEvent returns the payload of an event without the person. about is true if the event is about the person, and
// must be deleted instead.
func (p *Redactor) RedactEvent(payload []byte) (redacted []byte, about bool) {
	d := json.NewDecoder(bytes.NewReader(payload))
	d.UseNumber()
	var event map[string]any
	if d.Decode(&event) != nil {
		return payload, false
	}
	refers, quoted, members := event["refers_to"], event["reply_to"], length(event["participants"])
	if _, ok := p.redactValue(event); !ok {
		return nil, true
	}
	if refers != nil && event["refers_to"] == nil { // a reaction to the person's message
		return nil, true
	}
	if members > 0 && length(event["participants"]) == 0 { // the person was the only participant
		return nil, true
	}
	if quoted != nil && event["reply_to"] == nil && event["type"] != "product" { // the product was copied from the person's message
		delete(event, "product")
	}
	redacted, err := json.Marshal(event)
	if err != nil {
		return payload, false // impossible, as it was just unmarshalled
	}
	return redacted, false
}

func length(value any) int {
	list, _ := value.([]any)
	return len(list)
}

// identifyingFields are the fields that say whom an object in a payload is about.
var identifyingFields = []string{"chat", "from", "sender", "phone", "lid"}

// redactValue removes the person from a JSON value. ok is false if nothing is left.
func (p *Redactor) redactValue(value any) (redacted any, ok bool) {
	switch v := value.(type) {
	case string:
		return p.redactText(v), !p.names[v]
	case []any:
		kept := v[:0]
		for _, item := range v {
			if item, ok := p.redactValue(item); ok {
				kept = append(kept, item)
			}
		}
		return kept, true
	case map[string]any:
		for _, name := range identifyingFields {
			if text, isText := v[name].(string); isText && p.names[text] {
				return nil, false
			}
		}
		for name, item := range v {
			if v[name], ok = p.redactValue(item); !ok {
				v[name] = nil
			}
		}
	}
	return value, true
}

// RedactMessage returns a protobuf message without the person's quoted messages, mentions and numbers. It returns nil
// if the message cannot be parsed.
func (p *Redactor) RedactMessage(message []byte) []byte {
	var m waE2E.Message
	if proto.Unmarshal(message, &m) != nil {
		return nil
	}
	p.redactProto(m.ProtoReflect())
	redacted, err := proto.Marshal(&m)
	if err != nil {
		return nil
	}
	return redacted
}

func (p *Redactor) redactProto(m protoreflect.Message) {
	if info, ok := m.Interface().(*waE2E.ContextInfo); ok && p.names[info.GetParticipant()] {
		info.Participant, info.StanzaID, info.QuotedMessage = nil, nil, nil
	}
	m.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch {
		case field.IsMap():
		case field.IsList() && field.Message() != nil:
			for i := range value.List().Len() {
				p.redactProto(value.List().Get(i).Message())
			}
		case field.IsList() && field.Kind() == protoreflect.StringKind:
			list := m.NewField(field).List()
			for i := range value.List().Len() {
				if text := value.List().Get(i).String(); !p.names[text] {
					list.Append(protoreflect.ValueOfString(p.redactText(text)))
				}
			}
			m.Set(field, protoreflect.ValueOfList(list))
		case field.IsList():
		case field.Message() != nil:
			p.redactProto(value.Message())
		case field.Kind() == protoreflect.StringKind:
			m.Set(field, protoreflect.ValueOfString(p.redactText(value.String())))
		}
		return true
	})
}
