package session

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/events/chats"
	"session-manager/node/lib/numberform"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/admin"
	"session-manager/node/store/chatindex"
	"session-manager/node/store/contacts"
	"session-manager/node/store/device"
	"session-manager/node/store/eventlog"
	"session-manager/node/store/fence"
	"session-manager/node/store/newchats"
	"session-manager/node/store/optouts"
	"session-manager/node/store/purge"
	"session-manager/node/store/settings"
	"session-manager/node/store/storetest"
	"session-manager/node/store/stories"
)

// tenant is an account that shares its engine and its database with other accounts.
type tenant struct {
	*Session
	w       *fixture
	db      *store.Store
	stored  *store.Account
	cliente ownership.Cliente
}

// twoTenants links the phones of mine and friend as two accounts of one node.
func (fx *fixture) twoTenants() (ours, theirs tenant) {
	fx.t.Helper()
	db, err := store.Open(fx.t.Context(), store.Config{
		URL: storetest.NewSQLite(fx.t), Process: ownership.Process{Node: "n1", Incarnation: "1"},
		Log: slog.New(slog.DiscardHandler),
	})
	fx.must(err)
	fx.t.Cleanup(func() { _ = db.Close() })
	link := func(c ownership.Cliente, number string) tenant {
		hold := newHold(c)
		_, _, err := db.Fences.Raise(fx.t.Context(), c, hold.Token(), nil)
		fx.must(err)
		stored := db.Account(hold, nil)
		s := fx.engine.Start(hold, storeOf(joinParts(stored)))
		fx.t.Cleanup(func() {
			s.Stop(ownership.ErrReleased)
			<-s.Done()
			hold.End(ownership.ErrReleased)
			stored.Guard.Quiesce()
		})
		_, err = fx.emu.Scan(fx.t.Context(), addPhone(fx.t, fx, number), fx.waitState(s, account.QRRequired).QR)
		fx.must(err)
		fx.waitState(s, account.Ready)
		return tenant{s, fx, db, stored, c}
	}
	return link(51, mine), link(52, friend)
}

// do runs a command, and returns its results and its error as text.
func (a tenant) do(c account.Command) string {
	err := a.Do(a.w.t.Context(), c)
	if errors.As(err, new(*account.ThrottledError)) {
		return "throttled"
	}
	results, _ := json.Marshal(c)
	return fmt.Sprint(string(results), err)
}

// deliver sends a message to friend, and returns what that phone shows.
func (a tenant) deliver(key string, m account.Message) phone.Content {
	m.To = friend
	return a.w.waitShown(friend, a.w.mustSend(a.Session, key, m)).Content
}

// receive makes a phone write to the account or to the group m.To, and returns the event's payload.
func (a tenant) receive(from string, m phone.SendRequest) (id string, event map[string]any) {
	m.To = cmp.Or(m.To, mine)
	id, err := a.w.emu.Write(from, m)
	a.w.must(err)
	var after int64
	a.w.eventually("the event", func() bool {
		list, _ := a.stored.Log.Events(a.w.t.Context(), after, 1000)
		return slices.ContainsFunc(list, func(e account.Event) bool {
			event, after = nil, e.Sequence
			return e.Name == account.EventMessage && bytes.Contains(e.Payload, []byte(id)) &&
				json.Unmarshal(e.Payload, &event) == nil && event["id"] == id
		})
	})
	return id, event
}

// subject is a person that a caller asks about. The person has sent the account a file without disclosing a phone
// number.
type subject struct{ number, otherForm, lid, messageID string }

// mask replaces the subject's identifiers in a text, so that the texts about two subjects can be compared.
func (p subject) mask(text string) string {
	return strings.NewReplacer(p.number, "NUMBER", p.otherForm, "OTHER_FORM", strings.TrimSuffix(p.lid, "@lid"), "LID",
		p.messageID, "MESSAGE").Replace(text)
}

