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

func TestSendLocationContactsAndPoll(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))

	location := &account.Location{Latitude: -34.6, Longitude: -58.4, Name: "Obelisco"}
	place := fx.waitShown(friend, fx.mustSend(s, "place", account.Message{To: friend, Location: location}))
	if place.Type != "location" || place.Location == nil ||
		*place.Location != (phone.Location{Latitude: -34.6, Longitude: -58.4, Name: "Obelisco"}) {
		t.Errorf("%+v", place)
	}

	cards := fx.waitShown(friend, fx.mustSend(s, "cards", account.Message{To: friend, Contacts: []account.Card{
		{Name: "Ana; María", Phone: "+54 9 11 0000-0001", Organization: "Tienda"},
		{Name: "Own", VCard: "BEGIN:VCARD\nVERSION:3.0\nFN:Own\nEND:VCARD"},
	}}))
	if len(cards.Contacts) != 2 || cards.Contacts[0].Name != "Ana; María" || cards.Contacts[0].Phone != mine ||
		!strings.Contains(cards.Contacts[0].VCard, `FN:Ana\; María`) || !strings.Contains(cards.Contacts[0].VCard, "waid="+mine) {
		t.Errorf("%+v", cards)
	}
	id := fx.mustSend(s, "poll", account.Message{
		To: friend, Poll: &account.Poll{Name: "When?", Options: []string{"now", "later"}, Selectable: 1},
	})
	poll := fx.waitShown(friend, id).Poll
	if poll == nil || poll.Name != "When?" || poll.Selectable != 1 || !slices.Equal(poll.Options, []string{"now", "later"}) {
		t.Errorf("%+v", poll)
	}
}

// Votes can be decrypted after one owner has sent a poll and the next has sent it again. Phones keep the first copy.
func TestVotesDecryptAfterPollIsResent(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	poll := account.Message{To: friend, Poll: &account.Poll{Name: "When?", Options: []string{"now", "later"}, Selectable: 1}}
	id := fx.mustSend(s, "poll", poll)
	fx.waitShown(friend, id)
	acct.mu.Lock()
	clear(acct.sends) // as if the first owner had died before storing the send
	acct.mu.Unlock()
	if again := fx.mustSend(s, "poll", poll); again != id {
		t.Fatalf("poll %s was sent again as %s", id, again)
	}
	if _, err := fx.emu.Vote(friend, phone.SendRequest{To: mine, ID: id, Options: []string{"later"}}); err != nil {
		t.Fatal(err)
	}
	fx.eventually("the vote", func() bool {
		acct.mu.Lock()
		defer acct.mu.Unlock()
		return slices.ContainsFunc(acct.log, func(e account.Event) bool {
			return e.Name == account.EventVote && strings.Contains(string(e.Payload), `"votes":["`)
		})
	})
}

// WhatsApp may deliver a vote by phone number but encrypt it with the LID, or the reverse.
func TestVotesDecryptWithEitherSenderAddress(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	votes := make(chan *events.Message, 1)
	s.client.AddEventHandler(func(e any) {
		if m, ok := e.(*events.Message); ok && m.Message.GetPollUpdateMessage() != nil {
			votes <- m
		}
	})
	id := fx.mustSend(s, "poll", account.Message{To: friend, Poll: &account.Poll{Name: "When?", Options: []string{"now", "later"}}})
	fx.waitShown(friend, id)
	if _, err := fx.emu.Vote(friend, phone.SendRequest{To: mine, ID: id, Options: []string{"later"}}); err != nil {
		t.Fatal(err)
	}
	vote := *<-votes
	for range 2 {
		var p payload.Message
		s.receiver.DecryptInner(context.Background(), s.client, &vote, &p)
		if len(p.Votes) != 1 || p.Reason != "" {
			t.Errorf("from %v: %v, %q", vote.Info.Sender, p.Votes, p.Reason)
		}
		vote.Info.Sender, vote.Info.SenderAlt = vote.Info.SenderAlt, vote.Info.Sender
	}
}

