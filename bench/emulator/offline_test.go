package emulator

import (
	"slices"
	"testing"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
)

// initialBatch is the number of offline stanzas sent unrequested to a client that pulls.
const initialBatch = 5

// enqueue queues stanzas for a device.
func enqueue(w *rawClient, all ...node) {
	w.t.Helper()
	for _, n := range all {
		w.e.Deliver(*w.device.ID, n)
	}
}

func queueLen(w *rawClient) int {
	w.t.Helper()
	devices := w.e.Devices()
	i := slices.IndexFunc(devices, func(d server.DeviceInfo) bool { return d.Device == w.device.ID.String() })
	if i < 0 {
		w.t.Fatalf("%s is not linked", w.device.ID)
	}
	return devices[i].Queued
}

// An acknowledgement that names the wrong sender leaves the stanza queued, for every class of stanza.
func TestAcknowledgementMustNameSender(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, beto, caro)
	w := newRawClient(t, e, ana)
	w.login(loginOptions{})
	group := types.NewJID("120363000000000001", types.GroupServer)
	from := lidJID(beto)
	fromDevice := from
	fromDevice.Device = 3
	third := []node{el("list", nil, el("item", attrs{"id": "M3"}))}
	for _, c := range []struct {
		name   string
		stanza node
		wrong  []node
		right  node
	}{
		{"message", node{Tag: "message", Attrs: attrs{"id": "M1", "from": fromDevice}}, []node{
			{Tag: "receipt", Attrs: attrs{"id": "M1", "to": from}}, // lacks the device number
			{Tag: "receipt", Attrs: attrs{"id": "M1", "to": lidJID(caro)}},
			{Tag: "receipt", Attrs: attrs{"id": "M1", "to": userJID(beto), "type": "inactive"}},
			{Tag: "ack", Attrs: attrs{"id": "M1", "class": "message", "to": from}},
		}, node{Tag: "receipt", Attrs: attrs{"id": "M1", "to": fromDevice}}},
		{"message in a group", node{Tag: "message", Attrs: attrs{"id": "M2", "from": group, "participant": fromDevice}}, []node{
			{Tag: "receipt", Attrs: attrs{"id": "M2", "to": fromDevice}},
			{Tag: "receipt", Attrs: attrs{"id": "M2", "to": group, "participant": lidJID(caro)}},
		}, node{Tag: "receipt", Attrs: attrs{"id": "M2", "to": group, "participant": fromDevice}}},
		{"second item of a list", node{Tag: "message", Attrs: attrs{"id": "M3", "from": from}}, []node{
			{Tag: "receipt", Attrs: attrs{"id": "X", "to": lidJID(caro)}, Content: third},
		}, node{Tag: "receipt", Attrs: attrs{"id": "X", "to": from}, Content: third}},
		{"receipt", node{Tag: "receipt", Attrs: attrs{"id": "R1", "from": from}}, []node{
			{Tag: "ack", Attrs: attrs{"id": "R1", "class": "receipt", "to": lidJID(caro)}},
			{Tag: "ack", Attrs: attrs{"id": "R1", "class": "receipt"}},
		}, node{Tag: "ack", Attrs: attrs{"id": "R1", "class": "receipt", "to": from}}},
		{"notification", node{Tag: "notification", Attrs: attrs{"id": "N1", "from": types.ServerJID, "type": "server_sync"}}, []node{
			{Tag: "ack", Attrs: attrs{"id": "N1", "class": "notification", "to": from}},
		}, node{Tag: "ack", Attrs: attrs{"id": "N1", "class": "notification", "to": types.ServerJID}}},
		{"call", node{Tag: "call", Attrs: attrs{"id": "C1", "from": from}}, []node{
			{Tag: "ack", Attrs: attrs{"id": "C1", "class": "call", "to": lidJID(caro)}},
			{Tag: "receipt", Attrs: attrs{"id": "C1", "to": lidJID(caro)}, Content: []node{{Tag: "offer"}}},
		}, node{Tag: "ack", Attrs: attrs{"id": "C1", "class": "call", "to": from}}},
		{"call's offer", node{Tag: "call", Attrs: attrs{"id": "C2", "from": from}}, nil,
			node{Tag: "receipt", Attrs: attrs{"id": "C2", "to": from}, Content: []node{{Tag: "offer"}}}},
	} {
		enqueue(w, c.stanza)
		w.next(c.stanza.Tag, nil)
		clientErrors := func() (count int) {
			for _, ev := range e.Events(0) {
				if ev.Kind == referee.KindClientError && ev.ID == stanza.Text(&c.stanza, "id") {
					count++
				}
			}
			return count
		}
		for _, wrong := range c.wrong {
			w.send(wrong)
		}
		w.drain()
		if queueLen(w) != 1 || clientErrors() != len(c.wrong) {
			t.Fatalf("%s: %d queued, %d of %d client errors recorded: %+v", c.name, queueLen(w), clientErrors(), len(c.wrong), e.Events(0))
		}
		w.send(c.right)
		w.drain()
		if queueLen(w) != 0 {
			t.Fatalf("%s: still queued", c.name)
		}
	}
	w.login(loginOptions{}) // nothing is sent again
	if again := tagged(w.drain(), "message"); len(again) != 0 {
		t.Fatal(again)
	}
}

