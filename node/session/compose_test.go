package session

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/payload"
)

// kind sends a message under a key of its own, and returns its ID.
func (w *world) kind(s *Session, key string, m account.Message) string {
	w.t.Helper()
	m.Key, m.BodyHash = key, [32]byte{byte(len(key)), key[0]}
	sent, err := s.Send(context.Background(), m)
	if err != nil {
		w.t.Fatalf("%s: %v", key, err)
	}
	return sent.MessageID
}

// shown returns what a phone shows of a message.
func (w *world) shown(number, id string) (m phone.Message) {
	w.t.Helper()
	w.eventually(id, func() bool {
		inbox := w.inbox(number)
		at := slices.IndexFunc(inbox, func(m phone.Message) bool { return m.ID == id })
		if at >= 0 {
			m = inbox[at]
		}
		return at >= 0
	})
	return m
}

// Phones show what a message says besides a text.
func TestKindsOfMessages(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))

	place := w.shown(friend, w.kind(s, "place", account.Message{To: friend, Location: &account.Location{Latitude: -34.6, Longitude: -58.4, Name: "Obelisco"}}))
	if place.Type != "location" || place.Location == nil || *place.Location != (phone.Location{Latitude: -34.6, Longitude: -58.4, Name: "Obelisco"}) {
		t.Errorf("%+v", place)
	}

	cards := w.shown(friend, w.kind(s, "cards", account.Message{To: friend, Contacts: []account.Card{
		{Name: "Ana; María", Phone: "+54 9 11 0000-0001", Organization: "Tienda"}, {Name: "Own", VCard: "BEGIN:VCARD\nVERSION:3.0\nFN:Own\nEND:VCARD"},
	}}))
	if len(cards.Contacts) != 2 || cards.Contacts[0].Name != "Ana; María" || cards.Contacts[0].Phone != mine ||
		!strings.Contains(cards.Contacts[0].VCard, `FN:Ana\; María`) || !strings.Contains(cards.Contacts[0].VCard, "waid="+mine) {
		t.Errorf("%+v", cards)
	}
	id := w.kind(s, "poll", account.Message{To: friend, Poll: &account.Poll{Name: "When?", Options: []string{"now", "later"}, Selectable: 1}})
	if poll := w.shown(friend, id).Poll; poll == nil || poll.Name != "When?" || poll.Selectable != 1 || !slices.Equal(poll.Options, []string{"now", "later"}) {
		t.Errorf("%+v", poll)
	}
}

// Votes can be read after a poll was sent by one node, and again by the next: phones keep the first.
func TestVotesOfAPoll(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	poll := account.Message{To: friend, Poll: &account.Poll{Name: "When?", Options: []string{"now", "later"}, Selectable: 1}}
	id := w.kind(s, "poll", poll)
	w.shown(friend, id)
	m.mu.Lock()
	clear(m.sends) // as if the first node had died before it knew
	m.mu.Unlock()
	if again := w.kind(s, "poll", poll); again != id {
		t.Fatalf("%s is sent again as %s", id, again)
	}
	if _, err := w.emu.Vote(friend, phone.Writing{To: mine, ID: id, Options: []string{"later"}}); err != nil {
		t.Fatal(err)
	}
	w.eventually("the vote", func() bool {
		m.mu.Lock()
		defer m.mu.Unlock()
		return slices.ContainsFunc(m.log, func(e account.Event) bool {
			return e.Name == account.EventVote && strings.Contains(string(e.Payload), `"votes":["`)
		})
	})
}

