package session

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
)

func TestRepliesQuoteWhatTheChatShows(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.addNeighbor()
	group := fx.addFriendsGroup()
	theirs := func(writing phone.SendRequest) string {
		writing.To = mine
		return fx.receiveMessage(acct, friend, writing)
	}
	photo := theirs(phone.SendRequest{Type: "image", Caption: "this one", File: &phone.Attachment{Data: grayPNG(t)}})
	place := theirs(phone.SendRequest{Type: "location", Latitude: 1.5, Longitude: 2, Name: "Obelisco"})
	card := theirs(phone.SendRequest{Type: "contact", Contacts: []phone.Contact{{Name: "Eva", Phone: neighbor}}})
	edited := theirs(phone.SendRequest{Text: "at 5"})
	fx.phoneAction(acct, fx.emu.Edit, friend, phone.SendRequest{To: mine, ID: edited, Text: "at 6"}, account.EventEdited)
	fx.phoneAction(acct, fx.emu.Edit, friend, phone.SendRequest{To: mine, ID: edited, Text: "at 7", Encrypted: true}, account.EventEdited)
	deleted := theirs(phone.SendRequest{Type: "image", Caption: "my card", File: &phone.Attachment{Data: grayPNG(t)}})
	fx.phoneAction(acct, fx.emu.Revoke, friend, phone.SendRequest{To: mine, ID: deleted}, account.EventRevoked)

	poll := fx.mustSend(s, "poll", account.Message{To: friend, Poll: &account.Poll{Name: "When?", Options: []string{"now", "later"}}})
	invoice := fx.mustSend(s, "invoice", account.Message{To: friend, Text: "May", File: fileOf("document", []byte("%PDF-1.4 hola"))})
	fx.mustSend(s, "caption", changeOf(account.EditCaption, friend, invoice, "June"))
	price := fx.mustSend(s, "price", account.Message{To: friend, Text: "price: 5"})
	theirs(phone.SendRequest{ID: price, Text: "price: 1"})
	fx.storeChange(acct, account.EventEdited, friend, friend, price, friend)
	fx.storeChange(acct, account.EventRevoked, friend, friend, price, friend)
	mention := fx.mustSend(s, "mention", account.Message{To: group, Text: "hi @" + friend, Mentions: []string{friend}})

	for name, c := range map[string]struct {
		chat   string
		of     account.Reference
		text   string
		quoted string // substring of the quoted message's JSON; empty for plain text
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
		"unknown to the log": {friend, account.Reference{ID: "UNKNOWN", Text: "long ago"}, "long ago", ""},
		"mention":            {group, account.Reference{ID: mention}, fx.waitShown(friend, mention).Text, `"mentions":["` + friend + `"]`},
	} {
		sent, err := fx.trySend(s, "reply to "+name, account.Message{To: c.chat, Text: "ok", ReplyTo: &c.of})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		got := fx.waitShown(friend, sent.MessageID)
		quoted, err := json.Marshal(got.Quoted)
		if err != nil || got.ReplyTo == nil || got.ReplyTo.ID != c.of.ID || got.ReplyTo.Text != c.text ||
			(got.Quoted == nil) != (c.quoted == "") || !strings.Contains(string(quoted), c.quoted) {
			t.Errorf("%s: the phone shows %+v, %s, %v", name, got.ReplyTo, quoted, err)
		}
	}
}

func TestReplyWithNothingToQuoteHasNoQuotation(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{})
	private := fx.mustSend(fx.s, "private", textTo(neighbor, "for Eva only"))

	for name, m := range map[string]account.Message{
		"expired":            {To: friend, ReplyTo: &account.Reference{ID: "GONE"}},
		"expired in a group": {To: fx.addFriendsGroup(), ReplyTo: &account.Reference{ID: "GONE", Sender: friend}},
		"another chat":       {To: friend, ReplyTo: &account.Reference{ID: private, ReadableGroups: []string{account.AllGroups}}},
	} {
		m.Text = "ok"
		if got := fx.waitShown(friend, fx.mustSend(fx.s, name, m)); got.Text != "ok" || got.ReplyTo != nil {
			t.Errorf("%s: the phone shows %q in reply to %+v", name, got.Text, got.ReplyTo)
		}
	}
}

func TestPrivateReplyQuotesAGroupThatTheCallerMayRead(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{})
	group := fx.addFriendsGroup()
	id := fx.receiveMessage(fx.acct, friend, phone.SendRequest{To: group, Text: "at 5?"})
	fx.phoneAction(fx.acct, fx.emu.Edit, friend, phone.SendRequest{To: group, ID: id, Text: "at 6?"}, account.EventEdited)
	quoted := &phone.ReplyTo{ID: id, Sender: friend, Text: "at 6?", Chat: group}

	for name, c := range map[string]struct {
		to       string
		readable []string
		want     *phone.ReplyTo
	}{
		"all groups":     {friend, []string{account.AllGroups}, quoted},
		"this group":     {friend, []string{"1@g.us", group}, quoted},
		"another group":  {friend, []string{"1@g.us"}, nil},
		"no group":       {friend, nil, nil},
		"not the author": {neighbor, []string{account.AllGroups}, nil},
	} {
		reply := account.Message{To: c.to, Text: "yes", ReplyTo: &account.Reference{ID: id, ReadableGroups: c.readable}}
		if got := fx.waitShown(c.to, fx.mustSend(fx.s, name, reply)).ReplyTo; !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: the phone shows %+v, want %+v", name, got, c.want)
		}
	}
}
