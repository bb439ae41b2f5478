package session

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
)

// Each action on a phone produces an event of the matching type, which identifies people by phone number.
func TestPhoneActionsBecomeEvents(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	const stranger = "5491100000003"
	if _, err := fx.emu.AddPhone(stranger, "Eva"); err != nil {
		t.Fatal(err)
	}
	eva, err := fx.emu.Find(stranger)
	if err != nil {
		t.Fatal(err)
	}
	group, err := fx.emu.AddGroup("friends", []string{friend, mine})
	if err != nil {
		t.Fatal(err)
	}
	if joined := fx.waitEvent(acct, 0, account.EventGroupJoined); joined["chat"] != group || joined["subject"] != "friends" {
		t.Errorf("joined %v", joined)
	}
	write := func(action func(string, phone.SendRequest) (string, error), writing phone.SendRequest) func() error {
		return func() error { _, err := action(friend, writing); return err }
	}
	change := func(c server.GroupChange) func() error {
		return func() error { _, err := fx.emu.ChangeGroup(group, c); return err }
	}
	yes, subject := true, "old friends"
	chat := friend + "@s.whatsapp.net"
	for _, c := range []struct {
		do    func() error
		event string
		want  map[string]string // fields, formatted by fmt
	}{
		{write(fx.emu.Write, phone.SendRequest{To: mine, ID: "TEXT01", Text: "hola", Mentions: []string{mine}}), account.EventMessage,
			map[string]string{"id": "TEXT01", "chat": chat, "phone": friend, "type": "text", "text": "hola", "offline": "false",
				"mentions": "[" + mine + "@s.whatsapp.net]"}},
		{write(fx.emu.Write, phone.SendRequest{To: mine, Text: "yes", ReplyTo: &phone.ReplyTo{ID: "TEXT01"}}), account.EventMessage,
			map[string]string{"reply_to": "map[id:TEXT01 sender:" + chat + " text:hola]"}},
		{write(fx.emu.Write, phone.SendRequest{To: mine, Type: "location", Latitude: 1, Longitude: 2, Name: "x"}), account.EventMessage,
			map[string]string{"type": "location", "location": "map[address:<nil> latitude:1 longitude:2 name:x]"}},
		{write(fx.emu.Write, phone.SendRequest{To: mine, ID: "POLL01", Type: "poll",
			Poll: &phone.Poll{Name: "?", Options: []string{"a", "b"}, Selectable: 1}}), account.EventMessage,
			map[string]string{"type": "poll", "poll": "map[name:? options:[a b] selectable:1]"}},
		{write(fx.emu.Vote, phone.SendRequest{To: mine, ID: "POLL01", Options: []string{"a"}}), account.EventVote,
			map[string]string{"votes": "[ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb]"}},
		{write(fx.emu.React, phone.SendRequest{To: mine, ID: "TEXT01", Emoji: "👍"}), account.EventReaction,
			map[string]string{"emoji": "👍", "refers_to": "map[id:TEXT01 sender:" + chat + " text:<nil>]"}},
		{write(fx.emu.Edit, phone.SendRequest{To: mine, ID: "TEXT01", Text: "adiós"}), account.EventEdited,
			map[string]string{"text": "adiós", "refers_to": "map[id:TEXT01 sender:" + chat + " text:<nil>]"}},
		{write(fx.emu.Edit, phone.SendRequest{To: mine, ID: "TEXT01", Text: "sealed", Encrypted: true}), account.EventEdited,
			map[string]string{"text": "sealed", "refers_to": "map[id:TEXT01 sender:" + chat + " text:<nil>]"}},
		{write(fx.emu.Revoke, phone.SendRequest{To: mine, ID: "TEXT01"}), account.EventRevoked,
			map[string]string{"refers_to": "map[id:TEXT01 sender:" + chat + " text:<nil>]"}},
		{func() error { _, err := fx.emu.SendMessage(mine, friend, "by hand"); return err }, account.EventSent,
			map[string]string{"source": "phone", "origin": "phone", "chat": chat,
				"phone": friend, "from": mine + "@s.whatsapp.net", "text": "by hand"}},
		{func() error { _, err := fx.emu.Call(friend, phone.CallRequest{To: mine, Video: true}); return err }, account.EventCall,
			map[string]string{"chat": chat, "phone": friend, "video": "true"}},
		{change(server.GroupChange{Subject: &subject, Approval: &yes}), account.EventGroupUpdate,
			map[string]string{"chat": group, "subject": subject}},
		{change(server.GroupChange{Promote: []string{mine}}), account.EventParticipants, map[string]string{"chat": group, "action": "promote"}},
		{change(server.GroupChange{Join: []string{stranger}}), account.EventGroupJoinRequest,
			map[string]string{"action": "created", "participants": "[map[lid:" + eva.LID.String() + " phone:" + stranger + "]]"}},
		{change(server.GroupChange{Remove: []string{mine}}), account.EventGroupLeft, map[string]string{"chat": group, "reason": "removed"}},
	} {
		before := acct.eventCount()
		if err := c.do(); err != nil {
			t.Fatalf("%s: %v", c.event, err)
		}
		got := fx.waitEvent(acct, before, c.event)
		for field, want := range c.want {
			if text := fmt.Sprint(got[field]); text != want {
				t.Errorf("%s: %s is %s, want %s", c.event, field, text, want)
			}
		}
	}
	if state := s.Snapshot().State; state != account.Ready {
		t.Errorf("got state %s, want READY", state)
	}
}