// probes lists the ways in which a caller can refer to a person. Each returns what the caller observes.
var probes = []struct {
	name string
	try  func(a tenant, p subject) any
}{
	{"check a number", func(a tenant, p subject) any { return a.do(&account.CheckNumbers{Numbers: []string{p.number}}) }},
	{"check a LID", func(a tenant, p subject) any { return a.do(&account.CheckNumbers{Numbers: []string{p.lid}}) }},
	{"send to a number", func(a tenant, p subject) any { return a.do(&account.SendMessage{Message: textTo(p.number, "hola")}) }},
	{"send to the other form", func(a tenant, p subject) any { return a.do(&account.SendMessage{Message: textTo(p.otherForm, "hola")}) }},
	{"send to a LID", func(a tenant, p subject) any { // the account's own phone gets a copy, which may name the number
		id := a.w.mustSend(a.Session, p.lid, account.Message{To: p.lid, Text: "hola"})
		var sent []phone.SentCopy
		isCopy := func(c phone.SentCopy) bool { return c.ID == id }
		a.w.eventually("the copy", func() bool { sent, _ = a.w.emu.Sent(mine); return slices.ContainsFunc(sent, isCopy) })
		return sent[slices.IndexFunc(sent, isCopy)].To
	}},
	{"mention a number", func(a tenant, p subject) any {
		return a.deliver(p.number, account.Message{Text: "@" + p.number, Mentions: []string{p.number}}).Text
	}},
	{"mention the other form", func(a tenant, p subject) any {
		return a.deliver(p.number, account.Message{Text: "@" + p.otherForm, Mentions: []string{p.otherForm}}).Text
	}},
	{"send a card", func(a tenant, p subject) any {
		return a.deliver(p.number, account.Message{Contacts: []account.Card{{Name: "Eva", Phone: p.otherForm}}}).Contacts
	}},
	{"name the sender of a quoted message", func(a tenant, p subject) any {
		reply := account.Message{To: a.w.addFriendsGroup(), Text: "sí", ReplyTo: &account.Reference{ID: "3EB0AA", Sender: p.number, Text: "?"}}
		return a.w.waitShown(friend, a.w.mustSend(a.Session, p.number, reply)).ReplyTo
	}},
	{"name the sender in a reaction", func(a tenant, p subject) any {
		_, err := a.Send(a.w.t.Context(), account.Message{To: p.lid, Key: p.number,
			Change: &account.Change{Kind: account.React, Emoji: "👍", Of: account.Reference{ID: p.messageID, Sender: p.number}}})
		return err
	}},
	{"receive a mention", func(a tenant, p subject) any {
		mention := fmt.Sprintf(`{"extendedTextMessage":{"text":"hi","contextInfo":{"mentionedJID":["%s@s.whatsapp.net",%q]}}}`, p.number, p.lid)
		_, event := a.receive(friend, phone.SendRequest{Raw: json.RawMessage(mention)})
		return event["mentions"]
	}},
	{"show typing", func(a tenant, p subject) any {
		return a.do(&account.ShowTyping{Chat: p.number, State: account.TypingText})
	}},
	{"mark as read", func(a tenant, p subject) any {
		return a.do(&account.MarkRead{Chat: p.number, IDs: []string{p.messageID}})
	}},
	{"read a picture", func(a tenant, p subject) any { return a.do(&account.ReadPicture{Of: p.number}) }},
	{"read an about text", func(a tenant, p subject) any { return a.do(&account.ReadAbout{Of: p.number}) }},
	{"block a number", func(a tenant, p subject) any {
		defer a.do(&account.Block{Who: p.number, Unblock: true})
		return a.do(&account.Block{Who: p.number})
	}},
	{"block a LID", func(a tenant, p subject) any {
		a.w.must(a.Do(a.w.t.Context(), &account.Block{Who: p.lid}))
		defer a.do(&account.Block{Who: p.lid, Unblock: true})
		return a.do(&account.ListBlocked{})
	}},
	{"follow a presence", func(a tenant, p subject) any {
		client, err := a.conn.CurrentClient()
		a.w.must(err)
		return a.recipients.PresenceAddress(a.w.t.Context(), client, types.NewJID(p.otherForm, types.DefaultUserServer))
	}},
	{"add to a group", func(a tenant, p subject) any {
		add := account.ChangeMembers{Key: p.number, ID: a.w.addFriendsGroup(), Action: "add", People: []string{p.number}}
		err := a.Do(a.w.t.Context(), &add)
		return fmt.Sprint(add.Results, errors.As(err, new(*account.ThrottledError)))
	}},
	{"read a chat", func(a tenant, p subject) any { return a.countMessages(p.number + "@s.whatsapp.net") }},
	{"download a file", func(a tenant, p subject) any {
		_, bySender, err := a.db.Events.File(a.w.t.Context(), a.cliente, p.messageID, p.number+"@s.whatsapp.net", "")
		_, byChat, chatErr := a.db.Events.File(a.w.t.Context(), a.cliente, p.messageID, "", p.number+"@s.whatsapp.net")
		return []any{bySender, byChat, err, chatErr}
	}},
	{"delete a person's data", func(a tenant, p subject) any {
		return []any{a.do(&account.ForgetPerson{Who: p.number}), a.countMessages(p.lid)}
	}},
	{"save a contact on the phone", func(a tenant, p subject) any {
		client, err := a.conn.CurrentClient()
		a.w.must(err)
		return client.Store.Contacts.PutContactName(a.w.t.Context(), types.NewJID(p.number, types.DefaultUserServer), "Eva", "Eva")
	}},
}

func (a tenant) countMessages(chat string) int {
	r := chats.Reader{Log: chatLog{a.db.Events, a.db.Contacts, a.db.Index}}
	list, _, err := r.Messages(a.w.t.Context(), a.cliente, []string{chat}, "", 10)
	a.w.must(err)
	return len(list)
}

