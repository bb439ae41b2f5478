package emulator

import (
	"testing"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
	"session-manager/node/lib/testwait"
)

// sendIQ sends an arbitrary query and returns the first child of the response.
func sendIQ(t *testing.T, c *client, xmlns, kind string, content ...node) (*node, error) {
	t.Helper()
	resp, err := internals(c).SendIQ(t.Context(), whatsmeow.DangerousInfoQuery{
		Namespace: xmlns, Type: whatsmeow.DangerousInfoQueryType(kind), To: types.ServerJID, Content: content, Timeout: testwait.Timeout,
	})
	if err != nil {
		return nil, err
	}
	if children := resp.GetChildren(); len(children) > 0 {
		return &children[0], nil
	}
	return resp, nil
}

func TestQueriesGetContentOrError(t *testing.T) {
	t.Parallel()
	e := startFull(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	must := func(n *node, err error) *node {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	digest := must(sendIQ(t, c, "encrypt", "get", node{Tag: "digest"}))
	for _, tag := range []string{"registration", "type", "identity", "skey", "list", "hash"} {
		if _, ok := stanza.Child(digest, tag); digest.Tag != "digest" || !ok {
			t.Fatalf("digest has no %s: %v", tag, digest)
		}
	}
	list, _ := stanza.Child(digest, "list")
	if n := len(list.GetChildren()); n != 812 {
		t.Fatalf("got %d one-time keys, want 812", n)
	}
	if props := must(sendIQ(t, c, "abt", "get", node{Tag: "props"})); stanza.Text(props, "hash") == "" || len(props.GetChildren()) == 0 {
		t.Fatal(props)
	}
	if l := must(sendIQ(t, c, "blocklist", "get")); stanza.Text(l, "dhash") == "" {
		t.Fatal(l)
	}
	if p := must(sendIQ(t, c, "privacy", "get", node{Tag: "privacy"})); len(p.GetChildren()) == 0 {
		t.Fatal(p)
	}
	sync := must(sendIQ(t, c, "w:sync:app:state", "set", node{Tag: "sync", Content: []node{
		{Tag: "collection", Attrs: attrs{"name": "regular"}}, {Tag: "collection", Attrs: attrs{"name": "critical_block"}}}}))
	if len(sync.GetChildren()) != 2 {
		t.Fatal(sync)
	}
	if m := must(sendIQ(t, c, "w:m", "set", node{Tag: "media_conn"})); stanza.Text(m, "auth") == "" {
		t.Fatal(m)
	}
	must(sendIQ(t, c, "w:p", "get", node{Tag: "ping"}))
	if g := must(sendIQ(t, c, "w:g2", "get", node{Tag: "participating"})); g.Tag != "groups" {
		t.Fatal(g)
	}
	before := e.Stats().Unknown
	if _, err := sendIQ(t, c, "future", "get", node{Tag: "thing"}); err == nil {
		t.Fatal("an unknown query got a result")
	}
	if _, err := sendIQ(t, c, "encrypt", "set", node{Tag: "key_upload_of_another_kind"}); err == nil {
		t.Fatal("an unknown query in a known namespace got a result")
	}
	if n := e.Stats().Unknown - before; n != 2 {
		t.Fatalf("%d unknown queries were recorded", n)
	}
	if _, err := sendIQ(t, c, "encrypt", "set", node{Tag: "rotate", Content: []node{{Tag: "skey"}}}); err == nil {
		t.Fatal("a rotation without a key was accepted")
	}
}

func TestUsyncFindsOnlyRegisteredNumbers(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	found, err := c.IsOnWhatsApp(t.Context(), []string{"+" + beto, "+" + caro})
	if err != nil || len(found) != 2 {
		t.Fatalf("%+v %v", found, err)
	}
	for _, f := range found { // in any order
		if known := f.Query == "+"+beto; f.IsIn != known || known && f.PhoneNumber.User != beto {
			t.Fatalf("%+v", f)
		}
	}
	info, err := c.GetUserInfo(t.Context(), []types.JID{userJID(beto), userJID(caro)})
	if err != nil || len(info) != 1 || info[userJID(beto)].LID.User != server.LIDOf(beto) {
		t.Fatalf("%+v %v", info, err)
	}
}

func sendRaw(t *testing.T, c *client, n node) {
	t.Helper()
	if err := internals(c).SendNode(t.Context(), n); err != nil {
		t.Fatal(err)
	}
}

// awaitKind waits for a referee event with the given kind and stanza ID.
func awaitKind(t *testing.T, e *Emulator, kind, id string) referee.Event {
	t.Helper()
	var out referee.Event
	testwait.Eventually(t, "event "+kind+" of "+id, func() bool {
		for _, ev := range e.Events(0) {
			if ev.Kind == kind && ev.ID == id {
				out = ev
				return true
			}
		}
		return false
	})
	return out
}

func TestMessagesWithoutRecipientAreRejected(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	lid := types.NewJID(server.LIDOf(beto), types.HiddenUserServer)
	sendRaw(t, c, node{Tag: "message", Attrs: attrs{"id": "EMPTY", "to": lid, "type": "text"}, Content: []node{{Tag: "participants"}}})
	awaitKind(t, e, referee.KindEmpty, "EMPTY")
	if ev := awaitKind(t, e, referee.KindMessageFailed, "EMPTY"); ev.Code != 400 {
		t.Fatalf("%+v", ev)
	}
	unregistered := userJID(caro)
	sendRaw(t, c, el("message", attrs{"id": "NOBODY", "to": unregistered, "type": "text"},
		el("participants", nil, toNode(unregistered, unreadable))))
	if ev := awaitKind(t, e, referee.KindMessageFailed, "NOBODY"); ev.Code != 404 {
		t.Fatalf("%+v", ev)
	}
	if s := e.Stats(); s.Messages != 0 || s.Empty != 1 {
		t.Fatalf("stats: %+v", s)
	}
}

func TestResendDeliversOnlyDirectCiphertext(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro)
	c := pair(t, e, ana)
	sendTo(t, c, beto, "hola")
	inboxOf(t, e, beto, 1)
	lid := types.NewJID(server.LIDOf(beto), types.HiddenUserServer)
	sendRaw(t, c, el("message", attrs{"id": "RESENT", "to": lid, "type": "text", "device_fanout": false},
		unreadable, el("participants", nil, toNode(lidJID(caro), unreadable))))
	awaitKind(t, e, referee.KindUndecryptable, "RESENT")
	for _, ev := range e.Events(0) {
		if ev.ID == "RESENT" && ev.Number == caro {
			t.Fatalf("the resend was also delivered to a participant: %+v", ev)
		}
	}
}

func TestClientErrorsAreRecordedWithoutDisconnecting(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := pair(t, e, ana)
	sendRaw(t, c, node{Tag: "receipt", Attrs: attrs{"id": "NOTO"}})
	awaitKind(t, e, referee.KindClientError, "NOTO")
	sendRaw(t, c, node{Tag: "message", Attrs: attrs{"id": "NOTO2"}})
	awaitKind(t, e, referee.KindClientError, "NOTO2")
	sendRaw(t, c, node{Tag: "novelty", Attrs: attrs{"id": "NEW"}})
	awaitKind(t, e, referee.KindUnknown, "NEW")
	sendRaw(t, c, node{Tag: "ack", Attrs: attrs{"id": "BAD", "class": "message", "error": 487, "to": types.ServerJID}})
	if ev := awaitKind(t, e, referee.KindNack, "BAD"); ev.Code != 487 {
		t.Fatalf("%+v", ev)
	}
	if !c.IsConnected() {
		t.Fatal("the socket was closed")
	}
}
