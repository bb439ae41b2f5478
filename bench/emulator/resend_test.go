package emulator

import (
	"slices"
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
	"session-manager/node/lib/testwait"
)

// marshal returns a message's plaintext.
func marshal(t *testing.T, m *waE2E.Message) []byte {
	t.Helper()
	raw, err := proto.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

var unreadable = node{Tag: "enc", Attrs: attrs{"v": "2", "type": "msg"}, Content: []byte("nobody can read this")}

// awaitAck waits for a message's ack and returns its error code, or 0.
func (w *rawClient) awaitAck(id string) int {
	w.t.Helper()
	ack := w.next("ack", func(n *node) bool { return stanza.Text(n, "id") == id && stanza.Text(n, "class") == "message" })
	return stanza.Number(ack, "error")
}

// awaitRetry waits for a device's retry receipt and acknowledges it.
func (w *rawClient) awaitRetry(id string, by types.JID) {
	w.t.Helper()
	n := w.next("receipt", func(n *node) bool {
		return stanza.Text(n, "id") == id && stanza.Text(n, "type") == "retry" &&
			(stanza.JID(n, "from") == by || stanza.JID(n, "participant") == by)
	})
	w.send(el("ack", attrs{
		"id": id, "class": "receipt", "type": "retry", "to": stanza.JID(n, "from"), "participant": n.Attrs["participant"],
	}))
}

func awaitText(t *testing.T, e *Emulator, number, id string) {
	t.Helper()
	testwait.Eventually(t, "message "+id+" on phone "+number, func() bool {
		inbox, err := e.Inbox(number)
		return err == nil && slices.ContainsFunc(inbox, func(m phone.Message) bool { return m.ID == id && m.Text != "" })
	})
}

// A requested resend is delivered and isn't a duplicate, in every form that clients use. The request is recorded as an
// event.
func TestRequestedResendIsNotDuplicate(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, beto)
	w := newRawClient(t, e, ana)
	w.login(loginOptions{})
	to := lidJID(beto)
	for _, c := range []struct {
		id         string
		extraAttrs attrs
		to         types.JID
		wrap       bool
	}{
		{"DIRECT", nil, to, false},            // only the ciphertext
		{"NUMBER", nil, userJID(beto), false}, // the same, addressed by phone number
		{"WHOLE", nil, to, true},              // a full message for all devices
		{"WHOLE-NUMBER", nil, userJID(beto), true},
		{"MARKED", attrs{"device_fanout": "false"}, to, false}, // as whatsmeow sends it
	} {
		w.send(el("message", attrs{"id": c.id, "to": c.to, "type": "text"}, el("participants", nil, toNode(to, unreadable))))
		if code := w.awaitAck(c.id); code != 0 {
			t.Fatalf("%s: rejected with %d", c.id, code)
		}
		w.awaitRetry(c.id, to)
		if ev := awaitKind(t, e, referee.KindRetry, c.id); ev.Number != beto || ev.Code != 1 {
			t.Fatalf("%s: %+v", c.id, ev)
		}
		enc := w.encrypt(to, marshal(t, textMessage("otra vez")))
		content := []node{enc, w.identity()}
		if c.wrap {
			content = []node{{Tag: "participants", Content: []node{toNode(to, enc)}}, w.identity()}
		}
		w.send(stanza.With(node{Tag: "message", Attrs: attrs{"id": c.id, "to": c.to, "type": "text"}, Content: content}, c.extraAttrs))
		if code := w.awaitAck(c.id); code != 0 {
			t.Fatalf("%s: the resend was rejected with %d", c.id, code)
		}
		awaitText(t, e, beto, c.id)
	}
	if s := e.Stats(); s.Duplicates != 0 || s.Empty != 0 || s.Messages != 5 {
		t.Fatalf("stats: %+v", s)
	}
	// An unrequested resend is a duplicate.
	enc := w.encrypt(to, marshal(t, textMessage("y otra")))
	w.send(el("message", attrs{"id": "WHOLE", "to": to, "type": "text"}, el("participants", nil, toNode(to, enc)), w.identity()))
	w.awaitAck("WHOLE")
	if s := e.Stats(); s.Duplicates != 1 {
		t.Fatalf("got %d duplicates, want 1", s.Duplicates)
	}
}

// senderKey encrypts a group message and returns the sender key distribution and the ciphertext.
func (w *rawClient) senderKey(group types.JID, m *waE2E.Message) (*waE2E.Message, node) {
	w.t.Helper()
	key, err := w.device.SenderKey(group)
	if err != nil {
		w.t.Fatal(err)
	}
	encrypted, err := w.device.EncryptGroup(group, marshal(w.t, m))
	if err != nil {
		w.t.Fatal(err)
	}
	return &waE2E.Message{SenderKeyDistributionMessage: key}, *encrypted
}

