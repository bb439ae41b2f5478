package socket

import (
	"context"
	"io"
	"log/slog"
	"testing"
	"time"

	"github.com/coder/websocket"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/proto/waWa6"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/noise"
	"session-manager/bench/emulator/stanza"
)

// scriptedSocket is a websocket that yields rest in messages of size bytes, then io.EOF.
type scriptedSocket struct {
	rest []byte
	size int
}

func (s *scriptedSocket) Read(context.Context) (websocket.MessageType, []byte, error) {
	if len(s.rest) == 0 {
		return 0, nil, io.EOF
	}
	n := min(s.size, len(s.rest))
	message := s.rest[:n]
	s.rest = s.rest[n:]
	return websocket.MessageBinary, message, nil
}

func (*scriptedSocket) Write(context.Context, websocket.MessageType, []byte) error { return io.EOF }
func (*scriptedSocket) CloseNow() error                                            { return nil }

// newScriptedConn returns a connection that reads the given bytes and never writes.
func newScriptedConn(t *testing.T, all []byte, size int) *Conn {
	host := Host{Go: func(func()) bool { return false }, Log: slog.New(slog.DiscardHandler)}
	return New(t.Context(), &scriptedSocket{rest: all, size: size}, host)
}

func framed(frame []byte) []byte {
	return append([]byte{byte(len(frame) >> 16), byte(len(frame) >> 8), byte(len(frame))}, frame...)
}

// Any input must fail the handshake with an error, however it is split into messages.
func FuzzHandshake(f *testing.F) {
	id, err := NewIdentity([]byte("fuzz"), time.Now())
	if err != nil {
		f.Fatal(err)
	}
	key := id.RootKey()
	for _, hello := range []*waWa6.HandshakeMessage_ClientHello{
		{}, {Ephemeral: key[:]}, {Ephemeral: key[:], Static: make([]byte, 48), Payload: make([]byte, 32)}, {Ephemeral: make([]byte, 32)},
	} {
		first, err1 := proto.Marshal(&waWa6.HandshakeMessage{ClientHello: hello})
		finish, err2 := proto.Marshal(&waWa6.HandshakeMessage{ClientFinish: &waWa6.HandshakeMessage_ClientFinish{Static: make([]byte, 48)}})
		if err1 != nil || err2 != nil {
			f.Fatal(err1, err2)
		}
		input := append(append([]byte("WA\x06\x03"), framed(first)...), framed(finish)...)
		f.Add(input, 1)
		f.Add(append([]byte("ED\x00\x01\x00\x00\x03abc"), input...), 1000)
	}
	f.Add([]byte("WA\x06\x02"), 4)
	f.Fuzz(func(t *testing.T, all []byte, size int) {
		if _, _, err := newScriptedConn(t, all, max(size, 1)).Handshake(id); err == nil {
			t.Fatal("the handshake succeeded without a valid key")
		}
	})
}

// After the handshake, any plaintext must yield a stanza or an error.
func FuzzRead(f *testing.F) {
	for _, n := range []stanza.Node{
		{Tag: "iq", Attrs: stanza.Attrs{"id": "1", "to": types.ServerJID, "xmlns": "w:p", "type": "get"}},
		{Tag: "message", Attrs: stanza.Attrs{"to": types.NewADJID("5491100000001", 0, 3)},
			Content: []stanza.Node{{Tag: "enc", Content: []byte{1, 2}}}},
	} {
		raw, err := waBinary.Marshal(n)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(raw)
	}
	f.Add([]byte{})
	f.Add([]byte{2, 0x78, 0x9c}) // compressed and truncated
	f.Add([]byte{0, 0, 0})       // a node without a tag
	f.Fuzz(func(t *testing.T, plain []byte) {
		h, err := noise.Start([]byte("WA\x06\x03"))
		if err != nil {
			t.Fatal(err)
		}
		_, send, err := h.Ciphers()
		if err != nil {
			t.Fatal(err)
		}
		c := newScriptedConn(t, framed(send.Seal(nil, plain)), 1<<20)
		if _, c.receive, err = h.Ciphers(); err != nil { // the same keys act as the other end
			t.Fatal(err)
		}
		if n, err := c.Read(); err == nil && n == nil {
			t.Fatal("Read returned neither a stanza nor an error")
		}
	})
}
