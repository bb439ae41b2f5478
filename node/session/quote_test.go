package session

import (
	"encoding/json"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
)

// A reply quotes a message as the chat shows it now.
func TestRepliesQuoteWhatTheChatShows(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	w.addNeighbor()
	group := w.ofTwo()
	theirs := func(writing phone.Writing) string {
		writing.To = mine
		return w.receives(m, friend, writing)
	}
	photo := theirs(phone.Writing{Type: "image", Caption: "this one", File: &phone.Attachment{Data: picture(t)}})
	place := theirs(phone.Writing{Type: "location", Latitude: 1.5, Longitude: 2, Name: "Obelisco"})
	card := theirs(phone.Writing{Type: "contact", Contacts: []phone.Contact{{Name: "Eva", Phone: neighbor}}})
	edited := theirs(phone.Writing{Text: "at 5"})
	w.acts(m, w.emu.Edit, friend, phone.Writing{To: mine, ID: edited, Text: "at 6"}, account.EventEdited)
	w.acts(m, w.emu.Edit, friend, phone.Writing{To: mine, ID: edited, Text: "at 7", Encrypted: true}, account.EventEdited)
	deleted := theirs(phone.Writing{Type: "image", Caption: "my card", File: &phone.Attachment{Data: picture(t)}})
	w.acts(m, w.emu.Revoke, friend, phone.Writing{To: mine, ID: deleted}, account.EventRevoked)

	poll := w.kind(s, "poll", account.Message{To: friend, Poll: &account.Poll{Name: "When?", Options: []string{"now", "later"}}})
	invoice := w.kind(s, "invoice", account.Message{To: friend, Text: "May", File: fileOf("document", []byte("%PDF-1.4 hola"))})
	w.kind(s, "caption", changeOf(account.EditCaption, friend, invoice, "June"))
	price := w.kind(s, "price", account.Message{To: friend, Text: "price: 5"})
	theirs(phone.Writing{ID: price, Text: "price: 1"})
	w.storeChange(m, account.EventEdited, friend, friend, price, friend)
	w.storeChange(m, account.EventRevoked, friend, friend, price, friend)
	private := w.kind(s, "private", account.Message{To: neighbor, Text: "for Eva only"})
	mention := w.kind(s, "mention", account.Message{To: group, Text: "hi @" + friend, Mentions: []string{friend}})

	for name, c := range map[string]struct {
		chat   string
		of     account.Reference
		text   string
		quoted string // part of the JSON of what the phone shows; "" for a plain text
	}{
		"photo":              {friend, account.Reference{ID: photo}, "this one", `"type":"image"`},
		"location":           {friend, account.Reference{ID: place}, "", `"latitude":1.5,"longitude":2,"name":"Obelisco"`},
		"contact":            {friend, account.Reference{ID: card}, "", `"name":"Eva"`},
		"poll":               {friend, account.Reference{ID: poll}, "", `"name":"When?","options":["now","later"]`},
		"edited text":        {friend, account.Reference{ID: edited, Text: "at 5"}, "at 7", ""},
		"edited caption":     {friend, account.Reference{ID: invoice}, "June", `"type":"document"`},
		"deleted":            {friend, account.Reference{ID: deleted, Text: "my card"}, "", ""},
		"reused ID":          {friend, account.Reference{ID: price}, "price: 5", ""},
		"caller's excerpt":   {friend, account.Reference{ID: price, Text: "5"}, "5", ""},
		"another chat":       {friend, account.Reference{ID: private}, "", ""},
		"unknown to the log": {friend, account.Reference{ID: "UNKNOWN", Text: "long ago"}, "long ago", ""},
		"mention":            {group, account.Reference{ID: mention}, w.shown(friend, mention).Text, `"mentions":["` + friend + `"]`},
	} {
		sent, err := w.sendAs(s, "reply to "+name, account.Message{To: c.chat, Text: "ok", ReplyTo: &c.of})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		got := w.shown(friend, sent.MessageID)
		quoted, err := json.Marshal(got.Quoted)
		if err != nil || got.ReplyTo == nil || got.ReplyTo.ID != c.of.ID || got.ReplyTo.Text != c.text ||
			(got.Quoted == nil) != (c.quoted == "") || !strings.Contains(string(quoted), c.quoted) {
			t.Errorf("%s: the phone shows %+v, %s, %v", name, got.ReplyTo, quoted, err)
		}
	}
}