// Each group member without the sender key requests a resend, which can target one member or all.
func TestResendInGroup(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, beto, caro)
	w := newRawClient(t, e, ana)
	name, err := e.AddGroup("grupo", []string{ana, beto, caro})
	if err != nil {
		t.Fatal(err)
	}
	group, _ := types.ParseJID(name)
	w.login(loginOptions{})
	send := func(id string, extraAttrs attrs, content ...node) {
		t.Helper()
		w.send(stanza.With(node{Tag: "message", Attrs: attrs{"id": id, "to": group, "type": "text"}, Content: content}, extraAttrs))
		if code := w.awaitAck(id); code != 0 {
			t.Fatalf("%s: rejected with %d", id, code)
		}
	}
	key, encrypted := w.senderKey(group, textMessage("a todos"))
	send("ALL", nil, encrypted)
	for range 2 { // in any order
		n := w.next("receipt", func(n *node) bool { return stanza.Text(n, "type") == "retry" && stanza.JID(n, "from") == group })
		if by := stanza.JID(n, "participant"); by.User != server.LIDOf(ana) && by.User != server.LIDOf(beto) && by.User != server.LIDOf(caro) {
			t.Fatal(n)
		}
	}
	var parts []node
	for _, number := range []string{ana, beto, caro} {
		parts = append(parts, toNode(lidJID(number), w.encrypt(lidJID(number), marshal(t, key))))
	}
	send("ALL", nil, el("participants", nil, parts...), encrypted, w.identity())
	awaitText(t, e, beto, "ALL")
	awaitText(t, e, caro, "ALL")
	_, other := w.senderKey(group, textMessage("a uno"))
	other.Content = append(slices.Clone(stanza.Bytes(&other)), 0) // corrupt it
	send("ONE", nil, other)
	w.awaitRetry("ONE", lidJID(beto))
	send("ONE", attrs{"participant": lidJID(beto), "device_fanout": "false"},
		w.encrypt(lidJID(beto), marshal(t, textMessage("a uno"))), w.identity())
	awaitText(t, e, beto, "ONE")
	if s := e.Stats(); s.Duplicates != 0 || s.Empty != 0 || s.Messages != 2 || s.Retries < 3 {
		t.Fatalf("stats: %+v", s)
	}
}

// Nodes that accompany a ciphertext are forwarded with it, except those meant for the server.
func TestMessageMetadataIsForwarded(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	w, other := newRawClient(t, e, ana), newRawClient(t, e, beto)
	name, err := e.AddGroup("grupo", []string{ana, beto})
	if err != nil {
		t.Fatal(err)
	}
	group, _ := types.ParseJID(name)
	w.login(loginOptions{})
	other.login(loginOptions{})
	metadata := []node{
		{Tag: "meta", Attrs: attrs{"polltype": "creation"}},
		{Tag: "reporting", Content: []node{{Tag: "reporting_tag", Content: []byte{1, 2, 3}}}},
		{Tag: "tctoken", Content: []byte{4}},
	}
	lid := other.device.LID
	key, encrypted := w.senderKey(group, textMessage("encuesta"))
	for id, sent := range map[string]node{
		"POLL": {Attrs: attrs{"to": lidJID(beto)}, Content: append([]node{
			el("participants", nil, toNode(lid, w.encrypt(lid, marshal(t, textMessage("encuesta"))))), w.identity()}, metadata...)},
		"AGAIN": {Attrs: attrs{"to": lid}, Content: append([]node{
			w.encrypt(lid, marshal(t, textMessage("encuesta"))), w.identity()}, metadata...)},
		"GROUP": {Attrs: attrs{"to": group}, Content: append([]node{
			el("participants", nil, toNode(lid, w.encrypt(lid, marshal(t, key)))), encrypted, w.identity()}, metadata...)},
	} {
		sent.Tag = "message"
		w.send(stanza.With(sent, attrs{"id": id, "type": "poll"}))
		n := other.next("message", func(n *node) bool { return stanza.Text(n, "id") == id })
		meta, _ := stanza.Child(n, "meta")
		reporting, _ := stanza.Child(n, "reporting")
		if meta == nil || stanza.Text(meta, "polltype") != "creation" ||
			reporting == nil || !slices.Equal(stanza.ChildBytes(reporting, "reporting_tag"), []byte{1, 2, 3}) {
			t.Fatalf("%s: %v", id, n)
		}
		for _, c := range n.GetChildren() {
			if c.Tag == "tctoken" || c.Tag == "participants" {
				t.Fatalf("%s: <%s> was forwarded", id, c.Tag)
			}
		}
		if identities := len(n.GetChildrenByTag("device-identity")); identities != 1 {
			t.Fatalf("%s: got %d device identities, want 1", id, identities)
		}
	}
}
