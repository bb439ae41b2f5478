package session

import (
	"errors"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/samples"
	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/ownership"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
)

// changeOf returns a request that changes a message. value is the new text or the emoji.
func changeOf(kind account.ChangeKind, chat, id, value string) account.Message {
	m := account.Message{To: chat, Change: &account.Change{Kind: kind, Of: account.Reference{ID: id}}}
	if kind == account.React {
		m.Change.Emoji = value
	} else {
		m.Text = value
	}
	return m
}

// phoneAction makes a phone change a message, and waits for the event.
func (fx *fixture) phoneAction(
	acct *fakeAccount, do func(string, phone.SendRequest) (string, error), from string, writing phone.SendRequest, event string,
) {
	fx.t.Helper()
	before := acct.eventCount()
	if _, err := do(from, writing); err != nil {
		fx.t.Fatal(err)
	}
	fx.waitEvent(acct, before, event)
}

// storeChange stores an edit or a deletion of author's message without checking who sent it, as earlier releases do.
func (fx *fixture) storeChange(acct *fakeAccount, event, chat, by, id, author string) {
	fx.t.Helper()
	jid, err := addr.ParseRecipient(chat)
	fx.must(err)
	p := payload.Message{
		ID: "CHANGE", Chat: jid.String(), From: by + "@s.whatsapp.net", Group: jid.Server == types.GroupServer,
		Content: payload.Content{Text: new("forged")}, RefersTo: &payload.Reference{ID: id, Sender: new(author + "@s.whatsapp.net")},
	}
	fx.must(acct.Put(fx.t.Context(), event, time.Now(), p.JSON()))
}

// A change that phones would ignore is rejected without sending anything.
func TestChangesThatCannotWorkAreRejected(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.addNeighbor()
	group := fx.addFriendsGroup()
	theirs := fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, Text: "hola"})
	gone := fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, Text: "oops"})
	fx.phoneAction(
		acct, fx.emu.Revoke, friend, phone.SendRequest{To: mine, ID: gone}, account.EventRevoked)
	inGroup := fx.receiveMessage(acct, friend, phone.SendRequest{To: group, Text: "hola"})
	text := fx.mustSend(s, "text", account.Message{To: friend, Text: "price: 5"})
	file := fx.mustSend(s, "file", account.Message{To: friend, File: fileOf("document", []byte("%PDF-1.4 hola"))})
	voice := fx.mustSend(s, "voice", account.Message{To: friend, File: fileOf("voice", samples.OggOpus(100, 312))})
	place := fx.mustSend(s, "place", account.Message{To: friend, Location: &account.Location{Latitude: 1}})
	deleted := fx.mustSend(s, "deleted", account.Message{To: friend, Text: "secret"})
	fx.mustSend(s, "deletion", changeOf(account.Revoke, friend, deleted, ""))
	edit := fx.mustSend(s, "edit", changeOf(account.Edit, friend, text, "price: 6"))
	fx.setFault(fault.Fault{Kind: fault.Nack, Code: 479, Count: 1})
	before := acct.eventCount()
	if _, err := fx.trySend(s, "refused", account.Message{To: friend, Text: "refused"}); err == nil {
		t.Fatal("WhatsApp accepted the message")
	}
	refused := fx.waitEvent(acct, before, account.EventSent)["id"].(string)
	wrongSender := changeOf(account.React, group, inGroup, "👍")
	wrongSender.Change.Of.Sender = neighbor

	expect := func(want error, requests map[string]account.Message) {
		t.Helper()
		for name, request := range requests {
			_, err := fx.trySend(s, name, request)
			if _, stored, _ := acct.StoredSend(t.Context(), name); !errors.Is(err, want) || stored != (want == nil) {
				t.Errorf("%s: got %v, want %v; sent: %t", name, err, want, stored)
			}
		}
	}
	expect(account.ErrInvalidMessage, map[string]account.Message{
		"edit in another chat":        changeOf(account.Edit, neighbor, text, "price: 7"),
		"edit in a group":             changeOf(account.Edit, group, text, "price: 7"),
		"caption in another chat":     changeOf(account.EditCaption, neighbor, file, "invoice"),
		"deletion in another chat":    changeOf(account.Revoke, neighbor, text, ""),
		"reaction in another chat":    changeOf(account.React, neighbor, theirs, "👍"),
		"reaction outside the group":  changeOf(account.React, friend, inGroup, "👍"),
		"reaction with wrong sender":  wrongSender,
		"text for a file":             changeOf(account.Edit, friend, file, "invoice"),
		"text for a location":         changeOf(account.Edit, friend, place, "here"),
		"caption for a voice note":    changeOf(account.EditCaption, friend, voice, "listen"),
		"edit of an edit":             changeOf(account.Edit, friend, edit, "price: 7"),
		"edit of a refused message":   changeOf(account.Edit, friend, refused, "again"),
		"reaction with words":         changeOf(account.React, friend, theirs, "ok thanks"),
		"reaction with two emoji":     changeOf(account.React, friend, theirs, "👍👍"),
		"words for an unknown target": changeOf(account.React, friend, "UNKNOWN", "ok"),
	})
	expect(account.ErrMessageDeleted, map[string]account.Message{
		"second deletion":          changeOf(account.Revoke, friend, deleted, ""),
		"edit after deletion":      changeOf(account.Edit, friend, deleted, "public"),
		"reaction after deletion":  changeOf(account.React, friend, deleted, "👍"),
		"reaction to their delete": changeOf(account.React, friend, gone, "👍"),
	})
	expect(nil, map[string]account.Message{
		"caption":            changeOf(account.EditCaption, friend, file, "invoice"),
		"removed reaction":   changeOf(account.React, friend, theirs, ""),
		"unknown to the log": changeOf(account.Revoke, friend, "UNKNOWN", ""),
	})
	acct.backdate(48 * time.Hour)
	expect(nil, map[string]account.Message{"deletion after two days": changeOf(account.Revoke, friend, place, "")})
	acct.backdate(5 * 24 * time.Hour)
	expect(account.ErrDeleteClosed, map[string]account.Message{"late deletion": changeOf(account.Revoke, friend, text, "")})

	acct.mu.Lock()
	acct.log = nil // file records outlive events
	acct.mu.Unlock()
	expect(account.ErrDeleteClosed, map[string]account.Message{"late deletion of a file": changeOf(account.Revoke, friend, voice, "")})
	expect(account.ErrInvalidMessage, map[string]account.Message{"old file in another chat": changeOf(account.React, neighbor, file, "👍")})
}