// An account can't distinguish another account's customer from a person that no account knows. WhatsApp throttles its
// lookups here, so any difference would have to come from data that the accounts share.
func TestAnAccountLearnsNothingFromAnotherAccount(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	fx := newFixture(t)
	ours, theirs := fx.twoTenants()
	fx.mustSend(ours.Session, "first", account.Message{To: friend, Text: "hola"})
	var customers []string
	subjects := make([][2]subject, len(probes)) // for each probe, the other account's customer and a stranger
	for i := range subjects {
		for j := range 2 {
			number := addPhone(t, fx, fmt.Sprintf("54911555%d%04d", j, i))
			fx.must(fx.emu.HideNumber(number, []string{friend}))
			id, _ := ours.receive(number, phone.SendRequest{Type: "document", File: &phone.Attachment{Data: []byte(number), Filename: "a.txt"}})
			subjects[i][j] = subject{number, numberform.Other(number), server.LIDOf(number) + "@lid", id}
		}
		customers = append(customers, subjects[i][0].otherForm)
	}
	found, err := theirs.recipients.Check(t.Context(), customers, "")
	if err != nil || slices.ContainsFunc(found, func(c account.Contact) bool { return c.LID == "" }) {
		t.Fatalf("the other account's lookup: %+v, %v", found, err)
	}
	fx.setFault(fault.Fault{Kind: fault.Lookup, Backoff: int(time.Hour.Seconds())})

	for i, probe := range probes {
		var seen [2]string
		for j, p := range subjects[i] {
			seen[j] = p.mask(fmt.Sprintf("%+v", probe.try(ours, p)))
			_, event := ours.receive(p.number, phone.SendRequest{Text: "hola"})
			pair, _, err := ours.db.Contacts.Pair(t.Context(), ours.cliente, []string{p.number + "@s.whatsapp.net", p.lid})
			if err != nil || event["phone"] != nil || pair.LID != "" {
				t.Errorf("%s: the next event has phone %v, and the account has the pair %v, %v", probe.name, event["phone"], pair, err)
			}
		}
		if seen[0] != seen[1] {
			t.Errorf("%s:\n another account's customer: %s\n a stranger: %s", probe.name, seen[0], seen[1])
		}
	}
	pairs, _, err := ours.db.Contacts.Pairs(t.Context(), ours.cliente, "", 100)
	pairs = slices.DeleteFunc(pairs, func(p address.Person) bool { return p.Phone == mine || p.Phone == friend })
	if len(pairs) > 0 || err != nil {
		t.Errorf("the account lists %v, %v", pairs, err)
	}
}

// An account can write to people whose LID only another account knows: by number, by LID, and in a group.
func TestSendingToAnotherAccountsCustomers(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	ours, theirs := fx.twoTenants()
	const byNumber, byOtherForm, byLID, member = "5491155500001", "5491155500002", "5491155500003", "5491155500004"
	for _, number := range []string{byNumber, byOtherForm, byLID, member} {
		fx.must(fx.emu.HideNumber(addPhone(t, fx, number), []string{friend}))
		fx.mustSend(theirs.Session, number, account.Message{To: number, Text: "theirs"})
	}
	group, err := fx.emu.AddGroup("shop", []string{mine, member})
	fx.must(err)
	for number, chat := range map[string]string{
		byNumber: byNumber, byOtherForm: numberform.Other(byOtherForm), byLID: server.LIDOf(byLID) + "@lid", member: group,
	} {
		if got := fx.waitShown(number, fx.mustSend(ours.Session, number, account.Message{To: chat, Text: "ours"})); got.Text != "ours" {
			t.Errorf("a message to %s shows %+v", chat, got)
		}
		ours.receive(number, phone.SendRequest{Text: "thanks"})
	}
}

// chatLog joins the parts of a store that implement chats.Log.
type chatLog struct {
	*eventlog.Store
	*contacts.Directory
	*chatindex.Index
}

// joinParts joins the parts of a stored account.
func joinParts(a *store.Account) fullStore {
	return struct {
		*fence.Guard
		*contacts.NumberForms
		*settings.Cache
		*eventlog.Log
		*eventlog.MessageReader
		*eventlog.Files
		*eventlog.Sends
		*eventlog.Questions
		*device.Container
		*device.Inbox
		*device.History
		*device.Timers
		*device.Collections
		*purge.Account
		*admin.Reporter
		*admin.Restrictions
		*optouts.List
		*newchats.Counter
		*stories.Recipients
		*chatindex.Writer
		noStorageLimit
	}{
		a.Guard, a.NumberForms, a.Settings, a.Log, a.Messages, a.Files, a.Sends, a.Questions, a.Container, a.Inbox, a.History, a.Timers,
		a.Collections, a.Purge, a.Reporter, a.Restrictions, a.OptOuts, a.NewChats, a.Stories, a.Chats, noStorageLimit{},
	}
}
