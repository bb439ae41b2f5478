package emulator

import (
	"reflect"
	"slices"
	"testing"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/node/lib/testwait"
)

// Linked devices get their phone's messages to a person, a group or itself as their own.
func TestLinkedDevicesReceivePhonesMessages(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	group, err := e.AddGroup("los dos", []string{ana, beto})
	if err != nil {
		t.Fatal(err)
	}
	g, _ := types.ParseJID(group)
	c := pair(t, e, ana)
	for to, chat := range map[string]types.JID{beto: lidJID(beto), group: g, ana: lidJID(ana)} {
		id, err := e.Write(ana, phone.SendRequest{To: to, Text: "del teléfono"})
		if err != nil {
			t.Fatal(err)
		}
		m := awaitID(c, id)
		if !m.Info.IsFromMe || m.Info.Chat != chat || m.Message.GetConversation() != "del teléfono" {
			t.Fatalf("to %s: %+v", to, m.Info)
		}
		if to == beto && m.Info.RecipientAlt != userJID(beto) {
			t.Fatalf("%+v", m.Info)
		}
		if to != ana {
			awaitInbox(t, e, beto, id, nil)
		}
	}
	testwait.Eventually(t, "the queue to be empty", func() bool { return e.Devices()[0].Queued == 0 })
	if s := e.Stats(); s.Undecryptable+s.Retries != 0 {
		t.Fatalf("%+v", s)
	}
}

// Linked devices can decrypt their phone's edits and votes, because they have the secret of every message.
func TestLinkedDevicesDecryptPhonesChanges(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	must := func(id string, err error) string {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return id
	}
	own := must(e.Write(ana, phone.SendRequest{To: beto, Text: "hola"}))
	awaitID(c, own)
	edit := awaitID(c, must(e.Edit(ana, phone.SendRequest{ID: own, Text: "chau", Encrypted: true})))
	plain, err := c.DecryptSecretEncryptedMessage(t.Context(), edit)
	if err != nil || plain.GetProtocolMessage().GetEditedMessage().GetConversation() != "chau" {
		t.Fatal(plain, err)
	}
	options := []string{"sí", "no"}
	poll := must(e.Write(beto, phone.SendRequest{To: ana, Type: "poll", Poll: &phone.Poll{Name: "¿vamos?", Options: options, Selectable: 1}}))
	awaitID(c, poll)
	vote, err := c.DecryptPollVote(t.Context(), awaitID(c, must(e.Vote(ana, phone.SendRequest{ID: poll, Options: options[:1]}))))
	if err != nil || !reflect.DeepEqual(vote.GetSelectedOptions(), whatsmeow.HashPollOptions(options[:1])) {
		t.Fatal(vote, err)
	}
}

// An offline device gets all kinds of missed events in their original order.
func TestMissedEventsArriveInOrder(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	group, err := e.AddGroup("los dos", []string{ana, beto})
	if err != nil {
		t.Fatal(err)
	}
	c := pair(t, e, ana)
	read := sendMessage(t, c, userJID(beto), textMessage("a leer"))
	awaitInbox(t, e, beto, read, nil)
	testwait.Eventually(t, "the queue to be empty", func() bool { return e.Devices()[0].Queued == 0 })
	c.disconnect()
	testwait.Eventually(t, "the device to disconnect", func() bool { return !e.Devices()[0].Connected })
	c.clearEvents()

	var want []string
	expect := func(id string, err error) string {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		want = append(want, id)
		return id
	}
	for range 3 {
		first := expect(e.Write(beto, phone.SendRequest{To: ana, Text: "uno"}))
		expect(e.React(beto, phone.SendRequest{ID: first, Emoji: "👍"}))
		expect(read, e.Read(beto, phone.ReadRequest{IDs: []string{read}}))
		expect(e.Write(ana, phone.SendRequest{To: beto, Text: "del teléfono"}))
		subject := "asunto " + first
		_, err = e.ChangeGroup(group, server.GroupChange{Subject: &subject})
		expect(subject, err)
		expect(e.Write(beto, phone.SendRequest{To: group, Text: "a todos"}))
		call, err := e.Call(beto, phone.CallRequest{To: ana})
		expect(call.ID, err)
		expect(e.Edit(beto, phone.SendRequest{ID: first, Text: "dos", Encrypted: true}))
		expect(e.Revoke(beto, phone.SendRequest{ID: first}))
	}
	c.connect()
	awaitID(c, want[len(want)-1])
	c.mu.Lock()
	defer c.mu.Unlock()
	var got []string
	for _, event := range c.seen {
		switch e := event.(type) {
		case *events.Message:
			if e.Message.SenderKeyDistributionMessage == nil {
				got = append(got, e.Info.ID)
			}
		case *events.Receipt:
			if e.Type == types.ReceiptTypeRead {
				got = append(got, e.MessageIDs...)
			}
		case *events.GroupInfo:
			got = append(got, e.Name.Name)
		case *events.CallOffer:
			got = append(got, e.CallID)
		}
	}
	if !slices.Equal(got, want) {
		t.Fatalf("got events\n%q, want\n%q", got, want)
	}
}
