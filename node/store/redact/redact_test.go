package redact

import (
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"
)

const (
	phone = "5491155550001"
	lid   = "900000000000007"
	other = `"phone":"5491155550008","lid":"900000000000008@lid"`
)

func TestRedactEvent(t *testing.T) {
	eva := New(phone, lid)
	const about = ""
	for _, c := range []struct{ name, payload, want string }{
		{"a message from the person",
			`{"id":"A","chat":"1@g.us","from":"5491155550001@s.whatsapp.net","phone":"5491155550001","text":"x"}`, about},
		{"a message to the person", `{"id":"A","chat":"5491155550001@s.whatsapp.net","from":"me@s.whatsapp.net","from_me":true}`, about},
		{"a message from before the number was known",
			`{"chat":"1@g.us","from":"900000000000007@lid","phone":null,"lid":"900000000000007@lid"}`, about},
		{"a reaction to the person's message", `{"from_me":true,"refers_to":{"id":"B","sender":"5491155550001@s.whatsapp.net"}}`, about},
		{"a reaction to another message", `{"refers_to":{"id":"B","sender":"2@lid"}}`, `{"refers_to":{"id":"B","sender":"2@lid"}}`},
		{"the person joins alone", `{"chat":"1@g.us","participants":[{"phone":"5491155550001","lid":null}]}`, about},
		{"the person joins with another", `{"chat":"1@g.us","participants":[{"phone":"5491155550001","lid":null},{` + other + `}]}`,
			`{"chat":"1@g.us","participants":[{"lid":"900000000000008@lid","phone":"5491155550008"}]}`},
		{"a change made by the person", `{"by":{"phone":"5491155550001","lid":null},"subject":"x"}`, `{"by":null,"subject":"x"}`},
		{"a receipt in a group", `{"ack":3,"by":"5491155550001@s.whatsapp.net","chat":"1@g.us","phone":null}`,
			`{"ack":3,"by":null,"chat":"1@g.us","phone":null}`},
		{"a reply to the person, with a mention",
			`{"mentions":["900000000000007@lid","2@lid"],"reply_to":{"id":"B","sender":"900000000000007@lid"},"text":"@900000000000007 hola"}`,
			`{"mentions":["2@lid"],"reply_to":null,"text":"@… hola"}`},
		{"a question that quotes the person's product", `{"product":{"title":"Cake"},"reply_to":{"sender":"900000000000007@lid"},"type":"text"}`,
			`{"reply_to":null,"type":"text"}`},
		{"another seller's product", `{"product":{"title":"Cake"},"reply_to":{"sender":"900000000000007@lid"},"type":"product"}`,
			`{"product":{"title":"Cake"},"reply_to":null,"type":"product"}`},
		{"buttons, a form and an ad that have the number",
			`{"buttons":[{"phone":"+5491155550001"}],"form":{"response_json":"{\"tel\":5491155550001}"},"referral":{"body":"wa.me/5491155550001"}}`,
			`{"buttons":[{"phone":"+…"}],"form":{"response_json":"{\"tel\":…}"},"referral":{"body":"wa.me/…"}}`},
		{"a longer number", `{"n":12345678901234567890,"text":"54911555500012"}`, `{"n":12345678901234567890,"text":"54911555500012"}`},
	} {
		got, isAbout := eva.RedactEvent([]byte(c.payload))
		if isAbout != (c.want == about) || string(got) != c.want {
			t.Errorf("%s: got %s, about the person: %v", c.name, got, isAbout)
		}
	}
	if eva.AppearsIn([]byte(`{"text":"54911555500012"}`)) || !eva.AppearsIn([]byte(`{"lid":"900000000000007@lid"}`)) {
		t.Error("want a match for the exact number only, not for a longer one")
	}
}

// Another person's message keeps its text, but loses its quote of the redacted person.
func TestRedactMessage(t *testing.T) {
	eva := New(phone, "")
	message, err := proto.Marshal(&waE2E.Message{ImageMessage: &waE2E.ImageMessage{
		Caption: proto.String("see +5491155550001"), MediaKey: []byte("key"),
		ContextInfo: &waE2E.ContextInfo{
			StanzaID: proto.String("B"), Participant: proto.String("5491155550001@s.whatsapp.net"), IsForwarded: proto.Bool(true),
			QuotedMessage: &waE2E.Message{Conversation: proto.String("her text")},
			MentionedJID:  []string{"5491155550001@s.whatsapp.net", "2@lid"},
		},
	}})
	if err != nil {
		t.Fatal(err)
	}
	var got waE2E.Message
	if err := proto.Unmarshal(eva.RedactMessage(message), &got); err != nil {
		t.Fatal(err)
	}
	image := got.GetImageMessage()
	if text := got.String(); strings.Contains(text, phone) || strings.Contains(text, "her text") {
		t.Errorf("%s", text)
	}
	if image.GetCaption() != "see +…" || string(image.GetMediaKey()) != "key" || !image.GetContextInfo().GetIsForwarded() ||
		len(image.GetContextInfo().GetMentionedJID()) != 1 {
		t.Errorf("%v", &got)
	}
}

func TestNumberIsRedactedAtAnyPositionOfAText(t *testing.T) {
	eva := New(phone, lid)
	for _, text := range []string{`call\n#`, `\t#`, `\u003c#\u003e`, `a\u0026#`, `_#_`, `tel#`, `#hs`, `# #`, `00#`} {
		payload := []byte(`{"text":"` + strings.ReplaceAll(text, "#", phone) + `"}`)
		if got, _ := eva.RedactEvent(payload); !eva.AppearsIn(payload) || strings.Contains(string(got), phone) {
			t.Errorf("%s: found: %v, redacted to %s", text, eva.AppearsIn(payload), got)
		}
	}
}
