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

// What a stranger can send to the peer port, or answer in a node's place, comes by these. `go test` runs the seeds.

// scripted is a connection on which b comes, whatever is written.
type scripted struct {
	net.Conn
	b io.Reader
}

func (s scripted) Read(b []byte) (int, error)  { return s.b.Read(b) }
func (s scripted) Write(b []byte) (int, error) { return len(b), nil }

// messages are an introduction's, one behind the other.
func messages(f *testing.F, list ...any) []byte {
	var b bytes.Buffer
	for _, m := range list {
		if _, err := writeMessage(&b, m); err != nil {
			f.Fatal(err)
		}
	}
	return b.Bytes()
}

// Whatever comes without the secret makes nobody a node.
func FuzzIntroductionToUs(f *testing.F) {
	callee := node("n2", "a")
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
		met := &Met{Conn: scripted{b: bytes.NewReader(b)}, proof: callee}
		got, _ := io.ReadAll(met)
		if met.From() != "" {
			t.Errorf("it is taken for node %q", met.From())
		}
		if len(b) > 0 && b[0] == magic[0] && len(got) > 0 {
			t.Errorf("%q is read after an introduction that failed", got)
		}
	})
}

// Whatever is answered without the secret has this node send nothing but its introduction.
func FuzzIntroductionByUs(f *testing.F) {
	to := Other{Name: "n2", Address: "n2:7001"}
	f.Add(messages(f, reply{Nonce: make([]byte, nonceSize), Key: Fingerprint(secret("a")), MAC: make([]byte, 32)}, reply{}))
	f.Add(messages(f, reply{Refused: "no"}))
	f.Add(messages(f, reply{}, reply{}))
	f.Add([]byte("HTTP/1.1 200 OK\r\n\r\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		if err := node("n1", "a").introduce(scripted{b: bytes.NewReader(b)}, to); err == nil {
			t.Error("it is taken for the node that was meant")
		}
	})
}

// A frame is refused, or says what it says in that one way alone.
func FuzzFrames(f *testing.F) {
	q := &call.Call{Action: &call.Action{Number: 1}, Cliente: 51, Key: "key", RequestID: "id", Body: []byte("{}"),
		Args: []call.Arg{{Name: "number", Value: "1"}}}
	f.Add(appendCall(nil, 1, q, time.Second))
	f.Add(appendCall(nil, 0, &call.Call{Action: reportAction, Cliente: 51, Key: "key"}, 0))
	f.Add(appendAnswer(nil, 1, &call.Answer{Status: 200, Owner: "n2", Body: []byte("{}")}))
	f.Add([]byte("\xff\xff\xff\xff\x00\x00\x00\x01"))
	f.Add([]byte("\x00\x00\x00\x0f\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\x00\x33\x00\x00\x00\x00\xff\xff"))
	f.Fuzz(func(t *testing.T, b []byte) {
		in := bufio.NewReader(bytes.NewReader(b))
		number, length, err := readHead(in, 1<<20)
		if err != nil {
			return
		}
		frame, err := readRest(in, length, nil)
		if cap(frame) > 2*len(b)+2*promptSpace {
			t.Errorf("%d bytes took %d", len(b), cap(frame))
		}
		if err != nil {
			return
		}
		if q, err := parseCall(frame); err == nil {
			q.Action = &call.Action{Number: q.number}
			if again := appendCall(nil, number, &q.Call, q.left); !bytes.Equal(again, b[:frameHead+length]) {
				t.Errorf("%q is %+v, which is %q", b, q, again)
			}
		}
		_, _ = parseAnswer(frame)
	})
}