// A reply quotes the message from the event log, and a mention uses the group's addressing mode.
func TestRepliesAndMentions(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	group := fx.addFriendsGroup()
	question, err := fx.emu.SendMessage(friend, group, "¿a qué hora?")
	if err != nil {
		t.Fatal(err)
	}
	fx.eventually("the question", func() bool { l, _ := acct.Messages(context.Background(), question); return len(l) == 1 })
	reply := fx.waitShown(friend, fx.mustSend(s, "reply", account.Message{
		To: group, Text: "a las 5, @" + friend + "!", ReplyTo: &account.Reference{ID: question}, Mentions: []string{"+54 9 11 0000-0002"},
	}))
	if reply.ReplyTo == nil || reply.ReplyTo.ID != question || reply.ReplyTo.Sender != friend || reply.ReplyTo.Text != "¿a qué hora?" {
		t.Errorf("%+v", reply.ReplyTo)
	}
	if !slices.Equal(reply.Mentions, []string{friend}) || strings.Contains(reply.Text, friend) || !strings.Contains(reply.Text, "a las 5, @") {
		t.Errorf("%v in %q", reply.Mentions, reply.Text)
	}
	all := fx.waitShown(friend, fx.mustSend(s, "all", account.Message{To: group, Text: "hola", Mentions: []string{account.MentionAll}}))
	if !slices.Equal(all.Mentions, []string{"all"}) {
		t.Errorf("%v", all.Mentions)
	}
	_, err = s.Send(t.Context(), account.Message{To: group, Text: "x", Key: "unknown", ReplyTo: &account.Reference{ID: "3EB0UNKNOWN"}})
	if !errors.Is(err, account.ErrInvalidMessage) || !strings.Contains(err.Error(), "sender is required") {
		t.Errorf("reply to an unknown group message: got %v, want ErrInvalidMessage", err)
	}
}

