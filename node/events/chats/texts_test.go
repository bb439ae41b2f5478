package chats

import (
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/payload"
)

func TestTextsAreWhatAPhoneShows(t *testing.T) {
	const card = "BEGIN:VCARD\nVERSION:3.0\nFN:Ana\nORG:Acme\nTEL;type=CELL:555-0100\nPHOTO;ENCODING=b:AAAA\nEND:VCARD"
	for want, content := range map[string]payload.Content{
		"Bar Main":                {Location: &payload.Location{Name: new("Bar"), Address: new("Main")}},
		"When? now never":         {Poll: &payload.Poll{Name: "When?", Options: []string{"now", "never"}}},
		"Anita Ana Acme 555-0100": {Contacts: []payload.Contact{{Name: "Anita", VCard: card}}},
		"link News today":         {Text: new("link"), LinkPreview: &payload.LinkPreview{URL: "link", Title: "News", Description: "today"}},
		"edited":                  {Text: new("edited"), LinkPreview: &payload.LinkPreview{URL: "link", Title: "News"}},
		"Tea Drinks":              {Buttons: []payload.Button{{Type: "reply", ID: "b1", Title: "Tea", Section: "Drinks"}}},
		"Cart Shoes":              {Order: &payload.Order{ID: "1", Title: "Cart"}, Product: &payload.Product{Title: "Shoes"}},
		"Party Club":              {Event: &payload.Meeting{Name: "Party"}, Invite: &payload.Invite{Name: "Club", Code: "x"}},
		"Sale now":                {Referral: &payload.Referral{Title: "Sale", Body: "now"}},
		"":                        {ReplyTo: &payload.Reference{Text: new("quoted")}},
	} {
		m := payload.Message{ID: "M", Chat: "1@lid", From: "1@lid", Content: content}
		l := &fakeLog{rows: []account.Event{{Sequence: 1, Name: account.EventMessage, Payload: m.JSON()}}}
		words := func() string { return strings.Join(strings.Fields(strings.Join(l.load(t)[0].Texts(), " ")), " ") }
		if got := words(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}

		l.put(account.EventRevoked, from("D", "", "1@lid", about("M")))
		if got := words(); got != "" {
			t.Errorf("a deleted message has %q", got)
		}
	}
}
