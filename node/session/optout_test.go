package session

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/lib/numberform"
)

var keywordRules = account.SendingRules{OptOutKeywords: "stop", OptInKeywords: "start"}

// textFromFriend returns a message as whatsmeow delivers it. All such messages have the same timestamp.
func textFromFriend(id, text string) *events.Message {
	from := types.NewJID(friend, types.DefaultUserServer)
	return &events.Message{
		Info:    types.MessageInfo{MessageSource: types.MessageSource{Chat: from, Sender: from}, ID: id, Timestamp: time.Unix(1800000000, 0)},
		Message: &waE2E.Message{Conversation: &text},
	}
}

// handle passes a message to the session, and reports whether WhatsApp would get an acknowledgement. A store failure leaves the connection
// open.
func (fx *fixture) handle(s *Session, acct *fakeAccount, e *events.Message) bool {
	return s.receiver.HandleMessage(acct.OnFailure(fx.t.Context(), func(error) {}), s.conn.Current().Client, e)
}

// wantOptOuts fails unless the list has this many entries, and the log this many contact.opted_out and contact.opted_in events.
func (fx *fixture) wantOptOuts(acct *fakeAccount, entries, out, in int) {
	fx.t.Helper()
	got := [3]int{0, len(acct.payloads(account.EventOptedOut)), len(acct.payloads(account.EventOptedIn))}
	acct.update(func() { got[0] = len(acct.optOuts) })
	if want := [3]int{entries, out, in}; got != want {
		fx.t.Fatalf("entries, opt-outs and opt-ins: got %v, want %v", got, want)
	}
}

func TestListedNumberIsRejectedWithoutALookup(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.addNeighbor()
	fx.must(s.Do(t.Context(), &account.AddOptOut{Who: "+" + neighbor}))
	before := fx.lookups()
	keyless := textTo(neighbor, "keyless")
	keyless.Key = autokey.NewKey()
	for _, m := range []account.Message{textTo(neighbor, "a"), textTo(numberform.Other(neighbor), "b"), queuedTo(neighbor, "c"), keyless} {
		fx.wantSend(s, m, account.ErrOptedOut)
	}
	if n := fx.lookups() - before; n > 0 {
		t.Errorf("got %d lookups", n)
	}
	fx.must(s.Do(t.Context(), &account.RemoveOptOut{Who: neighbor}))
	fx.wantSend(s, textTo(neighbor, "a"), nil)
}

func TestListedLIDIsRejectedAfterTheLookup(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.addNeighbor()
	fx.must(s.Do(t.Context(), &account.AddOptOut{Who: server.LIDOf(neighbor) + "@lid"}))
	m := textTo(neighbor, "hola")
	m.File = fileOf("image", []byte("not an image")) // building the message would fail with another error
	fx.wantSend(s, m, account.ErrOptedOut)
}

func TestOptOutRejectsAMessageInTheQueue(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.wantSend(s, textTo(friend, "makes the LID known"), nil)
	fx.must(s.Do(t.Context(), &account.AddOptOut{Who: neighbor}))
	fx.must(s.sender.Lock(t.Context()))
	before, result := acct.ruleQueryCount(), make(chan error)
	go func() { result <- fx.sendErr(s, textTo(friend, "waits")) }()
	fx.eventually("the first check", func() bool { return acct.ruleQueryCount() > before })
	fx.must(s.Do(t.Context(), &account.AddOptOut{Who: friend}))
	s.sender.Unlock()
	if err := <-result; !errors.Is(err, account.ErrOptedOut) {
		t.Errorf("got %v, want %v", err, account.ErrOptedOut)
	}
}

func TestListedPersonGetsOnlyDeletionsAndGroupMessages(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	id := fx.mustSend(s, "first", account.Message{To: friend, Text: "hola"})
	fx.must(s.Do(t.Context(), &account.AddOptOut{Who: friend}))
	for name, m := range map[string]account.Message{
		"reaction": changeOf(account.React, friend, id, "👍"), "edit": changeOf(account.Edit, friend, id, "chau"),
		"pin": changeOf(account.Pin, friend, id, ""), "vote": voteNow(friend, id),
		"forward": {To: friend, Forward: &account.Forward{Chat: friend, Of: account.Reference{ID: id}}},
	} {
		if _, err := fx.trySend(s, name, m); !errors.Is(err, account.ErrOptedOut) {
			t.Errorf("%s: got %v, want %v", name, err, account.ErrOptedOut)
		}
	}
	fx.must(fx.emu.SetGroupAddPolicy(friend, server.GroupAddPolicy{Code: 403}))
	if r := fx.createGroup(s, "k", "club", friend, fx.stranger(0)).Results[0]; r.Reason != "RECIPIENT_OPTED_OUT" || r.Invite != nil {
		t.Errorf("got %+v, want a person who is neither added nor invited", r)
	}
	fx.mustSend(s, "deletion", changeOf(account.Revoke, friend, id, ""))
	fx.wantSend(s, textTo(fx.addFriendsGroup(), "hola"), nil)
}

