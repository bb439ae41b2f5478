package server

import (
	"context"
	"io"
	"testing"
	"time"

	"github.com/coder/websocket"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/util/keys"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/socket"
	"session-manager/bench/emulator/stanza"
	"session-manager/bench/emulator/vouch"
)

// stubPhone is a Phone that ignores all stanzas.
type stubPhone struct{ identity vouch.Identity }

func (p stubPhone) Identity() vouch.Identity           { return p.identity }
func (stubPhone) Deliver(stanza.Node)                  {}
func (stubPhone) SetAway(bool)                         {}
func (stubPhone) Keys() []stanza.Node                  { return nil }
func (stubPhone) InitialSync(types.JID) error          { return nil }
func (stubPhone) Snapshot(string) (int, []byte, error) { return 0, nil, nil }

// closedSocket is a websocket whose reads and writes fail.
type closedSocket struct{}

func (closedSocket) Read(context.Context) (websocket.MessageType, []byte, error) {
	return 0, nil, io.EOF
}
func (closedSocket) Write(context.Context, websocket.MessageType, []byte) error { return io.EOF }
func (closedSocket) CloseNow() error                                            { return nil }

// newFixture returns a server with two accounts of one linked device each, and the connection of one of the devices.
func newFixture(t *testing.T) (*Server, *conn) {
	t.Helper()
	s, err := New(Options{}, referee.New(100))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	numbers := []string{"5491100000002", "5491100000001"}
	for _, number := range numbers {
		if err := s.AddAccount(NewPerson(number, ""), stubPhone{vouch.New(keys.NewKeyPair())}); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := s.AddGroup("both", numbers); err != nil { // the group's JID derives from the first sequence number
		t.Fatal(err)
	}
	var first *device
	for _, number := range numbers {
		if first, err = s.accounts[number].newDeviceLocked(s.referee, [32]byte{}, deviceKeys{}); err != nil {
			t.Fatal(err)
		}
		s.addDeviceLocked(first)
	}
	c := newQueueOnlyConn(s)
	s.registerLocked(c, first, false)
	s.welcomeLocked(c)
	return s, c
}

// newQueueOnlyConn returns a connection that queues stanzas without writing them.
func newQueueOnlyConn(s *Server) *conn {
	return &conn{Conn: socket.New(s.ctx, closedSocket{}, socket.Host{Go: func(func()) bool { return false }, Log: s.log})}
}

// For any decodable stanza, the server must not panic, keep its lock, or queue a stanza that would crash another
// client's decoder.
func FuzzStanza(f *testing.F) {
	own, other := types.NewJID(LIDOf("5491100000001"), types.HiddenUserServer), types.NewJID("5491100000002", types.DefaultUserServer)
	group := types.NewJID("120363000000000001", types.GroupServer)
	enc := node{Tag: "enc", Attrs: attrs{"v": "2", "type": "msg"}, Content: []byte("x")}
	shares := node{Tag: "participants", Content: []node{{Tag: "to", Attrs: attrs{"jid": other}, Content: []node{enc}}}}
	query := func(space, kind string, content ...node) node {
		return node{Tag: "iq", Attrs: attrs{"id": "1", "to": types.ServerJID, "xmlns": space, "type": kind}, Content: content}
	}
	user := node{Tag: "user", Attrs: attrs{"jid": other}, Content: []node{{Tag: "contact", Content: []byte("+54 9 11 0000-0002")}}}
	for _, n := range []node{
		{Tag: "message", Attrs: attrs{"id": "A", "to": other, "type": "text"}, Content: []node{shares}},
		{Tag: "message", Attrs: attrs{"id": "A", "to": other, "device_fanout": "false"}, Content: []node{enc}},
		{Tag: "message", Attrs: attrs{"id": "A", "to": own, "category": "peer"}, Content: []node{enc}},
		{Tag: "message", Attrs: attrs{"id": "A", "to": group}, Content: []node{shares, enc}},
		{Tag: "message", Attrs: attrs{"id": "A", "to": group, "participant": other}, Content: []node{enc}},
		{Tag: "receipt", Attrs: attrs{"id": "A", "to": other},
			Content: []node{{Tag: "list", Content: []node{{Tag: "item", Attrs: attrs{"id": "B"}}}}}},
		{Tag: "receipt", Attrs: attrs{"id": "A", "to": group, "participant": other, "type": "retry"},
			Content: []node{{Tag: "retry", Attrs: attrs{"count": 1, "id": "A"}}}},
		{Tag: "receipt", Attrs: attrs{"id": "A", "to": other, "type": "read-self"}},
		{Tag: "ack", Attrs: attrs{"id": "A", "class": "message", "to": other, "error": 487}},
		{Tag: "ib", Content: []node{{Tag: "offline_batch", Attrs: attrs{"count": 5}}}},
		{Tag: "call", Attrs: attrs{"id": "C", "to": other}},
		{Tag: "presence"}, {Tag: "iq"}, {Tag: "iq", Attrs: attrs{"type": "result", "id": "pair-1"}},
		query("w:p", "get"),
		query("passive", "set", node{Tag: "active"}),
		query("encrypt", "get", node{Tag: "count"}),
		query("encrypt", "get", node{Tag: "digest"}),
		query("encrypt", "get", node{Tag: "key", Content: []node{user}}),
		query("encrypt", "set", node{Tag: "rotate", Content: []node{{Tag: "skey"}}}),
		query("encrypt", "set", node{Tag: "registration", Content: make([]byte, 4)}, node{Tag: "identity", Content: make([]byte, 32)},
			node{Tag: "list"}, node{Tag: "skey"}),
		query("usync", "get", node{Tag: "usync", Content: []node{
			{Tag: "query", Content: []node{{Tag: "devices"}, {Tag: "lid"}, {Tag: "contact"}, {Tag: "status"}}},
			{Tag: "list", Content: []node{user}}}}),
		query("w:sync:app:state", "set", node{Tag: "sync", Content: []node{{Tag: "collection", Attrs: attrs{"name": "regular", "version": 1}}}}),
		query("w:g2", "get", node{Tag: "participating"}),
		query("w:g2", "get", node{Tag: "query"}),
		query("w:m", "set", node{Tag: "media_conn"}),
		query("md", "set", node{Tag: "remove-companion-device", Attrs: attrs{"jid": own}}),
		query("future", "get"),
	} {
		raw, err := waBinary.Marshal(n)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(raw)
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		n, err := stanza.Decode(raw)
		if err != nil {
			return
		}
		s, c := newFixture(t)
		s.receive(c, n)
		unpaired := newQueueOnlyConn(s)
		unpaired.pairing = &pairing{
			conn: unpaired, timer: time.NewTimer(0), responseID: "pair-1", response: make(chan *node, 1), requests: make(chan *node, 4)}
		s.receive(unpaired, n)
		if !s.mu.TryLock() {
			t.Fatal("the server's mutex is still locked")
		}
		defer s.mu.Unlock()
		for _, a := range s.accounts {
			for _, d := range a.devices {
				for _, q := range d.queue {
					if !stanza.Encodable(&q.node) {
						t.Fatalf("unencodable stanza queued for %s: %v", d.pn, q.node)
					}
				}
			}
		}
	})
}
