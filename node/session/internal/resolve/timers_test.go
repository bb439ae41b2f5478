package resolve

import (
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
)

// Each kind of message has its own field for the timer. Messages that change another one have none, and an existing
// timer stays.
func TestSetExpirationHandlesEachMessageType(t *testing.T) {
	set := time.Unix(1_800_000_000, 0)
	day := account.ChatTimer{Seconds: 86_400, SetAt: set}
	own := &waE2E.ContextInfo{Expiration: proto.Uint32(5)}
	document := &waE2E.Message{DocumentMessage: &waE2E.DocumentMessage{}}
	for name, c := range map[string]struct {
		message *waE2E.Message
		want    uint32
	}{
		"text":          {&waE2E.Message{Conversation: proto.String("hola")}, 86_400},
		"image":         {&waE2E.Message{ImageMessage: &waE2E.ImageMessage{}}, 86_400},
		"with caption":  {&waE2E.Message{DocumentWithCaptionMessage: &waE2E.FutureProofMessage{Message: document}}, 86_400},
		"own timer":     {&waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{ContextInfo: own}}, 5},
		"reaction":      {&waE2E.Message{ReactionMessage: &waE2E.ReactionMessage{}}, 0},
		"with a secret": {&waE2E.Message{Conversation: proto.String("x"), MessageContextInfo: &waE2E.MessageContextInfo{}}, 86_400},
	} {
		SetExpiration(c.message, day)
		if got, _ := timerOf(c.message, set.Add(time.Hour)); got.Seconds != c.want {
			t.Errorf("%s: got %d s, want %d", name, got.Seconds, c.want)
		}
	}
	plain := &waE2E.Message{Conversation: proto.String("hola")}
	if SetExpiration(plain, account.ChatTimer{}); plain.GetConversation() != "hola" {
		t.Error("a text to a chat without a timer was modified")
	}
	late := &waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{ContextInfo: &waE2E.ContextInfo{
		Expiration: proto.Uint32(5), EphemeralSettingTimestamp: proto.Int64(set.Add(time.Hour).Unix()),
	}}}
	if got, _ := timerOf(late, set); !got.SetAt.Equal(set) {
		t.Errorf("a message sent at %v set a timer at the later time %v", set, got.SetAt)
	}
}

// The timer comes from the same content as the event, so a status doesn't set it and the message inside a template does.
func TestTimerIsReadFromTheShownContent(t *testing.T) {
	info := &waE2E.ContextInfo{Expiration: proto.Uint32(5)}
	text := &waE2E.FutureProofMessage{Message: &waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{ContextInfo: info}}}
	template := &waE2E.TemplateMessage{Format: &waE2E.TemplateMessage_InteractiveMessageTemplate{
		InteractiveMessageTemplate: &waE2E.InteractiveMessage{ContextInfo: info},
	}}
	for m, want := range map[*waE2E.Message]uint32{
		{SpoilerMessage: text}: 5, {TemplateMessage: template}: 5, {StatusMentionMessage: text}: 0,
	} {
		if got, _ := timerOf(m, time.Now()); got.Seconds != want {
			t.Errorf("%v: got %d s, want %d", m, got.Seconds, want)
		}
	}
}
