package session

import (
	"slices"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
)

// nationalForms pairs numbers as a caller writes them with the forms that WhatsApp knows.
var nationalForms = []struct{ written, known string }{
	{"541155550001", "5491155550001"}, {"525512345678", "5215512345678"}, {"5511987654321", "551187654321"},
}

// groupOfForms returns a group of the account, friend and the owners of nationalForms.
func (fx *fixture) groupOfForms() string {
	members := []string{friend, mine}
	for _, n := range nationalForms {
		members = append(members, addPhone(fx.t, fx, n.known))
	}
	group, err := fx.emu.AddGroup("forms", members)
	fx.must(err)
	return group
}

// Every field that identifies a person accepts the other national form of the number, without a lookup.
func TestEveryFieldAcceptsOtherNationalForm(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	ours, _ := fx.twoTenants() // the real store finds a file by either address of its sender
	s := ours.Session
	group, lookups := fx.groupOfForms(), fx.lookups()
	for _, n := range nationalForms {
		lid := server.LIDOf(n.known)
		mention := fx.waitShown(friend, fx.mustSend(s, "mention"+n.known, account.Message{
			To: group, Text: "@" + n.written + ", @+" + n.known + ", @" + n.written + "0", Mentions: []string{"+" + n.written, n.known},
		}))
		if want := "@" + lid + ", @" + lid + ", @" + n.written + "0"; mention.Text != want || mention.Problem != "" ||
			!slices.Equal(mention.Mentions, []string{n.known}) {
			t.Errorf("a mention of %s: %+v", n.written, mention.Content)
		}

		id, _ := ours.receive(n.known, phone.SendRequest{To: group, Type: "document", Caption: "mine",
			File: &phone.Attachment{Data: []byte("a")}})
		theirs := account.Reference{ID: id, Sender: n.written}
		reply := fx.waitShown(friend, fx.mustSend(s, "reply"+n.known, account.Message{To: group, Text: "sí", ReplyTo: &theirs}))
		if reply.ReplyTo == nil || reply.ReplyTo.Sender != n.known || reply.ReplyTo.Text != "mine" {
			t.Errorf("a reply to %s quotes %+v", n.written, reply.ReplyTo)
		}
		fx.mustSend(s, "react"+n.known, account.Message{To: group, Change: &account.Change{Kind: account.React, Of: theirs, Emoji: "👍"}})
		fx.eventually("the reaction", func() bool { return len(fx.waitShown(friend, id).Reactions) == 1 })
		fx.mustSend(s, "forward"+n.known, account.Message{To: group, File: &account.File{Type: "document", Of: &theirs}})
		fx.must(s.Do(t.Context(), &account.MarkRead{Chat: group, Sender: n.written, IDs: []string{id}}))

		card := fx.waitShown(friend, fx.mustSend(s, "card"+n.known, account.Message{
			To: group, Contacts: []account.Card{{Name: "Eva", Phone: n.written}},
		}))
		if !strings.Contains(card.Contacts[0].VCard, "waid="+n.known+":+"+n.written) {
			t.Errorf("the card of %s: %q", n.written, card.Contacts[0].VCard)
		}
	}
	if n := fx.lookups() - lookups; n != 0 {
		t.Errorf("got %d lookups, want 0", n)
	}
}

// If both forms of a number have an account, a mention refers to the one that was written.
func TestMentionDistinguishesNationalForms(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	both := []string{addPhone(t, fx, "541155550001"), addPhone(t, fx, "5491155550001")}
	group, err := fx.emu.AddGroup("twins", append([]string{friend, mine}, both...))
	fx.must(err)
	got := fx.waitShown(friend, fx.mustSend(s, "both", account.Message{To: group, Text: "@" + both[0] + " @" + both[1], Mentions: both}))
	if got.Text != "@"+server.LIDOf(both[0])+" @"+server.LIDOf(both[1]) || !slices.Equal(got.Mentions, both) {
		t.Errorf("%+v", got.Content)
	}
}

// An edit keeps the mentions that remain in its text, unless the request has its own list of mentions.
func TestAnEditKeepsOrReplacesMentions(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	group, ana, beto := fx.groupOfForms(), nationalForms[0], nationalForms[1]
	names := strings.NewReplacer(server.LIDOf(ana.known), "Ana", server.LIDOf(beto.known), "Beto")
	for kind, file := range map[account.ChangeKind]*account.File{
		account.Edit: nil, account.EditCaption: {Type: "document", Filename: "a.txt", Content: strings.NewReader("a"), Size: 1},
	} {
		key := strings.Repeat("k", int(kind))
		id := fx.mustSend(s, key, account.Message{
			To: group, File: file, Text: "@" + ana.written + " @" + beto.known, Mentions: []string{ana.written, beto.known},
		})
		for _, c := range []struct {
			text     string
			mentions []string
			shown    string
			want     []string
		}{
			{"1 @" + ana.written + " @" + beto.written, nil, "1 @Ana @Beto", []string{ana.known, beto.known}},
			{"2 @" + server.LIDOf(ana.known), nil, "2 @Ana", []string{ana.known}},
			{"3 @" + beto.written, []string{beto.written}, "3 @Beto", []string{beto.known}},
			{"4 @" + beto.known + " @" + ana.known, nil, "4 @Beto @" + ana.known, []string{beto.known}},
			{"5 @" + beto.known, []string{}, "5 @" + beto.known, nil},
		} {
			fx.mustSend(s, key+c.text, account.Message{
				To: group, Text: c.text, Mentions: c.mentions, Change: &account.Change{Kind: kind, Of: account.Reference{ID: id}},
			})
			var got phone.Message
			fx.eventually("the edit", func() bool {
				got = fx.waitShown(friend, id)
				return strings.HasPrefix(got.Text+got.Caption, c.text[:2])
			})
			if text := names.Replace(got.Text + got.Caption); text != c.shown || !slices.Equal(got.Mentions, c.want) {
				t.Errorf("after the edit %q, the phone shows %q and mentions %v", c.text, text, got.Mentions)
			}
		}
	}
}