func offlineMessages(n int) (all []node) {
	for i := range n {
		all = append(all, node{Tag: "message", Attrs: attrs{"id": string(rune('A' + i)), "from": lidJID(beto)}})
	}
	return all
}

// countOffline counts the offline and live messages, and reports whether the end marker is among the stanzas.
func countOffline(all []*node) (offline, live int, ended bool) {
	for _, n := range all {
		switch {
		case n.Tag == "ib":
			if _, ok := stanza.Child(n, "offline"); ok {
				ended = true
			}
		case n.Tag == "message" && stanza.Text(n, "offline") != "":
			offline++
		case n.Tag == "message":
			live++
		}
	}
	return offline, live, ended
}

// A client that pulls gets an initial batch, then the batches that it requests. Live messages wait until it has caught
// up.
func TestOfflineBatches(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, beto)
	w := newRawClient(t, e, ana)
	enqueue(w, offlineMessages(20)...)
	w.login(loginOptions{pull: true})
	batch := func(count int) {
		w.send(node{Tag: "ib", Content: []node{{Tag: "offline_batch", Attrs: attrs{"count": count}}}})
	}
	first := w.drain()
	if offline, live, ended := countOffline(first); offline != initialBatch || live != 0 || ended {
		t.Fatalf("initial batch: %d offline, %d live, ended %v", offline, live, ended)
	}
	preview, ok := stanza.Child(first[0], "offline_preview")
	if !ok || stanza.Number(preview, "count") != 20 || stanza.Number(preview, "message") != 20 {
		t.Fatal(first[0])
	}
	enqueue(w, node{Tag: "message", Attrs: attrs{"id": "LIVE", "from": lidJID(beto)}})
	batch(3)
	if offline, live, ended := countOffline(w.drain()); offline != 3 || live != 0 || ended {
		t.Fatalf("batch of 3: %d offline, %d live, ended %v", offline, live, ended)
	}
	batch(200)
	last := w.drain()
	if offline, live, ended := countOffline(last); offline != 12 || live != 1 || !ended {
		t.Fatalf("last batch: %d offline, %d live, ended %v", offline, live, ended)
	}
	end := last[len(last)-2]
	if mark, ok := stanza.Child(end, "offline"); !ok || stanza.Number(mark, "count") != 20 || stanza.Text(last[len(last)-1], "id") != "LIVE" {
		t.Fatal("the live message doesn't follow the end marker")
	}
	enqueue(w, node{Tag: "message", Attrs: attrs{"id": "LIVE2", "from": lidJID(beto)}})
	w.next("message", func(n *node) bool { return stanza.Text(n, "id") == "LIVE2" && stanza.Text(n, "offline") == "" })
}

// A client that doesn't request batches gets the whole queue once it is active.
func TestOfflineDeliveryByLoginMode(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, beto)
	active := node{Tag: "active"}
	for _, c := range []struct {
		name          string
		as            loginOptions
		before, after int // messages received before and after becoming active
		batch         int // size of the batch requested before becoming active
	}{
		{"active", loginOptions{}, 20, 0, 0},
		{"passive", loginOptions{passive: true}, 0, 20, 0},
		{"passive, pull flag, no batch request", loginOptions{passive: true, pull: true}, 0, 20, 0},
		{"passive, partial batch", loginOptions{passive: true, pull: true}, initialBatch + 10, 0, 10},
		{"passive, full batch", loginOptions{passive: true, pull: true}, 20, 0, 100},
	} {
		w := newRawClient(t, e, ana)
		enqueue(w, offlineMessages(20)...)
		w.login(c.as)
		if c.batch > 0 {
			w.send(node{Tag: "ib", Content: []node{{Tag: "offline_batch", Attrs: attrs{"count": c.batch}}}})
		}
		if offline, live, ended := countOffline(w.drain()); offline != c.before || live != 0 || ended != (c.before == 20) {
			t.Fatalf("%s: %d before, %d live, ended %v", c.name, offline, live, ended)
		}
		w.send(node{Tag: "iq", Attrs: attrs{"id": "active", "to": types.ServerJID, "xmlns": "passive", "type": "set"}, Content: []node{active}})
		if offline, live, ended := countOffline(w.drain()); offline != c.after || live != 0 || ended != (c.after == 20) {
			t.Fatalf("%s: %d after, %d live, ended %v", c.name, offline, live, ended)
		}
	}
}