// A vote is read by either address of its sender: WhatsApp may deliver it by number and seal it with the LID.
func TestVotesByTheOtherAddress(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	votes := make(chan *events.Message, 1)
	s.client.AddEventHandler(func(e any) {
		if m, ok := e.(*events.Message); ok && m.Message.GetPollUpdateMessage() != nil {
			votes <- m
		}
	})
	id := w.kind(s, "poll", account.Message{To: friend, Poll: &account.Poll{Name: "When?", Options: []string{"now", "later"}}})
	w.shown(friend, id)
	if _, err := w.emu.Vote(friend, phone.Writing{To: mine, ID: id, Options: []string{"later"}}); err != nil {
		t.Fatal(err)
	}
	vote := *<-votes
	for range 2 {
		var p payload.Message
		s.receiver.ReadSealed(context.Background(), s.client, &vote, &p)
		if len(p.Votes) != 1 || p.Reason != "" {
			t.Errorf("from %v: %v, %q", vote.Info.Sender, p.Votes, p.Reason)
		}
		vote.Info.Sender, vote.Info.SenderAlt = vote.Info.SenderAlt, vote.Info.Sender
	}
}

// A reply quotes its message as the event log has it, and a mention has the address that the group uses.
func TestRepliesAndMentions(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	group := w.ofTwo()
	asked, err := w.emu.SendMessage(friend, group, "¿a qué hora?")
	if err != nil {
		t.Fatal(err)
	}
	w.eventually("the question", func() bool { l, _ := m.Messages(context.Background(), asked); return len(l) == 1 })
	reply := w.shown(friend, w.kind(s, "reply", account.Message{
		To: group, Text: "a las 5, @" + friend + "!", ReplyTo: &account.Reference{ID: asked}, Mentions: []string{"+54 9 11 0000-0002"},
	}))
	if reply.ReplyTo == nil || reply.ReplyTo.ID != asked || reply.ReplyTo.Sender != friend || reply.ReplyTo.Text != "¿a qué hora?" {
		t.Errorf("%+v", reply.ReplyTo)
	}
	if !slices.Equal(reply.Mentions, []string{friend}) || strings.Contains(reply.Text, friend) || !strings.Contains(reply.Text, "a las 5, @") {
		t.Errorf("%v in %q", reply.Mentions, reply.Text)
	}
	all := w.shown(friend, w.kind(s, "all", account.Message{To: group, Text: "hola", Mentions: []string{account.MentionAll}}))
	if !slices.Equal(all.Mentions, []string{"all"}) {
		t.Errorf("%v", all.Mentions)
	}
	_, err = s.Send(context.Background(), account.Message{To: group, Text: "x", Key: "unknown", ReplyTo: &account.Reference{ID: "3EB0UNKNOWN"}})
	if !errors.Is(err, account.ErrInvalidMessage) || !strings.Contains(err.Error(), "name its sender") {
		t.Errorf("a reply to an unknown message of a group: %v", err)
	}
}