func TestOptOutCommandsWorkOnAStoppedAccount(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	acct.desired = account.Stopped
	acct.optOuts = []account.OptOut{{Phone: neighbor, LID: "77"}} // the settings that would say so haven't been loaded
	s := fx.start(acct)
	for range 2 {
		fx.must(s.Do(t.Context(), &account.RemoveOptOut{Who: neighbor}))
	}
	for range 2 {
		add := account.AddOptOut{Who: "+" + friend}
		if fx.must(s.Do(t.Context(), &add)); add.Entry.Phone != friend || add.Entry.Source != account.OptOutByAPI {
			t.Errorf("got entry %+v", add.Entry)
		}
	}
	got := slices.Concat(acct.payloads(account.EventOptedIn), acct.payloads(account.EventOptedOut))
	if want := []string{
		`{"phone":"` + neighbor + `","lid":"77@lid","source":"api","keyword":null}`,
		`{"phone":"` + friend + `","lid":null,"source":"api","keyword":null}`,
	}; !slices.Equal(got, want) {
		t.Errorf("got events %q, want %q", got, want)
	}
	for _, who := range []string{"120363000000000001@g.us", "nobody"} {
		if err := s.Do(t.Context(), &account.AddOptOut{Who: who}); !errors.Is(err, account.ErrInvalidRecipient) {
			t.Errorf("%s: got %v, want %v", who, err, account.ErrInvalidRecipient)
		}
	}
}

// This test uses the real store.
func TestKeywordsEditTheList(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	ours, _ := fx.twoTenants()
	fx.addNeighbor()
	_, err := ours.db.Settings.ChangeSettings(t.Context(), ours.cliente, func(set *account.Settings) error {
		set.Rules = keywordRules
		set.Rules.OptOutReply = "Listo"
		return nil
	})
	fx.must(err)
	fx.must(ours.ReadSettings(t.Context()))
	for round := 1; round <= 2; round++ {
		ours.receive(neighbor, phone.SendRequest{Text: "STOP"})
		fx.wantSend(ours.Session, textTo(neighbor, "a bot's answer"), account.ErrOptedOut)
		fx.eventually("the reply", func() bool { return len(fx.inbox(neighbor)) == round })
		ours.receive(neighbor, phone.SendRequest{Text: "start"})
	}
	fx.wantSend(ours.Session, textTo(neighbor, "a bot's answer"), nil)
	log, err := ours.stored.Log.Events(t.Context(), 0, 1000)
	fx.must(err)
	var got []string
	for _, e := range log {
		if e.Name == account.EventOptedOut && !strings.HasSuffix(string(e.Payload), `@lid","source":"keyword","keyword":"STOP"}`) {
			t.Errorf("got payload %s", e.Payload)
		}
		if e.Name == account.EventMessage || strings.HasPrefix(e.Name, "contact.") {
			got = append(got, e.Name)
		}
	}
	want := slices.Repeat([]string{account.EventOptedOut, account.EventMessage, account.EventOptedIn, account.EventMessage}, 2)
	if !slices.Equal(got, want) {
		t.Errorf("got events %q, want %q", got, want)
	}
}

func TestOnlyLivePrivateAnswersAreKeywords(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	acct.setRules(keywordRules)
	inGroup, own, caption, tap := textFromFriend("A", "stop"), textFromFriend("B", "stop"), textFromFriend("C", ""), textFromFriend("D", "")
	inGroup.Info.Chat, inGroup.Info.IsGroup = types.NewJID("120363000000000001", types.GroupServer), true
	own.Info.Sender, own.Info.IsFromMe = types.NewJID(mine, types.DefaultUserServer), true
	caption.Message = &waE2E.Message{ImageMessage: &waE2E.ImageMessage{Caption: new("stop")}}
	for _, e := range []*events.Message{inGroup, own, caption, textFromFriend("E", "don't stop")} {
		fx.handle(s, acct, e)
	}
	imported := s.receiver.NewImport(s.conn.Current().Client)
	_, err := imported.Add(t.Context(), textFromFriend("F", "stop"), time.Now())
	fx.must(errors.Join(err, imported.Flush(t.Context())))
	fx.wantOptOuts(acct, 0, 0, 0)
	tap.Message = &waE2E.Message{ListResponseMessage: &waE2E.ListResponseMessage{Title: new("Stop")}}
	fx.handle(s, acct, tap)
	fx.wantOptOuts(acct, 1, 1, 0)
}

func TestRedeliveredKeywordTakesEffectOnce(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	rules := keywordRules
	rules.OptOutReply = "Listo"
	acct.setRules(rules)
	stop := textFromFriend("STOP1", "stop")
	for _, fail := range []func(){func() { acct.failOptOuts = 1 }, func() { acct.failPuts = acct.puts + 1 }} {
		if acct.update(fail); fx.handle(s, acct, stop) || len(acct.payloads(account.EventMessage)) > 0 {
			t.Fatal("the message was acknowledged or stored despite a store failure")
		}
	}
	fx.handle(s, acct, stop)
	fx.eventually("the reply to arrive and be counted", func() bool {
		return len(fx.inbox(friend)) == 1 && fx.counter("session_manager_sends_total") > 0
	})
	awaitFetches(t, s)
	stopNow(t, s)
	s = fx.start(acct)
	fx.waitState(s, account.Ready)
	sends := fx.counter("session_manager_sends_total")
	fx.handle(s, acct, stop)
	fx.handle(s, acct, textFromFriend("STOP2", "stop"))
	fx.eventually("both replies to end", func() bool { return fx.counter("session_manager_sends_total") == sends+2 })
	if replies := acct.payloads(account.EventSent); len(replies) != 1 {
		t.Errorf("got replies %q, want one", replies)
	}
	fx.wantOptOuts(acct, 1, 1, 0)

	fx.handle(s, acct, textFromFriend("START", "start"))
	fx.handle(s, acct, stop)
	fx.wantOptOuts(acct, 0, 1, 1)
	fx.handle(s, acct, textFromFriend("STOP3", "stop"))
	fx.wantOptOuts(acct, 1, 2, 1)
}
