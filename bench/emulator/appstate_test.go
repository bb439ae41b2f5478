package emulator

import (
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types/events"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/stanza"
	"session-manager/node/lib/testwait"
)

// A newly paired device gets the app state key from its phone and reads the push name from the app state.
func TestPairedDeviceSyncsPushName(t *testing.T) {
	t.Parallel()
	e := startFull(t, Options{})
	addPhones(t, e, ana)
	c := newClient(t, e, nil)
	c.EmitAppStateEventsOnFullSync = true
	link(t, e, c, ana)
	if name := await[*events.PushNameSetting](c, nil); name.Action.GetName() != "phone "+ana {
		t.Fatalf("unexpected push name: %v", name.Action)
	}
	await(c, func(s *events.AppStateSyncComplete) bool { return s.Name == "regular_low" })
	testwait.Eventually(t, "the initial sync to complete", func() bool { return !e.Devices()[0].Fresh })
	w := rawClientOf(t, e, ana, c.Store) // replaces c's connection
	w.login(loginOptions{})
	if again := tagged(w.drain(), "message"); len(again) != 0 {
		t.Fatalf("the initial sync was repeated: %v", again)
	}
	if s := e.Stats(); s.Messages != 0 || s.Undecryptable != 0 || s.Unknown != 0 || e.Devices()[0].Queued != 0 {
		t.Fatalf("stats: %+v", s)
	}
}

// The phone repeats the initial sync at each login until it is acknowledged, and resends the key on request.
func TestInitialSyncRepeatsUntilAcknowledged(t *testing.T) {
	t.Parallel()
	e := startFull(t, Options{})
	addPhones(t, e, ana)
	c := newClient(t, e, nil)
	c.DisableLoginAutoReconnect = true // leave the initial sync for w to receive
	c.connect()
	if _, err := e.Scan(t.Context(), ana, await[*events.QR](c, nil).Codes[0]); err != nil {
		t.Fatal(err)
	}
	await[*events.ManualLoginReconnect](c, nil)
	c.Disconnect()
	w := rawClientOf(t, e, ana, c.Store)
	own := lidJID(ana)
	decrypt := func(n *node) *waE2E.Message {
		t.Helper()
		if stanza.JID(n, "from") != own || stanza.Text(n, "category") != "peer" {
			t.Fatal(n)
		}
		return w.decrypt(own, n)
	}
	w.login(loginOptions{})
	first := decrypt(w.next("message", nil)).GetProtocolMessage().GetAppStateSyncKeyShare().GetKeys()
	if len(first) != 1 || len(first[0].GetKeyData().GetKeyData()) != 32 {
		t.Fatal(first)
	}
	w.login(loginOptions{})
	n := w.next("message", nil)
	if again := decrypt(n).GetProtocolMessage().GetAppStateSyncKeyShare().GetKeys(); !proto.Equal(again[0], first[0]) {
		t.Fatal("the second login got a different key")
	}
	w.send(node{Tag: "receipt", Attrs: attrs{"id": stanza.Text(n, "id"), "to": own, "type": "peer_msg"}})
	sync := w.next("notification", nil)
	collection, _ := stanza.Child(sync, "collection")
	if stanza.Text(sync, "type") != "server_sync" || collection == nil ||
		stanza.Text(collection, "name") != "critical_block" || stanza.Number(collection, "version") != 1 {
		t.Fatal(sync)
	}
	patches := func(version int) int {
		resp := w.query("w:sync:app:state", "set", el("sync", nil, el("collection", attrs{"name": "critical_block", "version": version})))
		sync, _ := stanza.Child(resp, "sync")
		collection, _ := stanza.Child(sync, "collection")
		if list, ok := stanza.Child(collection, "patches"); ok {
			return len(list.GetChildren())
		}
		return 0
	}
	if patches(0) != 1 || patches(1) != 0 {
		t.Fatal("want one patch since version 0 and none since version 1")
	}
	w.send(el("ack", attrs{"id": stanza.Text(sync, "id"), "class": "notification", "type": "server_sync", "to": stanza.JID(sync, "from")}))
	w.drain()
	w.login(loginOptions{})
	if messages := tagged(w.drain(), "message"); len(messages) != 0 {
		t.Fatal("the initial sync was repeated: ", messages)
	}
	request := marshal(t, &waE2E.Message{ProtocolMessage: &waE2E.ProtocolMessage{
		Type:                   waE2E.ProtocolMessage_APP_STATE_SYNC_KEY_REQUEST.Enum(),
		AppStateSyncKeyRequest: &waE2E.AppStateSyncKeyRequest{KeyIDs: []*waE2E.AppStateSyncKeyId{first[0].KeyID}},
	}})
	w.send(el("message", attrs{"id": "REQUEST", "to": own, "type": "text", "category": "peer"}, w.encrypt(own, request), w.identity()))
	shared := decrypt(w.next("message", nil)).GetProtocolMessage().GetAppStateSyncKeyShare().GetKeys()
	if len(shared) != 1 || !proto.Equal(shared[0], first[0]) {
		t.Fatal(shared)
	}
}
