package conn

import (
	"testing"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"
)

func TestShapeHasOnlyWhatTheProtocolDefines(t *testing.T) {
	member := waBinary.Node{Tag: "participant", Attrs: waBinary.Attrs{"jid": types.NewJID("9001", "lid"), "error": 403}}
	got := shapeOf(&waBinary.Node{Tag: "iq", Attrs: waBinary.Attrs{"xmlns": "w:g2", "subject": "family"}, Content: []waBinary.Node{
		member, member, {Tag: "invite", Attrs: waBinary.Attrs{"code": "Kx81mPq0", "type": "5491100000001"}, Content: []byte("text")},
	}})

	if want := "<iq subject xmlns=w:g2 <participant error=403 jid=@lid>*2 <invite code type>>"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
