package emulator

import (
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/phone"
	"session-manager/node/lib/testwait"
)

const (
	ana  = "5491100000001"
	beto = "5491100000002"
	caro = "5491100000003"
)

func textMessage(text string) *waE2E.Message { return &waE2E.Message{Conversation: proto.String(text)} }

func userJID(number string) types.JID { return types.NewJID(number, types.DefaultUserServer) }

// inboxOf waits until a phone's inbox has at least n messages, and returns it.
func inboxOf(t *testing.T, e *Emulator, number string, n int) []phone.Message {
	t.Helper()
	var inbox []phone.Message
	testwait.Eventually(t, "inbox of "+number, func() bool {
		inbox, _ = e.Inbox(number)
		return len(inbox) >= n
	})
	return inbox
}

func TestMessagesGoBothWays(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)

	sent, err := c.SendMessage(t.Context(), userJID(beto), textMessage("hola"))
	if err != nil {
		t.Fatal(err)
	}
	inbox := inboxOf(t, e, beto, 1)
	got := inbox[0]
	if got.ID != sent.ID || got.Text != "hola" || got.From != ana || got.FromDevice != ana+":1@s.whatsapp.net" || got.Copies != 1 {
		t.Fatalf("inbox: %+v", got)
	}
	await(c, func(r *events.Receipt) bool { return r.MessageIDs[0] == sent.ID && r.Sender.Device == 0 })
	testwait.Eventually(t, "the copy on the sender's phone", func() bool {
		own, _ := e.Sent(ana)
		return len(own) == 1 && own[0].Text == "hola" && own[0].To == beto
	})

	id, err := e.SendMessage(beto, ana, "qué tal")
	if err != nil {
		t.Fatal(err)
	}
	m := await(c, func(m *events.Message) bool { return m.Info.ID == id })
	if m.Message.GetConversation() != "qué tal" || m.Info.SenderAlt.User != beto || m.Info.PushName != "phone "+beto {
		t.Fatalf("message: %+v", m.Info)
	}
	testwait.Eventually(t, "the queue to be empty", func() bool { return e.Devices()[0].Queued == 0 })
	s := e.Stats()
	if s.Messages != 2 || s.Duplicates+s.Undecryptable+s.RatchetForks+s.Overlaps+s.Conflicts+s.Unknown != 0 || s.Logins != 1 {
		t.Fatalf("stats: %+v; events: %+v", s, e.Events(0))
	}
}
