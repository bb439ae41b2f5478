package emulator

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/phone"
)

// postMessage sends a message from a phone through the control API, and waits until the client and ana's phone have it.
// It returns the ID and the inbox entry.
func postMessage(t *testing.T, e *Emulator, c *client, from, body string) (string, phone.Message) {
	t.Helper()
	status, resp := call(t, e, "POST", "/phones/"+from+"/messages", body)
	if status != 200 {
		t.Fatal(status, resp)
	}
	id := strings.Split(resp, `"`)[3]
	awaitID(c, id)
	return id, awaitInbox(t, e, ana, id, nil)
}

func TestPhonesSendLocationsContactsAndMentions(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro)
	c := pair(t, e, ana)
	question, err := e.SendMessage(beto, ana, "¿dónde?")
	if err != nil {
		t.Fatal(err)
	}
	awaitInbox(t, e, ana, question, nil)

	id, place := postMessage(t, e, c, beto, `{"to":"`+ana+`","type":"location","latitude":-34.6,"longitude":-58.4,"name":"Obelisco",
		"address":"Av. 9 de Julio","reply_to":"`+question+`"}`)
	obelisk := phone.Location{Latitude: -34.6, Longitude: -58.4, Name: "Obelisco", Address: "Av. 9 de Julio"}
	if place.Type != "location" || *place.Location != obelisk ||
		*place.ReplyTo != (phone.ReplyTo{ID: question, Sender: beto, Text: "¿dónde?"}) {
		t.Fatalf("%+v", place)
	}
	if l := awaitID(c, id).Message.GetLocationMessage(); l.GetDegreesLatitude() != -34.6 || l.GetContextInfo().GetStanzaID() != question {
		t.Fatalf("%+v", l)
	}
	id, cards := postMessage(t, e, c, beto, `{"to":"`+ana+`","type":"contact","contacts":[
		{"name":"Caro","phone":"+`+caro+`"},{"name":"Ana","phone":"`+ana+`"}]}`)
	if cards.Type != "contact" || len(cards.Contacts) != 2 || cards.Contacts[0].Name != "Caro" || cards.Contacts[0].Phone != caro {
		t.Fatalf("%+v", cards)
	}
	if a := awaitID(c, id).Message.GetContactsArrayMessage(); len(a.GetContacts()) != 2 {
		t.Fatalf("%+v", a)
	}
	id, text := postMessage(t, e, c, beto, `{"to":"`+ana+`","text":"@`+ana+` mirá","mentions":["`+ana+`","all"]}`)
	if text.Type != "text" || text.Text != "@"+ana+" mirá" || !slices.Equal(text.Mentions, []string{ana, "all"}) {
		t.Fatalf("%+v", text)
	}
	if m := awaitID(c, id).Message.GetExtendedTextMessage(); m.GetContextInfo().GetMentionedJID()[0] != lidJID(ana).String() {
		t.Fatalf("%+v", m)
	}
	for body, wantText := range map[string]string{
		`{"to":"` + ana + `","type":"location","latitude":91}`:                      "place",
		`{"to":"` + ana + `","type":"contact"}`:                                     "contacts",
		`{"to":"` + ana + `","type":"contact","contacts":[{"name":"x"}]}`:           "vcard",
		`{"to":"` + ana + `","type":"poll","poll":{"name":"x","options":["solo"]}}`: "options",
		`{"to":"` + ana + `","text":"x","reply_to":"UNKNOWN"}`:                      "UNKNOWN",
		`{"to":"` + ana + `","text":"x","mentions":["5490000000000"]}`:              "5490000000000",
	} {
		if status, resp := call(t, e, "POST", "/phones/"+beto+"/messages", body); status/100 != 4 || !strings.Contains(resp, wantText) {
			t.Errorf("%s: %d %s", body, status, resp)
		}
	}
}

// Phones and clients create polls and vote in each other's.
func TestPolls(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	group, err := e.AddGroup("los dos", []string{ana, beto})
	if err != nil {
		t.Fatal(err)
	}
	g, _ := types.ParseJID(group)
	c := pair(t, e, ana)
	options := []string{"sí", "no", "quizás"}
	for chat, to := range map[string]types.JID{ana: lidJID(beto), group: g} {
		for _, selectable := range []int{1, 2} {
			question := phone.Poll{Name: "¿vamos?", Options: options, Selectable: selectable}
			id, err := e.Write(beto, phone.SendRequest{To: chat, Type: "poll", Poll: &question})
			if err != nil {
				t.Fatal(err)
			}
			poll := awaitID(c, id)
			vote, err := c.BuildPollVote(t.Context(), &poll.Info, options[:selectable])
			if err != nil {
				t.Fatal(err)
			}
			got := awaitInbox(t, e, beto, sendMessage(t, c, to, vote), nil)
			if got.Type != "vote" || got.ReplyTo.ID != id ||
				!reflect.DeepEqual(got.Poll.Votes, []phone.Vote{{From: ana, Options: options[:selectable]}}) {
				t.Fatalf("%+v", got)
			}
		}
		id := sendMessage(t, c, to, c.BuildPollCreation("¿y vos?", options, 1))
		awaitInbox(t, e, beto, id, nil)
		voted, err := e.Vote(beto, phone.SendRequest{ID: id, Options: options[1:2]})
		if err != nil {
			t.Fatal(err)
		}
		plain, err := c.DecryptPollVote(t.Context(), awaitID(c, voted))
		if err != nil || !reflect.DeepEqual(plain.GetSelectedOptions(), whatsmeow.HashPollOptions(options[1:2])) {
			t.Fatal(plain, err)
		}
		// Ana's phone shows the vote on the poll.
		awaitSentCopy(t, e, ana, id, func(m phone.SentCopy) bool {
			return m.Poll != nil && reflect.DeepEqual(m.Poll.Votes, []phone.Vote{{From: beto, Options: options[1:2]}})
		})
		if _, err := e.Vote(beto, phone.SendRequest{ID: id, Options: []string{"otra"}}); err == nil {
			t.Fatal("a vote for an unknown option was accepted")
		}
	}
}

// Newer phones encrypt an edit with the secret of its target message.
func TestPhonesSendEncryptedEdits(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	id, err := e.SendMessage(beto, ana, "hola")
	if err != nil {
		t.Fatal(err)
	}
	awaitID(c, id)
	edit, err := e.Edit(beto, phone.SendRequest{ID: id, Text: "chau", Encrypted: true})
	if err != nil {
		t.Fatal(err)
	}
	encrypted := awaitID(c, edit)
	if target := encrypted.Message.GetSecretEncryptedMessage().GetTargetMessageKey(); target.GetID() != id {
		t.Fatalf("%+v", encrypted.Message)
	}
	plain, err := c.DecryptSecretEncryptedMessage(t.Context(), encrypted)
	if err != nil || plain.GetProtocolMessage().GetEditedMessage().GetConversation() != "chau" {
		t.Fatal(plain, err)
	}
	awaitInbox(t, e, ana, id, func(m phone.Message) bool { return m.Edited && m.Text == "chau" })
}