// A message is logged when it is sent, and each later delivery state is recorded once. Receipts from the account's own
// devices are ignored.
func TestReceiptsAreRecordedOnce(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	before := acct.eventCount()
	sent, err := s.Send(context.Background(), keyedText("k1", "hola"))
	if err != nil {
		t.Fatal(err)
	}
	if got := fx.waitEvent(acct, before, account.EventSent); got["id"] != sent.MessageID || got["source"] != "api" || got["phone"] != friend {
		t.Errorf("message.sent is %v", got)
	}
	acks := func() (list []account.Ack) {
		acct.mu.Lock()
		defer acct.mu.Unlock()
		for _, r := range acct.receipts {
			if slices.Contains(r.MessageIDs, sent.MessageID) && r.Phone == friend {
				list = append(list, r.Ack)
			}
		}
		slices.Sort(list) // the phone's receipt may overtake the server's
		return list
	}
	fx.eventually("the delivery receipt", func() bool { return len(acks()) == 2 })
	if err := fx.emu.Read(friend, phone.ReadRequest{IDs: []string{sent.MessageID}}); err != nil {
		t.Fatal(err)
	}
	fx.eventually("the read receipt", func() bool { return len(acks()) == 3 })
	if got, want := acks(), []account.Ack{account.AckServer, account.AckDevice, account.AckRead}; !slices.Equal(got, want) {
		t.Errorf("acks %v, want %v", got, want)
	}
	id, err := fx.emu.SendMessage(friend, mine, "read me")
	if err != nil {
		t.Fatal(err)
	}
	fx.eventually("the phone to show it", func() bool { return len(fx.inbox(mine)) > 0 })
	if err := fx.emu.Read(mine, phone.ReadRequest{IDs: []string{id}}); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Send(context.Background(), keyedText("k2", "after it")); err != nil {
		t.Fatal(err)
	}
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if slices.ContainsFunc(acct.receipts, func(r account.Receipt) bool { return slices.Contains(r.MessageIDs, id) }) {
		t.Error("a read receipt from the account's own phone was recorded")
	}
}

// Receipts in a group are reported for the group. Resending a message with the same ID causes no second event.
func TestGroupReceipts(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	group, err := fx.emu.AddGroup("friends", []string{friend, mine})
	if err != nil {
		t.Fatal(err)
	}
	before := acct.eventCount()
	first, err := s.Send(context.Background(), textTo(group, "hola"))
	if err != nil {
		t.Fatal(err)
	}
	acct.mu.Lock()
	for key, send := range acct.sends { // as if the owner had died before it stored the acknowledgement
		send.Acked = false
		acct.sends[key] = send
	}
	acct.mu.Unlock()
	if again, err := s.Send(context.Background(), textTo(group, "hola")); err != nil || again.MessageID != first.MessageID {
		t.Fatalf("again: %+v, %v", again, err)
	}
	var got []account.Receipt
	fx.eventually("the member's receipt", func() bool {
		acct.mu.Lock()
		defer acct.mu.Unlock()
		got = slices.Clone(acct.receipts)
		return slices.ContainsFunc(got, func(r account.Receipt) bool { return r.Ack == account.AckDevice })
	})
	for _, r := range got {
		by := ""
		if r.Ack == account.AckDevice {
			by = friend + "@s.whatsapp.net"
		}
		if r.Chat != group || !r.Group || r.Phone != "" || r.LID != "" || r.By != by {
			t.Errorf("receipt %+v", r)
		}
	}
	sent := 0
	acct.mu.Lock()
	defer acct.mu.Unlock()
	for _, e := range acct.log[before:] {
		if e.Name == account.EventSent {
			sent++
		}
	}
	if sent != 1 {
		t.Errorf("got %d message.sent events, want 1", sent)
	}
}

// Every restriction by WhatsApp is an event, whether it affects only new chats or the whole account.
func TestRestrictionEvents(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.waitReadyEvent(acct)
	before := acct.eventCount()
	until := time.Now().Add(time.Hour).Truncate(time.Second).UTC()
	fx.announceLock(true, until)
	got := fx.waitEvent(acct, before, account.EventRestriction)
	if got["kind"] != "reachout" || got["active"] != true || got["until"] != until.Format("2006-01-02T15:04:05.000Z") {
		t.Errorf("a lock on new chats: %v", got)
	}
	before = acct.eventCount()
	fx.setFault(fault.Fault{Kind: fault.Fail, Code: 403})
	fx.setFault(fault.Fault{Kind: fault.Drop, ForMS: 1})
	fx.waitState(s, account.DisconnectedBanned)
	if got = fx.waitEvent(acct, before, account.EventRestriction); got["kind"] != "locked" || got["code"] != 403.0 || got["until"] != nil {
		t.Errorf("a lock of the account: %v", got)
	}
	if got = fx.waitEvent(acct, before, account.EventStatus); got["state"] != string(account.DisconnectedBanned) || got["reason"] != "BANNED" {
		t.Errorf("the status is %v", got)
	}
}

