package stanza

import (
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"
)

func TestEncodableRejectsNodesThatCrashCodecs(t *testing.T) {
	for _, n := range []Node{
		{Tag: "a", Attrs: Attrs{"jid": types.JID{}}},
		{Tag: "a", Attrs: Attrs{"n": uint16(1)}},
		{Tag: "a", Content: "text"},
		{Tag: "a", Content: []Node{{Tag: "b", Attrs: Attrs{"t": time.Second.Seconds()}}}},
	} {
		if Encodable(&n) {
			t.Errorf("%v is reported as encodable", n)
		}
	}
	if n := (Node{Tag: "a", Attrs: Attrs{"to": types.ServerJID, "n": 1}, Content: []Node{{Tag: "b", Content: []byte{1}}}}); !Encodable(&n) {
		t.Error("a valid node is reported as unencodable")
	}
}
