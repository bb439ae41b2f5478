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

// happened waits for the next event of a name after the first after ones, and returns its payload.
func (w *world) happened(m *memory, after int, name string) (payload map[string]any) {
	w.t.Helper()
	w.eventually(name, func() bool {
		m.mu.Lock()
		defer m.mu.Unlock()
		i := slices.IndexFunc(m.log[after:], func(e account.Event) bool { return e.Name == name })
		if i < 0 {
			return false
		}
		if err := json.Unmarshal(m.log[after+i].Payload, &payload); err != nil {
			w.t.Fatal(err)
		}
		return true
	})
	return payload
}

func (m *memory) events() int { m.mu.Lock(); defer m.mu.Unlock(); return len(m.log) }

// Each action on a phone becomes an event of its kind, in which people are identified by phone number.
func TestEventsOfPhones(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	const stranger = "5491100000003"
	if _, err := w.emu.AddPhone(stranger, "Eva"); err != nil {
		t.Fatal(err)
	}
	eva, err := w.emu.Find(stranger)
	if err != nil {
		t.Fatal(err)
	}
	group, err := w.emu.AddGroup("friends", []string{friend, mine})
	if err != nil {
		t.Fatal(err)
	}
	if joined := w.happened(m, 0, account.EventGroupJoined); joined["chat"] != group || joined["subject"] != "friends" {
		t.Errorf("joined %v", joined)
	}
	write := func(how func(string, phone.Writing) (string, error), what phone.Writing) func() error {
		return func() error { _, err := how(friend, what); return err }
	}
	change := func(c server.GroupChange) func() error {
		return func() error { _, err := w.emu.ChangeGroup(group, c); return err }
	}
	yes, subject := true, "old friends"
	chat := friend + "@s.whatsapp.net"
	for _, c := range []struct {
		do    func() error
		event string
		want  map[string]string // fields, formatted by fmt
	}{
		{write(w.emu.Write, phone.Writing{To: mine, ID: "TEXT01", Text: "hola", Mentions: []string{mine}}), account.EventMessage,
			map[string]string{"id": "TEXT01", "chat": chat, "phone": friend, "type": "text", "text": "hola", "offline": "false",
				"mentions": "[" + mine + "@s.whatsapp.net]"}},
		{write(w.emu.Write, phone.Writing{To: mine, Text: "yes", ReplyTo: &phone.ReplyTo{ID: "TEXT01"}}), account.EventMessage,
			map[string]string{"reply_to": "map[id:TEXT01 sender:" + chat + " text:hola]"}},
		{write(w.emu.Write, phone.Writing{To: mine, Type: "location", Latitude: 1, Longitude: 2, Name: "x"}), account.EventMessage,
			map[string]string{"type": "location", "location": "map[address:<nil> latitude:1 longitude:2 name:x]"}},
		{write(w.emu.Write, phone.Writing{To: mine, ID: "POLL01", Type: "poll",
			Poll: &phone.Poll{Name: "?", Options: []string{"a", "b"}, Selectable: 1}}), account.EventMessage,
			map[string]string{"type": "poll", "poll": "map[name:? options:[a b] selectable:1]"}},
		{write(w.emu.Vote, phone.Writing{To: mine, ID: "POLL01", Options: []string{"a"}}), account.EventVote,
			map[string]string{"votes": "[ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb]"}},
		{write(w.emu.React, phone.Writing{To: mine, ID: "TEXT01", Emoji: "👍"}), account.EventReaction,
			map[string]string{"emoji": "👍", "refers_to": "map[id:TEXT01 sender:" + chat + " text:<nil>]"}},
		{write(w.emu.Edit, phone.Writing{To: mine, ID: "TEXT01", Text: "adiós"}), account.EventEdited,
			map[string]string{"text": "adiós", "refers_to": "map[id:TEXT01 sender:" + chat + " text:<nil>]"}},
		{write(w.emu.Edit, phone.Writing{To: mine, ID: "TEXT01", Text: "sealed", Encrypted: true}), account.EventEdited,
			map[string]string{"text": "sealed", "refers_to": "map[id:TEXT01 sender:" + chat + " text:<nil>]"}},
		{write(w.emu.Revoke, phone.Writing{To: mine, ID: "TEXT01"}), account.EventRevoked,
			map[string]string{"refers_to": "map[id:TEXT01 sender:" + chat + " text:<nil>]"}},
		{func() error { _, err := w.emu.SendMessage(mine, friend, "by hand"); return err }, account.EventSent,
			map[string]string{"source": "phone", "chat": chat, "phone": friend, "from": mine + "@s.whatsapp.net", "text": "by hand"}},
		{func() error { _, err := w.emu.Call(friend, phone.Calling{To: mine, Video: true}); return err }, account.EventCall,
			map[string]string{"chat": chat, "phone": friend, "video": "true"}},
		{change(server.GroupChange{Subject: &subject, Approval: &yes}), account.EventGroupUpdate,
			map[string]string{"chat": group, "subject": subject}},
		{change(server.GroupChange{Promote: []string{mine}}), account.EventParticipants, map[string]string{"chat": group, "action": "promote"}},
		{change(server.GroupChange{Join: []string{stranger}}), account.EventGroupJoinRequest,
			map[string]string{"action": "created", "participants": "[map[lid:" + eva.LID.String() + " phone:" + stranger + "]]"}},
		{change(server.GroupChange{Remove: []string{mine}}), account.EventGroupLeft, map[string]string{"chat": group, "reason": "removed"}},
	} {
		before := m.events()
		if err := c.do(); err != nil {
			t.Fatalf("%s: %v", c.event, err)
		}
		got := w.happened(m, before, c.event)
		for field, want := range c.want {
			if text := fmt.Sprint(got[field]); text != want {
				t.Errorf("%s: %s is %s, want %s", c.event, field, text, want)
			}
		}
	}
	if state := s.Snapshot().State; state != account.Ready {
		t.Errorf("the session is %s", state)
	}
}

