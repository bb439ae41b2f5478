package emulator

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"go.mau.fi/libsignal/keys/prekey"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/socket"
	"go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/util/keys"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/phone/signal"
	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
	"session-manager/node/lib/testwait"
)

type (
	node  = stanza.Node
	attrs = stanza.Attrs
)

// el builds a node.
func el(tag string, a attrs, content ...node) node {
	n := node{Tag: tag, Attrs: a}
	if len(content) > 0 {
		n.Content = content
	}
	return n
}

// rawClient is a minimal client that sends only what the test tells it to, so that a test can imitate any client.
type rawClient struct {
	t      *testing.T
	e      *Emulator
	number string
	device *signal.Party // has an ID and a LID once linked
	server [32]byte      // the server's static key, learned from XX

	ns      *socket.NoiseSocket
	queries int

	mu      sync.Mutex // guards the fields below
	got     []*node
	changed chan struct{}
}

// newRawClient links a device without pairing, registering its phone if necessary. It doesn't connect.
func newRawClient(t *testing.T, e *Emulator, number string) *rawClient {
	t.Helper()
	d := signal.New(types.EmptyJID)
	one, _ := d.PreKeys.GenOnePreKey(t.Context())
	linked, err := e.Link([]server.LinkRequest{linkRequest(d.Device, number, []*keys.PreKey{one})})
	if err != nil {
		t.Fatal(err)
	}
	storeLink(t, d.Device, linked[0])
	return rawClientOf(t, e, number, d.Device)
}

// rawClientOf returns a rawClient for a device that is already linked.
func rawClientOf(t *testing.T, e *Emulator, number string, device *store.Device) *rawClient {
	return &rawClient{t: t, e: e, number: number, device: &signal.Party{Device: device}, changed: make(chan struct{})}
}

// loginOptions configures a login.
type loginOptions struct {
	passive, pull bool
	ik            bool // use the cached server key
}

// login connects and waits for <success>.
func (w *rawClient) login(as loginOptions) {
	w.t.Helper()
	payload := w.device.GetClientPayload()
	payload.Passive, payload.Pull = proto.Bool(as.passive), proto.Bool(as.pull)
	w.connect(payload, as.ik)
	w.next("success", nil)
}

// onFrame records an incoming stanza.
func (w *rawClient) onFrame(_ context.Context, frame []byte) {
	plain, err := waBinary.Unpack(frame)
	if err != nil {
		return
	}
	n, err := waBinary.Unmarshal(plain)
	if err != nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.got = append(w.got, n)
	close(w.changed)
	w.changed = make(chan struct{})
}

// next waits for a matching stanza with the given tag, and discards those before it. A nil match accepts any.
func (w *rawClient) next(tag string, match func(*node) bool) *node {
	w.t.Helper()
	timeout := time.After(testwait.Timeout)
	for {
		w.mu.Lock()
		i := slices.IndexFunc(w.got, func(n *node) bool { return n.Tag == tag && (match == nil || match(n)) })
		if i >= 0 {
			n := w.got[i]
			w.got = w.got[i+1:]
			w.mu.Unlock()
			return n
		}
		changed, seen := w.changed, len(w.got)
		w.mu.Unlock()
		select {
		case <-changed:
		case <-timeout:
			w.t.Fatalf("no <%s> within %v; %d other stanzas", tag, testwait.Timeout, seen)
		}
	}
}

func (w *rawClient) send(n node) {
	w.t.Helper()
	raw, err := waBinary.Marshal(n)
	if err == nil {
		err = w.ns.SendFrame(context.Background(), raw)
	}
	if err != nil {
		w.t.Fatal(err)
	}
}

// query sends a query and returns the response.
func (w *rawClient) query(xmlns, kind string, content ...node) *node {
	w.t.Helper()
	w.queries++
	id := fmt.Sprint("test-", w.queries)
	w.send(node{Tag: "iq", Attrs: attrs{"id": id, "to": types.ServerJID, "xmlns": xmlns, "type": kind}, Content: content})
	return w.next("iq", func(n *node) bool { return stanza.Text(n, "id") == id })
}

// drain sends a ping, waits for the response, and removes and returns all other stanzas received by then.
func (w *rawClient) drain() []*node {
	w.t.Helper()
	w.mu.Lock()
	before := len(w.got)
	w.mu.Unlock()
	w.send(node{Tag: "iq", Attrs: attrs{"id": "seen", "to": types.ServerJID, "xmlns": "w:p", "type": "get"}})
	timeout := time.After(testwait.Timeout)
	for {
		w.mu.Lock()
		i := slices.IndexFunc(w.got, func(n *node) bool { return n.Tag == "iq" && stanza.Text(n, "id") == "seen" })
		if i >= 0 {
			out := slices.Concat(w.got[:i], w.got[i+1:])
			w.got = nil
			w.mu.Unlock()
			return out
		}
		changed := w.changed
		w.mu.Unlock()
		select {
		case <-changed:
		case <-timeout:
			w.t.Fatalf("no response to a ping within %v; %d stanzas before it", testwait.Timeout, before)
		}
	}
}

// tagged returns the stanzas with the given tag.
func tagged(all []*node, tag string) []*node {
	return slices.DeleteFunc(slices.Clone(all), func(n *node) bool { return n.Tag != tag })
}

// encrypt encrypts a plaintext for a device, fetching its prekey bundle if there is no session.
func (w *rawClient) encrypt(to types.JID, plain []byte) node {
	w.t.Helper()
	var bundle *prekey.Bundle
	if !w.device.HasSession(to) {
		keys := w.e.KeysOf(to)
		var err error
		if bundle, err = signal.ReadBundle(to, &keys); err != nil {
			w.t.Fatal(err)
		}
	}
	enc, err := w.device.Encrypt(to, plain, bundle)
	if err != nil {
		w.t.Fatal(err)
	}
	return *enc
}

// decrypt decrypts a message for the client's device.
func (w *rawClient) decrypt(from types.JID, message *node) *waE2E.Message {
	w.t.Helper()
	enc, ok := stanza.Child(message, "enc")
	if !ok {
		w.t.Fatal("no ciphertext: ", message)
	}
	opened, err := w.device.Decrypt(from, enc, func([32]byte) error { return nil })
	m := &waE2E.Message{}
	if err == nil {
		err = proto.Unmarshal(opened.Plain, m)
	}
	if err != nil {
		w.t.Fatal(err)
	}
	return m
}

// identity returns the device-identity node that accompanies a pkmsg.
func (w *rawClient) identity() node {
	w.t.Helper()
	raw, err := proto.Marshal(w.device.Account)
	if err != nil {
		w.t.Fatal(err)
	}
	return node{Tag: "device-identity", Content: raw}
}

func lidJID(number string) types.JID {
	return types.NewJID(server.LIDOf(number), types.HiddenUserServer)
}

// toNode wraps one device's ciphertext for a <participants> node.
func toNode(to types.JID, enc node) node {
	return node{Tag: "to", Attrs: attrs{"jid": to}, Content: []node{enc}}
}
