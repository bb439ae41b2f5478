package emulator

import (
	"errors"
	"reflect"
	"slices"
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/node/lib/testwait"
)

// sendMessage sends a message from a client and returns its ID.
func sendMessage(t *testing.T, c *client, to types.JID, m *waE2E.Message) string {
	t.Helper()
	sent, err := c.SendMessage(t.Context(), to, m)
	if err != nil {
		t.Fatal(err)
	}
	return sent.ID
}

// awaitInbox waits until a phone's inbox has a matching entry with the given ID. A nil match accepts any.
func awaitInbox(t *testing.T, e *Emulator, number, id string, match func(phone.Message) bool) phone.Message {
	t.Helper()
	var out phone.Message
	testwait.Eventually(t, "message "+id+" on phone "+number, func() bool {
		inbox, err := e.Inbox(number)
		i := slices.IndexFunc(inbox, func(m phone.Message) bool { return m.ID == id })
		if err != nil || i < 0 {
			return false
		}
		out = inbox[i]
		return match == nil || match(out)
	})
	return out
}

// awaitSentCopy is like awaitInbox for the messages that a phone lists as sent.
func awaitSentCopy(t *testing.T, e *Emulator, number, id string, match func(phone.SentCopy) bool) phone.SentCopy {
	t.Helper()
	var out phone.SentCopy
	testwait.Eventually(t, "message "+id+" as sent on phone "+number, func() bool {
		sent, err := e.Sent(number)
		i := slices.IndexFunc(sent, func(m phone.SentCopy) bool { return m.ID == id })
		if err != nil || i < 0 {
			return false
		}
		out = sent[i]
		return match == nil || match(out)
	})
	return out
}

// A phone lists its linked device's group message as sent, and applies later changes to it.
func TestOwnGroupMessageIsListedAsSent(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	name, err := e.AddGroup("los dos", []string{beto, ana})
	if err != nil {
		t.Fatal(err)
	}
	g, _ := types.ParseJID(name)
	c := pair(t, e, ana)
	id := sendMessage(t, c, g, textMessage("a todos"))
	if got := awaitSentCopy(t, e, ana, id, nil); got.To != name || got.Text != "a todos" || got.FromDevice != ana+":1@s.whatsapp.net" {
		t.Fatalf("%+v", got)
	}
	if got := awaitInbox(t, e, beto, id, nil); got.Chat != name || got.From != ana {
		t.Fatalf("%+v", got)
	}
	lid := types.NewJID(server.LIDOf(ana), types.HiddenUserServer)
	sendMessage(t, c, g, c.BuildReaction(g, lid, id, "👍"))
	sendMessage(t, c, g, c.BuildEdit(g, id, textMessage("a los dos")))
	awaitSentCopy(t, e, ana, id, func(m phone.SentCopy) bool { return m.Edited && m.Text == "a los dos" && len(m.Reactions) == 1 })
	awaitInbox(t, e, beto, id, func(m phone.Message) bool { return m.Edited && m.Text == "a los dos" && len(m.Reactions) == 1 })
	sendMessage(t, c, g, c.BuildRevoke(g, types.EmptyJID, id))
	awaitSentCopy(t, e, ana, id, func(m phone.SentCopy) bool { return m.Revoked && m.Text == "" })
	if inbox, err := e.Inbox(ana); err != nil || len(inbox) != 0 {
		t.Fatalf("the sender's phone lists the message as received: %+v %v", inbox, err)
	}
	if sent, err := e.Sent(ana); err != nil || len(sent) != 1 {
		t.Fatalf("%+v %v", sent, err)
	}
}

// In a group with one member, messages still go between the phone and its linked device.
func TestSingleMemberGroup(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	name, err := e.AddGroup("sola", []string{ana, ana})
	if err != nil {
		t.Fatal(err)
	}
	g, _ := types.ParseJID(name)
	if _, err := e.Write(ana, phone.SendRequest{To: name, Text: "nadie"}); !errors.Is(err, server.ErrConflict) {
		t.Fatal(err)
	}
	c := pair(t, e, ana)
	id := sendMessage(t, c, g, textMessage("para mí"))
	awaitSentCopy(t, e, ana, id, func(m phone.SentCopy) bool { return m.To == name && m.Text == "para mí" })
	if id, err = e.Write(ana, phone.SendRequest{To: name, Text: "del teléfono"}); err != nil {
		t.Fatal(err)
	}
	if m := awaitID(c, id); !m.Info.IsFromMe || m.Message.GetConversation() != "del teléfono" {
		t.Fatalf("%+v", m.Info)
	}
	if s := e.Stats(); s.Empty+s.Undecryptable != 0 || s.Messages != 2 {
		t.Fatalf("%+v", s)
	}
}