func TestChangeChecksAllowRetries(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	id := fx.mustSend(s, "text", account.Message{To: friend, Text: "price: 5"})
	edit, deletion := changeOf(account.Edit, friend, id, "price: 6"), changeOf(account.Revoke, friend, id, "")
	expect := func(key string, request account.Message, replayed bool) {
		t.Helper()
		if sent, err := fx.trySend(s, key, request); err != nil || sent.Replayed != replayed {
			t.Errorf("%s: got %+v, %v; want replayed = %t", key, sent, err, replayed)
		}
	}
	expect("edit", edit, false)
	withoutKey := autokey.NewKey()
	expect(withoutKey, edit, false)

	fx.setFault(fault.Fault{Kind: fault.Nack, Code: 479, Count: 1})
	if _, err := fx.trySend(s, "refused", deletion); err == nil {
		t.Fatal("WhatsApp accepted the deletion")
	}
	expect("deletion", deletion, false) // the rejected deletion doesn't count
	expect("deletion", deletion, true)
	expect("edit", edit, true)

	stored, _, _ := acct.StoredSend(t.Context(), withoutKey)
	body, err := s.keyed.Unconfirmed.Begin(t.Context(), withoutKey, stored.BodyHash)
	if err != nil {
		t.Fatal(err)
	}
	s.keyed.Unconfirmed.End(body, true, ownership.ErrUnknownOutcome) // the caller never got the response
	expect(autokey.NewKey(), edit, true)

	acct.interrupt("deletion")
	expect("deletion", deletion, false)
}

// In a group, a deletion by another member counts only if that member is an admin.
func TestOnlyAnAdminsDeletionBlocksChanges(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.addNeighbor()
	group, err := fx.emu.AddGroup("shop", []string{friend, mine, neighbor})
	if err != nil {
		t.Fatal(err)
	}
	fx.changeGroup(group, server.GroupChange{Promote: []string{mine}})
	for by, want := range map[string]error{neighbor: nil, friend: account.ErrMessageDeleted} {
		id := fx.mustSend(s, by, account.Message{To: group, Text: "offer", Annotations: account.Annotations{CallbackData: by}})
		fx.storeChange(acct, account.EventRevoked, group, by, id, mine)
		if _, err := fx.trySend(s, "delete "+by, changeOf(account.Revoke, group, id, "")); !errors.Is(err, want) {
			t.Errorf("after a deletion by %s: got %v, want %v", by, err, want)
		}
	}
}

func TestReadMarksThatCannotWorkAreRejected(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.addNeighbor()
	group := fx.addFriendsGroup()
	theirs := fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, Text: "hola"})
	others := fx.receiveMessage(acct, neighbor, phone.SendRequest{To: mine, Text: "hola"})
	inGroup := fx.receiveMessage(acct, friend, phone.SendRequest{To: group, Text: "hola"})
	own := fx.mustSend(s, "own", account.Message{To: friend, Text: "hola"})
	reused := fx.mustSend(s, "reused", account.Message{To: friend, Text: "hola"})
	fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, ID: reused, Text: "hola"})
	for name, c := range map[string]struct {
		mark account.MarkRead
		want error
	}{
		"another chat":       {account.MarkRead{Chat: friend, IDs: []string{theirs, others}}, account.ErrInvalidMessage},
		"after an unknown":   {account.MarkRead{Chat: friend, IDs: []string{"UNKNOWN", others}}, account.ErrInvalidMessage},
		"another sender":     {account.MarkRead{Chat: group, Sender: neighbor, IDs: []string{inGroup}}, account.ErrInvalidMessage},
		"only an own one":    {account.MarkRead{Chat: friend, IDs: []string{own}}, account.ErrInvalidMessage},
		"a whole chat":       {account.MarkRead{Chat: friend, IDs: []string{own, theirs}}, nil},
		"a reused ID":        {account.MarkRead{Chat: friend, IDs: []string{reused}}, nil},
		"a group":            {account.MarkRead{Chat: group, IDs: []string{inGroup}}, nil},
		"unknown to the log": {account.MarkRead{Chat: friend, IDs: []string{"UNKNOWN", theirs}}, nil},
	} {
		if err := s.sender.MarkRead(t.Context(), &c.mark); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

func TestReactionToAMessageOfThePreviousNumberIsRejected(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	old := payload.Message{ID: "OLD", Chat: friend + "@s.whatsapp.net", From: friend + "@s.whatsapp.net", Own: neighbor}
	fx.must(acct.Put(t.Context(), account.EventMessage, time.Now(), old.JSON()))

	if _, err := fx.trySend(s, "react", changeOf(account.React, friend, old.ID, "👍")); !errors.Is(err, account.ErrInvalidMessage) {
		t.Errorf("got %v, want ErrInvalidMessage", err)
	}
}
