package peer

import (
	"bufio"
	"bytes"
	"io"
	"net"
	"testing"
	"time"

	"session-manager/router/call"
)

// These targets cover what an unauthenticated party can send to the peer port or return in place of a node. `go test`
// runs the seeds.

// scriptedConn is a connection that reads from b and discards writes.
type scriptedConn struct {
	net.Conn
	b io.Reader
}

func (s scriptedConn) Read(b []byte) (int, error)  { return s.b.Read(b) }
func (s scriptedConn) Write(b []byte) (int, error) { return len(b), nil }

// messages concatenates encoded handshake messages.
func messages(f *testing.F, list ...any) []byte {
	var b bytes.Buffer
	for _, m := range list {
		if _, err := writeMessage(&b, m); err != nil {
			f.Fatal(err)
		}
	}
	return b.Bytes()
}

// No input authenticates a caller that lacks the secret.
func FuzzServerHandshake(f *testing.F) {
	callee := newAuthenticator("n2", "a")
	good := hello{Nonce: make([]byte, nonceSize), Keys: []string{Fingerprint(secret("a"))}, Caller: "n1", Callee: "n2",
		Address: callee.Address}
	f.Add(messages(f, good))
	f.Add(messages(f, good, reply{MAC: make([]byte, 32)}))
	f.Add(append(messages(f, good, reply{}), "GET / HTTP/1.1\r\n\r\n"...))
	f.Add(messages(f, hello{Callee: "n2"}))
	f.Add([]byte("GET / HTTP/1.1\r\n\r\n"))
	f.Add([]byte(magic + "\x01\xff\xff"))
	f.Add([]byte(magic + "\x01\x00\x04null"))
	f.Fuzz(func(t *testing.T, b []byte) {
		serverConn := &ServerConn{Conn: scriptedConn{b: bytes.NewReader(b)}, auth: callee}
		got, _ := io.ReadAll(serverConn)
		if serverConn.From() != "" {
			t.Errorf("authenticated as node %q", serverConn.From())
		}
		if len(b) > 0 && b[0] == magic[0] && len(got) > 0 {
			t.Errorf("read %q after a failed handshake", got)
		}
	})
}

// No input authenticates a callee that lacks the secret.
func FuzzClientHandshake(f *testing.F) {
	to := Node{Name: "n2", Address: "n2:7001"}
	f.Add(messages(f, reply{Nonce: make([]byte, nonceSize), Key: Fingerprint(secret("a")), MAC: make([]byte, 32)}, reply{}))
	f.Add(messages(f, reply{Refused: "no"}))
	f.Add(messages(f, reply{}, reply{}))
	f.Add([]byte("HTTP/1.1 200 OK\r\n\r\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		if err := newAuthenticator("n1", "a").handshake(scriptedConn{b: bytes.NewReader(b)}, to); err == nil {
			t.Error("the handshake succeeded")
		}
	})
}

// A frame is either rejected or has exactly one encoding.
func FuzzFrames(f *testing.F) {
	req := &call.Request{Action: &call.Action{Number: 1}, Cliente: 51, Key: "key", RequestID: "id", Body: []byte("{}"),
		Args: []call.Arg{{Name: "number", Value: "1"}}}
	f.Add(appendRequest(nil, 1, req, time.Second))
	f.Add(appendRequest(nil, 0, &call.Request{Action: reportAction, Cliente: 51, Key: "key"}, 0))
	f.Add(appendResponse(nil, 1, &call.Response{Status: 200, Owner: "n2", Body: []byte("{}")}))
	f.Add([]byte("\xff\xff\xff\xff\x00\x00\x00\x01"))
	f.Add([]byte("\x00\x00\x00\x0f\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\x00\x33\x00\x00\x00\x00\xff\xff"))
	f.Fuzz(func(t *testing.T, b []byte) {
		in := bufio.NewReader(bytes.NewReader(b))
		number, length, err := readHeader(in, 1<<20)
		if err != nil {
			return
		}
		frame, err := readPayload(in, length, nil)
		if cap(frame) > 2*len(b)+2*initialBufferSize {
			t.Errorf("%d bytes of input allocated %d", len(b), cap(frame))
		}
		if err != nil {
			return
		}
		if q, err := parseRequest(frame); err == nil {
			q.Action = &call.Action{Number: q.number}
			if again := appendRequest(nil, number, &q.Request, q.left); !bytes.Equal(again, b[:frameHeaderSize+length]) {
				t.Errorf("%q decodes to %+v, which encodes to %q", b, q, again)
			}
		}
		_, _ = parseResponse(frame)
	})
}