func TestReactionsEditsAndRevocationsUpdateInbox(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	to := userJID(beto)
	own := types.NewJID(server.LIDOf(ana), types.HiddenUserServer)
	id := sendMessage(t, c, to, textMessage("hola"))
	if got := awaitInbox(t, e, beto, id, nil); got.Type != "text" || got.Reactions != nil || got.Edited || got.Revoked {
		t.Fatalf("%+v", got)
	}
	for _, emoji := range []string{"👍", "❤", ""} {
		want := []phone.Reaction{}
		if emoji != "" {
			want = []phone.Reaction{{From: ana, Emoji: emoji}}
		}
		sendMessage(t, c, to, c.BuildReaction(to, own, id, emoji))
		awaitInbox(t, e, beto, id, func(m phone.Message) bool { return reflect.DeepEqual(m.Reactions, want) })
	}
	sendMessage(t, c, to, c.BuildEdit(to, id, textMessage("chau")))
	awaitInbox(t, e, beto, id, func(m phone.Message) bool { return m.Edited && m.Text == "chau" })
	sendMessage(t, c, to, c.BuildRevoke(to, types.EmptyJID, id))
	awaitInbox(t, e, beto, id, func(m phone.Message) bool { return m.Revoked && m.Text == "" })
	if inbox, err := e.Inbox(beto); err != nil || len(inbox) != 1 {
		t.Fatalf("%+v %v", inbox, err)
	}
	awaitSentCopy(t, e, ana, id, func(m phone.SentCopy) bool { return m.Revoked }) // on the sender's phone too

	// A change to the phone's own message is a separate inbox entry.
	mine, err := e.SendMessage(beto, ana, "de mi parte")
	if err != nil {
		t.Fatal(err)
	}
	awaitID(c, mine)
	reaction := sendMessage(t, c, to, c.BuildReaction(to, types.NewJID(server.LIDOf(beto), types.HiddenUserServer), mine, "😀"))
	got := awaitInbox(t, e, beto, reaction, nil)
	if got.Type != "reaction" || got.Text != "😀" || got.ReplyTo == nil || *got.ReplyTo != (phone.ReplyTo{ID: mine, Sender: beto}) {
		t.Fatalf("%+v", got)
	}
}

func TestUnauthorizedEditsAndRevocationsAreIgnored(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro)
	name, err := e.AddGroup("los tres", []string{beto, ana, caro})
	if err != nil {
		t.Fatal(err)
	}
	g, _ := types.ParseJID(name)
	a, c := pair(t, e, ana), pair(t, e, caro)
	id := sendMessage(t, a, g, textMessage("de Ana"))
	awaitInbox(t, e, beto, id, nil)
	author := types.NewJID(server.LIDOf(ana), types.HiddenUserServer)
	edit := c.BuildEdit(g, id, textMessage("nunca lo dije"))
	edit.EditedMessage.Message.ProtocolMessage.Key = c.BuildMessageKey(g, author, id)
	awaitKind(t, e, referee.KindClientError, sendMessage(t, c, g, edit))
	awaitKind(t, e, referee.KindClientError, sendMessage(t, c, g, c.BuildRevoke(g, author, id)))
	if got := awaitInbox(t, e, beto, id, nil); got.Text != "de Ana" || got.Edited || got.Revoked {
		t.Fatalf("%+v", got)
	}
	// An admin can revoke any message.
	admin := pair(t, e, beto)
	sendMessage(t, admin, g, admin.BuildRevoke(g, author, id))
	awaitInbox(t, e, caro, id, func(m phone.Message) bool { return m.Revoked })
}

func TestEarlyEditIsAppliedWhenMessageArrives(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	to := userJID(beto)
	early := sendMessage(t, c, to, c.BuildEdit(to, "LATER", textMessage("ya corregido")))
	if got := awaitInbox(t, e, beto, early, nil); got.Type != "edit" || got.Text != "ya corregido" || got.ReplyTo.ID != "LATER" {
		t.Fatalf("%+v", got)
	}
	if _, err := c.SendMessage(t.Context(), to, textMessage("errado"), extra("LATER")); err != nil {
		t.Fatal(err)
	}
	awaitInbox(t, e, beto, "LATER", func(m phone.Message) bool { return m.Edited && m.Text == "ya corregido" })
}