// A caller's message is logged with its send, and each later state follows once. Receipts of the account's own devices
// don't count.
func TestReceipts(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	before := m.events()
	sent, err := s.Send(context.Background(), message("k1", "hola"))
	if err != nil {
		t.Fatal(err)
	}
	if got := w.happened(m, before, account.EventSent); got["id"] != sent.MessageID || got["source"] != "api" || got["phone"] != friend {
		t.Errorf("message.sent is %v", got)
	}
	acks := func() (list []account.Ack) {
		m.mu.Lock()
		defer m.mu.Unlock()
		for _, r := range m.receipts {
			if slices.Contains(r.MessageIDs, sent.MessageID) && r.Phone == friend {
				list = append(list, r.Ack)
			}
		}
		slices.Sort(list) // the phone's receipt may overtake the server's
		return list
	}
	w.eventually("the phone to have it", func() bool { return len(acks()) == 2 })
	if err := w.emu.Read(friend, phone.Reading{IDs: []string{sent.MessageID}}); err != nil {
		t.Fatal(err)
	}
	w.eventually("it to be read", func() bool { return len(acks()) == 3 })
	if got, want := acks(), []account.Ack{account.AckServer, account.AckDevice, account.AckRead}; !slices.Equal(got, want) {
		t.Errorf("acks %v, want %v", got, want)
	}
	id, err := w.emu.SendMessage(friend, mine, "read me")
	if err != nil {
		t.Fatal(err)
	}
	w.eventually("the phone to show it", func() bool { return len(w.inbox(mine)) > 0 })
	if err := w.emu.Read(mine, phone.Reading{IDs: []string{id}}); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Send(context.Background(), message("k2", "after it")); err != nil {
		t.Fatal(err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if slices.ContainsFunc(m.receipts, func(r account.Receipt) bool { return slices.Contains(r.MessageIDs, id) }) {
		t.Error("that our phone has read a message counts as a receipt of ours")
	}
}

// Receipts in a group are reported for the group. A message that goes out again under its ID causes no second event.
func TestReceiptsOfAGroup(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	group, err := w.emu.AddGroup("friends", []string{friend, mine})
	if err != nil {
		t.Fatal(err)
	}
	before := m.events()
	first, err := s.Send(context.Background(), to(group, "hola"))
	if err != nil {
		t.Fatal(err)
	}
	m.mu.Lock()
	for key, send := range m.sends { // as if the owner had died before it stored the acknowledgement
		send.Done = false
		m.sends[key] = send
	}
	m.mu.Unlock()
	if again, err := s.Send(context.Background(), to(group, "hola")); err != nil || again.MessageID != first.MessageID {
		t.Fatalf("again: %+v, %v", again, err)
	}
	var got []account.Receipt
	w.eventually("the member's receipt", func() bool {
		m.mu.Lock()
		defer m.mu.Unlock()
		got = slices.Clone(m.receipts)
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
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, e := range m.log[before:] {
		if e.Name == account.EventSent {
			sent++
		}
	}
	if sent != 1 {
		t.Errorf("%d events message.sent of one message", sent)
	}
}

// Each restriction by WhatsApp is an event, whether it concerns new chats or everything.
func TestRestrictionEvents(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	before := m.events()
	until := time.Now().Add(time.Hour).Truncate(time.Second).UTC()
	w.announceLock(true, until)
	got := w.happened(m, before, account.EventRestriction)
	if got["kind"] != "reachout" || got["active"] != true || got["until"] != until.Format("2006-01-02T15:04:05.000Z") {
		t.Errorf("a lock on new chats: %v", got)
	}
	before = m.events()
	w.fault(fault.Fault{Kind: fault.Fail, Code: 403})
	w.fault(fault.Fault{Kind: fault.Drop, ForMS: 1})
	w.waitFor(s, account.DisconnectedBanned)
	if got = w.happened(m, before, account.EventRestriction); got["kind"] != "locked" || got["code"] != 403.0 || got["until"] != nil {
		t.Errorf("a lock of the account: %v", got)
	}
	if got = w.happened(m, before, account.EventStatus); got["state"] != string(account.DisconnectedBanned) || got["reason"] != "BANNED" {
		t.Errorf("the status is %v", got)
	}
}

// A status for all contacts isn't addressed to the account, so it is no event.
func TestAStatusIsNoEvent(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	writer := types.NewJID(friend, types.DefaultUserServer)
	for id, chat := range map[string]types.JID{"CHAT": writer, "STATUS": types.StatusBroadcastJID} {
		info := types.MessageInfo{ID: id, Timestamp: time.Now(), MessageSource: types.MessageSource{Chat: chat, Sender: writer}}
		e := &events.Message{Info: info, RawMessage: &waE2E.Message{Conversation: proto.String("on holiday")}}
		if !s.handle(s.client, e.UnwrapRaw()) || !s.handle(s.client, &events.UndecryptableMessage{Info: info}) {
			t.Errorf("%s is not acknowledged, and would come again", id)
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, ok := m.incoming["CHAT"]; !ok || len(m.incoming) != 1 {
		t.Errorf("stored %+v", m.incoming)
	}
}

// A message that WhatsApp refuses has the state of an error.
func TestARefusedSendIsAnError(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	w.fault(fault.Fault{Kind: fault.Nack, Code: 463, Count: 1})
	if _, err := s.Send(context.Background(), message("k1", "hola")); err == nil {
		t.Fatal("it was sent")
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.receipts) != 1 || m.receipts[0].Ack != account.AckError || m.receipts[0].Code != 463 {
		t.Errorf("receipts %+v", m.receipts)
	}
}

// A restart that takes seconds is no event. A ban is one.
func TestStatusEvents(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	if got := w.happened(m, 0, account.EventStatus); got["state"] != string(account.QRRequired) {
		t.Errorf("first %v", got)
	}
	w.eventually("READY to be told", func() bool { return m.lastStatus() == account.Ready })
	stopNow(t, s)
	before := m.events()
	m.mu.Lock()
	m.status = account.Ready
	m.mu.Unlock()
	w.waitFor(w.start(m), account.Ready)
	w.fault(fault.Fault{Kind: fault.Ban})
	got := w.happened(m, before, account.EventStatus)
	if got["state"] != string(account.DisconnectedBanned) || got["previous"] != string(account.Ready) || got["reason"] != "BANNED" {
		t.Errorf("after the restart the first status is %v", got)
	}
}

// A message shows whether it arrived while the account was offline.
func TestMessagesThatWaited(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	stopNow(t, w.pair(m))
	for _, waits := range []bool{true, false} {
		before := m.events()
		if _, err := w.emu.SendMessage(friend, mine, "hola"); err != nil {
			t.Fatal(err)
		}
		if waits {
			w.waitFor(w.start(m), account.Ready)
		}
		if got := w.happened(m, before, account.EventMessage); got["offline"] != waits {
			t.Errorf("want offline %v: %v", waits, got)
		}
	}
}

func (m *memory) lastStatus() (state account.State) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, e := range m.log {
		var p struct{ State account.State }
		if e.Name == account.EventStatus && json.Unmarshal(e.Payload, &p) == nil {
			state = p.State
		}
	}
	return state
}

// Short-lived events are announced but not stored.
func TestPassingEvents(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	w.pair(m)
	m.mu.Lock()
	defer m.mu.Unlock()
	i := slices.IndexFunc(m.log, func(e account.Event) bool { return e.Name == account.EventQR })
	if i < 0 || !m.log[i].Passes() {
		t.Fatalf("no QR code among %d events, or it is stored", len(m.log))
	}
	var qr struct {
		QR      string
		Expires time.Time `json:"expires_at"`
	}
	if err := json.Unmarshal(m.log[i].Payload, &qr); err != nil || qr.QR == "" || time.Until(qr.Expires) <= 0 {
		t.Errorf("%+v, %v", qr, err)
	}
}