// Reactions, edits and deletions change what the other phone shows, and each has its own event.
func TestReactEditAndRevoke(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	theirs, err := fx.emu.SendMessage(friend, mine, "hola")
	if err != nil {
		t.Fatal(err)
	}
	fx.eventually("their message", func() bool { l, _ := acct.Messages(context.Background(), theirs); return len(l) == 1 })
	own := fx.mustSend(s, "own", account.Message{To: friend, Text: "first"})
	change := func(key string, kind account.ChangeKind, id, text, emoji string) {
		t.Helper()
		fx.mustSend(s, key, account.Message{
			To: friend, Text: text, Change: &account.Change{Kind: kind, Of: account.Reference{ID: id}, Emoji: emoji},
		})
	}
	change("edit", account.Edit, own, "second", "")
	fx.eventually("the edit", func() bool { m := fx.waitShown(friend, own); return m.Edited && m.Text == "second" })
	change("react", account.React, theirs, "", "👍")
	fx.eventually("the reaction", func() bool {
		sent, err := fx.emu.Sent(friend)
		isReaction := func(m phone.Message) bool { return m.Type == "reaction" && m.ReplyTo.ID == theirs && m.Text == "👍" }
		return err == nil && slices.ContainsFunc(fx.inbox(friend), isReaction) ||
			slices.ContainsFunc(sent, func(c phone.SentCopy) bool { return c.ID == theirs && len(c.Reactions) == 1 })
	})
	change("revoke", account.Revoke, own, "", "")
	fx.eventually("the revoke", func() bool { return fx.waitShown(friend, own).Revoked })

	var names []string
	acct.mu.Lock()
	for _, e := range acct.log {
		if strings.Contains(string(e.Payload), `"source":"api"`) {
			names = append(names, e.Name)
		}
	}
	acct.mu.Unlock()
	if want := []string{account.EventSent, account.EventEdited, account.EventReaction, account.EventRevoked}; !slices.Equal(names, want) {
		t.Errorf("events: got %v, want %v", names, want)
	}

	for name, c := range map[string]struct {
		change account.Change
		want   error
	}{
		"edit of their message":     {account.Change{Kind: account.Edit, Of: account.Reference{ID: theirs}}, account.ErrInvalidMessage},
		"deletion of their message": {account.Change{Kind: account.Revoke, Of: account.Reference{ID: theirs}}, account.ErrInvalidMessage},
	} {
		if _, err := s.Send(context.Background(), account.Message{To: friend, Text: "x", Key: name, Change: &c.change}); !errors.Is(err, c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
	acct.mu.Lock()
	for i := range acct.log {
		acct.log[i].At = time.Now().Add(-account.EditWindow - time.Second)
	}
	acct.mu.Unlock()
	_, err = s.Send(context.Background(), account.Message{To: friend, Text: "x", Key: "late",
		Change: &account.Change{Kind: account.Edit, Of: account.Reference{ID: own}}})
	if !errors.Is(err, account.ErrEditClosed) {
		t.Errorf("a late edit: %v", err)
	}
}

func TestOnlyAdminsRevokeOthersMessages(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	group := fx.addFriendsGroup()
	theirs, err := fx.emu.SendMessage(friend, group, "spam")
	if err != nil {
		t.Fatal(err)
	}
	fx.eventually("their message", func() bool { l, _ := acct.Messages(context.Background(), theirs); return len(l) == 1 })
	revoke := account.Message{To: group, Key: "revoke", Change: &account.Change{Kind: account.Revoke, Of: account.Reference{ID: theirs}}}
	if _, err := s.Send(context.Background(), revoke); !errors.Is(err, account.ErrNotAdmin) {
		t.Fatalf("as a member: %v", err)
	}
	fx.changeGroup(group, server.GroupChange{Promote: []string{mine}})
	if _, err := s.Send(context.Background(), revoke); err != nil {
		t.Fatalf("as an admin: %v", err)
	}
	fx.eventually("the revoke", func() bool {
		sent, err := fx.emu.Sent(friend)
		return err == nil && slices.ContainsFunc(sent, func(c phone.SentCopy) bool { return c.ID == theirs && c.Revoked }) ||
			slices.ContainsFunc(fx.inbox(friend), func(m phone.Message) bool { return m.Type == "revoke" && m.ReplyTo.ID == theirs })
	})
}

func TestReadReceiptsAndTypingAreSent(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	theirs, err := fx.emu.SendMessage(friend, mine, "hola")
	if err != nil {
		t.Fatal(err)
	}
	fx.eventually("their message", func() bool { l, _ := acct.Messages(context.Background(), theirs); return len(l) == 1 })
	for _, c := range []account.Command{
		&account.MarkRead{Chat: friend, IDs: []string{theirs}},
		&account.ShowTyping{Chat: friend, State: account.TypingText}, &account.ShowTyping{Chat: friend, State: account.TypingRecording},
		&account.ShowTyping{Chat: friend, State: account.TypingPaused},
	} {
		if err := s.Do(context.Background(), c); err != nil {
			t.Fatalf("%T: %v", c, err)
		}
	}
	fx.mustSend(s, "slowly", account.Message{To: friend, Text: "hola", Typing: 10 * time.Millisecond})
	var seen []string
	fx.eventually("the receipt and four typing states", func() bool {
		seen = nil
		for _, e := range fx.emu.Events(0) {
			if e.Kind == referee.KindTyping || e.Kind == referee.KindReceipt && e.ID == theirs && e.Detail == "read" {
				seen = append(seen, e.Detail)
			}
		}
		return len(seen) == 5
	})
	if want := []string{"read", "composing", "recording", "paused", "composing"}; !slices.Equal(seen, want) {
		t.Errorf("got %v, want %v", seen, want)
	}
}