// Reactions, edits and revokes change what the other phone shows, and are events of their own.
func TestChangesOfMessages(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	theirs, err := w.emu.SendMessage(friend, mine, "hola")
	if err != nil {
		t.Fatal(err)
	}
	w.eventually("their message", func() bool { l, _ := m.Messages(context.Background(), theirs); return len(l) == 1 })
	own := w.kind(s, "own", account.Message{To: friend, Text: "first"})
	change := func(key string, kind account.ChangeKind, id, text, emoji string) {
		t.Helper()
		w.kind(s, key, account.Message{To: friend, Text: text, Change: &account.Change{Kind: kind, Of: account.Reference{ID: id}, Emoji: emoji}})
	}
	change("edit", account.Edit, own, "second", "")
	w.eventually("the edit", func() bool { m := w.shown(friend, own); return m.Edited && m.Text == "second" })
	change("react", account.React, theirs, "", "👍")
	w.eventually("the reaction", func() bool {
		sent, err := w.emu.Sent(friend)
		return err == nil && slices.ContainsFunc(w.inbox(friend), func(m phone.Message) bool { return m.Type == "reaction" && m.ReplyTo.ID == theirs && m.Text == "👍" }) ||
			slices.ContainsFunc(sent, func(c phone.SentCopy) bool { return c.ID == theirs && len(c.Reactions) == 1 })
	})
	change("revoke", account.Revoke, own, "", "")
	w.eventually("the revoke", func() bool { return w.shown(friend, own).Revoked })

	var names []string
	m.mu.Lock()
	for _, e := range m.log {
		if strings.Contains(string(e.Payload), `"source":"api"`) {
			names = append(names, e.Name)
		}
	}
	m.mu.Unlock()
	if want := []string{account.EventSent, account.EventEdited, account.EventReaction, account.EventRevoked}; !slices.Equal(names, want) {
		t.Errorf("%v, want %v", names, want)
	}

	for name, c := range map[string]struct {
		change account.Change
		want   error
	}{
		"an edit of another's":  {account.Change{Kind: account.Edit, Of: account.Reference{ID: theirs}}, account.ErrInvalidMessage},
		"a revoke of another's": {account.Change{Kind: account.Revoke, Of: account.Reference{ID: theirs}}, account.ErrInvalidMessage},
	} {
		if _, err := s.Send(context.Background(), account.Message{To: friend, Text: "x", Key: name, Change: &c.change}); !errors.Is(err, c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
	m.mu.Lock()
	for i := range m.log {
		m.log[i].At = time.Now().Add(-account.EditWindow - time.Second)
	}
	m.mu.Unlock()
	_, err = s.Send(context.Background(), account.Message{To: friend, Text: "x", Key: "late",
		Change: &account.Change{Kind: account.Edit, Of: account.Reference{ID: own}}})
	if !errors.Is(err, account.ErrEditClosed) {
		t.Errorf("a late edit: %v", err)
	}
}

// In a group, admins delete what others have written, and nobody else does.
func TestAdminsRevoke(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	group := w.ofTwo()
	theirs, err := w.emu.SendMessage(friend, group, "spam")
	if err != nil {
		t.Fatal(err)
	}
	w.eventually("their message", func() bool { l, _ := m.Messages(context.Background(), theirs); return len(l) == 1 })
	revoke := account.Message{To: group, Key: "revoke", Change: &account.Change{Kind: account.Revoke, Of: account.Reference{ID: theirs}}}
	if _, err := s.Send(context.Background(), revoke); !errors.Is(err, account.ErrNotAdmin) {
		t.Fatalf("as a member: %v", err)
	}
	w.change(group, server.GroupChange{Promote: []string{mine}})
	if _, err := s.Send(context.Background(), revoke); err != nil {
		t.Fatalf("as an admin: %v", err)
	}
	w.eventually("the revoke", func() bool {
		sent, err := w.emu.Sent(friend)
		return err == nil && slices.ContainsFunc(sent, func(c phone.SentCopy) bool { return c.ID == theirs && c.Revoked }) ||
			slices.ContainsFunc(w.inbox(friend), func(m phone.Message) bool { return m.Type == "revoke" && m.ReplyTo.ID == theirs })
	})
}

// The other side hears that a message was read, and sees that the account is typing.
func TestReadAndTyping(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	theirs, err := w.emu.SendMessage(friend, mine, "hola")
	if err != nil {
		t.Fatal(err)
	}
	w.eventually("their message", func() bool { l, _ := m.Messages(context.Background(), theirs); return len(l) == 1 })
	for _, c := range []account.Command{
		&account.MarkRead{Chat: friend, IDs: []string{theirs}},
		&account.ShowTyping{Chat: friend, State: account.IsTyping}, &account.ShowTyping{Chat: friend, State: account.IsRecording},
		&account.ShowTyping{Chat: friend, State: account.HasPaused},
	} {
		if err := s.Do(context.Background(), c); err != nil {
			t.Fatalf("%T: %v", c, err)
		}
	}
	w.kind(s, "slowly", account.Message{To: friend, Text: "hola", Typing: 10 * time.Millisecond})
	var seen []string
	w.eventually("all of it", func() bool {
		seen = nil
		for _, e := range w.emu.Events(0) {
			if e.Kind == referee.KindTyping || e.Kind == referee.KindReceipt && e.ID == theirs && e.Detail == "read" {
				seen = append(seen, e.Detail)
			}
		}
		return len(seen) == 5
	})
	if want := []string{"read", "composing", "recording", "paused", "composing"}; !slices.Equal(seen, want) {
		t.Errorf("%v, want %v", seen, want)
	}
}
