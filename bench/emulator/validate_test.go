package emulator

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
)

// Phones display these messages, but report the defects that a user would notice.
func TestPhonesReportMessageProblems(t *testing.T) {
	t.Parallel()
	var offset atomic.Int64
	e := start(t, Options{Now: func() time.Time { return time.Now().Add(time.Duration(offset.Load())) }})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	to := userJID(beto)
	lid := server.LIDOf(beto)
	mention := func(text string) *waE2E.Message {
		return &waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{Text: &text,
			ContextInfo: &waE2E.ContextInfo{MentionedJID: []string{lid + "@lid"}}}}
	}
	card := func(tel string) *waE2E.Message {
		return &waE2E.Message{ContactMessage: &waE2E.ContactMessage{Vcard: proto.String("BEGIN:VCARD\nFN:Eva\nTEL" + tel + "\nEND:VCARD")}}
	}
	secretless := c.BuildPollCreation("¿?", []string{"a", "b"}, 1)
	secretless.MessageContextInfo = nil
	keyed := c.BuildPollCreation("¿?", []string{"a", "b"}, 1)
	keyed.MessageContextInfo.MessageSecret = random(16)
	link := func(preview []byte) *waE2E.Message {
		return &waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{Text: proto.String("https://x.invalid"), JPEGThumbnail: preview}}
	}
	for _, k := range []struct {
		message *waE2E.Message
		problem string
	}{
		{mention("hola @" + lid), ""},
		{mention("hola @" + beto), "the text has no @" + lid},
		{card(";waid=5491100000009:+54 9 11 0000-0009"), ""},
		{card(":+54 9 11 0000-0009"), "without waid"},
		{c.BuildPollCreation("¿?", []string{"a", "b"}, 1), ""},
		{c.BuildPollCreation("¿?", []string{"a", "b", "a"}, 1), "equal options"},
		{c.BuildPollCreation("¿?", strings.Split("abcdefghijklm", ""), 1), "13 options"},
		{c.BuildPollCreation("¿?", []string{"a", strings.Repeat("ñ", 101)}, 1), "an option of 101 characters"},
		{c.BuildPollCreation(strings.Repeat("ñ", 256), []string{"a", strings.Repeat("ñ", 100)}, 1), "a name of 256 characters"},
		{secretless, "a messageSecret of 0 bytes"},
		{keyed, "a messageSecret of 16 bytes"},
		{link(thumbnail(t)), ""},
		{link(random(20_000)), "jpegThumbnail is no JPEG; jpegThumbnail of 20000 bytes"},
	} {
		got := awaitInbox(t, e, beto, sendMessage(t, c, to, k.message), nil)
		if (got.Problem == "") != (k.problem == "") || !strings.Contains(got.Problem, k.problem) {
			t.Errorf("%v: %q, want %q", k.message, got.Problem, k.problem)
		}
	}

	group, err := e.AddGroup("los dos", []string{ana, beto})
	if err != nil {
		t.Fatal(err)
	}
	g, _ := types.ParseJID(group)
	byNumber := mention("hola @" + beto)
	byNumber.ExtendedTextMessage.ContextInfo.MentionedJID = []string{to.String()}
	if got := awaitInbox(t, e, beto, sendMessage(t, c, to, byNumber), nil); got.Problem != "" {
		t.Errorf("mention by number in a direct chat: got problem %q, want none", got.Problem)
	}
	if got := awaitInbox(t, e, beto, sendMessage(t, c, g, byNumber), nil); !strings.Contains(got.Problem, "by number") {
		t.Errorf("mention by number in a group: got problem %q, want \"by number\"", got.Problem)
	}
	if got := awaitInbox(t, e, beto, sendMessage(t, c, g, mention("hola @"+lid)), nil); got.Problem != "" {
		t.Errorf("mention by LID in a group: got problem %q, want none", got.Problem)
	}

	id := sendMessage(t, c, to, textMessage("uno"))
	awaitInbox(t, e, beto, id, nil)
	offset.Store(int64(14 * time.Minute))
	sendMessage(t, c, to, c.BuildEdit(to, id, textMessage("dos")))
	awaitInbox(t, e, beto, id, func(m phone.Message) bool { return m.Text == "dos" && m.Problem == "" })
	offset.Store(int64(16 * time.Minute))
	sendMessage(t, c, to, c.BuildEdit(to, id, textMessage("tres")))
	awaitInbox(t, e, beto, id, func(m phone.Message) bool { return m.Text == "dos" && strings.Contains(m.Problem, "15m") })

	if err := e.SetTimer(beto, phone.TimerRequest{To: ana, Seconds: 86_400}); err != nil {
		t.Fatal(err)
	}
	if got := awaitInbox(t, e, beto, sendMessage(t, c, to, textMessage("hola")), nil); !strings.Contains(got.Problem, "without expiration") {
		t.Errorf("%q", got.Problem)
	}
}