// A status update isn't addressed to the account.
func TestStatusUpdatesAreIgnored(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	writer := types.NewJID(friend, types.DefaultUserServer)
	for id, chat := range map[string]types.JID{"CHAT": writer, "STATUS": types.StatusBroadcastJID} {
		info := types.MessageInfo{ID: id, Timestamp: time.Now(), MessageSource: types.MessageSource{Chat: chat, Sender: writer}}
		e := &events.Message{Info: info, RawMessage: &waE2E.Message{Conversation: proto.String("on holiday")}}
		if !s.handleEvent(s.client, e.UnwrapRaw()) || !s.handleEvent(s.client, &events.UndecryptableMessage{Info: info}) {
			t.Errorf("%s was not acknowledged", id)
		}
	}
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if _, ok := acct.incoming["CHAT"]; !ok || len(acct.incoming) != 1 {
		t.Errorf("stored %+v", acct.incoming)
	}
}

func TestRejectedSendRecordsErrorReceipt(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.setFault(fault.Fault{Kind: fault.Nack, Code: 463, Count: 1})
	if _, err := s.Send(context.Background(), keyedText("k1", "hola")); err == nil {
		t.Fatal("Send succeeded, want an error")
	}
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if len(acct.receipts) != 1 || acct.receipts[0].Ack != account.AckError || acct.receipts[0].Code != 463 {
		t.Errorf("receipts %+v", acct.receipts)
	}
}

// A restart that takes only seconds causes no event, but a ban does.
func TestStatusEvents(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	addPhone(t, fx, mine)
	s := fx.start(acct)
	// Scan only after the event, because a state that has already passed isn't published.
	if got := fx.waitEvent(acct, 0, account.EventStatus); got["state"] != string(account.QRRequired) {
		t.Errorf("first status: got %v, want QR_REQUIRED", got)
	}
	if _, err := fx.emu.Scan(t.Context(), mine, fx.waitState(s, account.QRRequired).QR); err != nil {
		t.Fatal(err)
	}
	fx.waitReadyEvent(acct)
	stopNow(t, s)
	before := acct.eventCount()
	acct.mu.Lock()
	acct.status = account.Ready
	acct.mu.Unlock()
	fx.waitState(fx.start(acct), account.Ready)
	fx.setFault(fault.Fault{Kind: fault.Ban})
	got := fx.waitEvent(acct, before, account.EventStatus)
	if got["state"] != string(account.DisconnectedBanned) || got["previous"] != string(account.Ready) || got["reason"] != "BANNED" {
		t.Errorf("after the restart the first status is %v", got)
	}
}

func TestOfflineMessagesAreMarked(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	stopNow(t, fx.pair(acct))
	for _, offline := range []bool{true, false} {
		before := acct.eventCount()
		if _, err := fx.emu.SendMessage(friend, mine, "hola"); err != nil {
			t.Fatal(err)
		}
		if offline {
			fx.waitState(fx.start(acct), account.Ready)
		}
		if got := fx.waitEvent(acct, before, account.EventMessage); got["offline"] != offline {
			t.Errorf("want offline %v: %v", offline, got)
		}
	}
}

// waitReadyEvent waits for the session.status event for READY, which is stored some time after the state has changed.
func (fx *fixture) waitReadyEvent(acct *fakeAccount) {
	fx.t.Helper()
	fx.eventually("the READY event", func() bool { return acct.lastStatus() == account.Ready })
}

func (acct *fakeAccount) lastStatus() (state account.State) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	for _, e := range acct.log {
		var p struct{ State account.State }
		if e.Name == account.EventStatus && json.Unmarshal(e.Payload, &p) == nil {
			state = p.State
		}
	}
	return state
}

func TestQREventsAreTransient(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	start := time.Now()
	fx.pair(acct)
	acct.mu.Lock()
	defer acct.mu.Unlock()
	i := slices.IndexFunc(acct.log, func(e account.Event) bool { return e.Name == account.EventQR })
	if i < 0 || !acct.log[i].IsTransient() {
		t.Fatalf("none of %d events is a transient QR code event", len(acct.log))
	}
	var qr struct {
		QR      string
		Expires time.Time `json:"expires_at"`
	}
	if err := json.Unmarshal(acct.log[i].Payload, &qr); err != nil || qr.QR == "" || !qr.Expires.After(start) {
		t.Errorf("%+v, %v", qr, err)
	}
}
