package session

import (
	"slices"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
)

// nationalForms are numbers as a caller writes them, and as WhatsApp knows them.
var nationalForms = []struct{ written, known string }{
	{"541155550001", "5491155550001"}, {"525512345678", "5215512345678"}, {"5511987654321", "551187654321"},
}

// groupOfForms returns a group of the account, friend and the owners of nationalForms.
func (w *world) groupOfForms() string {
	members := []string{friend, mine}
	for _, n := range nationalForms {
		members = append(members, addPhone(w.t, w, n.known))
	}
	group, err := w.emu.AddGroup("forms", members)
	w.must(err)
	return group
}

// Every field that names a person takes the other national form of the number, and none of them causes a lookup.
func TestEveryFieldTakesTheOtherNationalForm(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	ours, _ := w.twoTenants() // the real store finds a file by either address of its sender
	s := ours.Session
	group, lookups := w.groupOfForms(), w.lookups()
	for _, n := range nationalForms {
		lid := server.LIDOf(n.known)
		mention := w.shown(friend, w.kind(s, "mention"+n.known, account.Message{
			To: group, Text: "@" + n.written + ", @+" + n.known + ", @" + n.written + "0", Mentions: []string{"+" + n.written, n.known},
		}))
		if want := "@" + lid + ", @" + lid + ", @" + n.written + "0"; mention.Text != want || mention.Problem != "" ||
			!slices.Equal(mention.Mentions, []string{n.known}) {
			t.Errorf("a mention of %s: %+v", n.written, mention.Content)
		}

		id, _ := ours.receive(n.known, phone.Writing{To: group, Type: "document", Caption: "mine", File: &phone.Attachment{Data: []byte("a")}})
		theirs := account.Reference{ID: id, Sender: n.written}
		reply := w.shown(friend, w.kind(s, "reply"+n.known, account.Message{To: group, Text: "sí", ReplyTo: &theirs}))
		if reply.ReplyTo == nil || reply.ReplyTo.Sender != n.known || reply.ReplyTo.Text != "mine" {
			t.Errorf("a reply to %s quotes %+v", n.written, reply.ReplyTo)
		}
		w.kind(s, "react"+n.known, account.Message{To: group, Change: &account.Change{Kind: account.React, Of: theirs, Emoji: "👍"}})
		w.eventually("the reaction", func() bool { return len(w.shown(friend, id).Reactions) == 1 })
		w.kind(s, "forward"+n.known, account.Message{To: group, File: &account.File{Type: "document", Of: &theirs}})
		w.must(s.Do(t.Context(), &account.MarkRead{Chat: group, Sender: n.written, IDs: []string{id}}))

		card := w.shown(friend, w.kind(s, "card"+n.known, account.Message{To: group, Contacts: []account.Card{{Name: "Eva", Phone: n.written}}}))
		if !strings.Contains(card.Contacts[0].VCard, "waid="+n.known+":+"+n.written) {
			t.Errorf("the card of %s: %q", n.written, card.Contacts[0].VCard)
		}
	}
	if n := w.lookups() - lookups; n != 0 {
		t.Errorf("%d lookups", n)
	}
}

// If both forms of a number have an account, a mention names the one that was written.
func TestAMentionKeepsFormsApart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	both := []string{addPhone(t, w, "541155550001"), addPhone(t, w, "5491155550001")}
	group, err := w.emu.AddGroup("twins", append([]string{friend, mine}, both...))
	w.must(err)
	got := w.shown(friend, w.kind(s, "both", account.Message{To: group, Text: "@" + both[0] + " @" + both[1], Mentions: both}))
	if got.Text != "@"+server.LIDOf(both[0])+" @"+server.LIDOf(both[1]) || !slices.Equal(got.Mentions, both) {
		t.Errorf("%+v", got.Content)
	}
}

// An edit keeps the mentions that its text still has, unless the request lists mentions of its own.
func TestAnEditKeepsOrReplacesMentions(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	group, ana, beto := w.groupOfForms(), nationalForms[0], nationalForms[1]
	names := strings.NewReplacer(server.LIDOf(ana.known), "Ana", server.LIDOf(beto.known), "Beto")
	for kind, file := range map[account.ChangeKind]*account.File{
		account.Edit: nil, account.EditCaption: {Type: "document", Filename: "a.txt", Content: strings.NewReader("a"), Size: 1},
	} {
		key := strings.Repeat("k", int(kind))
		id := w.kind(s, key, account.Message{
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
			w.kind(s, key+c.text, account.Message{
				To: group, Text: c.text, Mentions: c.mentions, Change: &account.Change{Kind: kind, Of: account.Reference{ID: id}},
			})
			var got phone.Message
			w.eventually("the edit", func() bool { got = w.shown(friend, id); return strings.HasPrefix(got.Text+got.Caption, c.text[:2]) })
			if text := names.Replace(got.Text + got.Caption); text != c.shown || !slices.Equal(got.Mentions, c.want) {
				t.Errorf("after the edit %q, the phone shows %q and mentions %v", c.text, text, got.Mentions)
			}
		}
	}
}
