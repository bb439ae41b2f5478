package emulator

import (
	"strings"
	"testing"

	"github.com/coder/websocket"
	"go.mau.fi/whatsmeow/util/keys"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
	"session-manager/node/lib/testwait"
)

// A client that has cached the server's static key logs in with IK.
func TestSecondLoginUsesIK(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	w := newRawClient(t, e, ana)
	w.login(loginOptions{})
	w.login(loginOptions{ik: true})
	if w.query("w:p", "get"); len(e.Devices()) != 1 || e.Devices()[0].Logins != 2 {
		t.Fatalf("devices: %+v", e.Devices())
	}
	// IK succeeds again with the default payload.
	if w.connect(w.device.GetClientPayload(), true) {
		t.Fatal("fell back to XX despite the correct key")
	}
}

func TestWrongServerKeyFallsBackToXX(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	w := newRawClient(t, e, ana)
	w.server = *keys.NewKeyPair().Pub
	if !w.connect(w.device.GetClientPayload(), true) {
		t.Fatal("IK succeeded with the wrong server key")
	}
	w.next("success", nil)
	other := newRawClient(t, e, beto)
	other.login(loginOptions{})
	if w.query("w:p", "get"); w.server != other.server {
		t.Fatal("the client did not learn the key")
	}
	w.login(loginOptions{ik: true}) // with the key that it has learned
}

// IK rejects a wrong Noise key, as XX does.
func TestIKIsAuthenticated(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	w := newRawClient(t, e, ana)
	w.login(loginOptions{})
	right := w.device.NoiseKey
	w.device.NoiseKey = keys.NewKeyPair()
	w.connect(w.device.GetClientPayload(), true)
	if n := w.next("failure", nil); stanza.Text(n, "reason") != "401" {
		t.Fatal(n)
	}
	w.device.NoiseKey = right
	w.login(loginOptions{ik: true})
	for _, ev := range e.Events(0) {
		if ev.Kind == referee.KindRefused && !strings.Contains(ev.Detail, "another Noise key") {
			t.Fatalf("%+v", ev)
		}
	}
}

func TestConnectionHeaders(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	send := func(first []byte) error {
		ws, _, err := websocket.Dial(t.Context(), "ws://"+e.Addr()+"/ws/chat", nil)
		if err != nil {
			t.Fatal(err)
		}
		defer ws.CloseNow()
		if err := ws.Write(t.Context(), websocket.MessageBinary, first); err != nil {
			t.Fatal(err)
		}
		_, _, err = ws.Read(t.Context())
		return err
	}
	if err := send([]byte("WA\x06\x02rest of it")); err == nil {
		t.Fatal("the server responded to an unsupported version")
	}
	testwait.Eventually(t, "the rejection to be recorded", func() bool {
		ev := e.Events(0)
		return len(ev) == 1 && ev[0].Kind == referee.KindRefused
	})
	hello := []byte{0, 0, 36, 0x12, 34, 0x0a, 32}
	hello = append(hello, make([]byte, 32)...)
	hello[7] = 9 // the base point, since zero is invalid
	routed := append([]byte("ED\x00\x01\x00\x00\x03abcWA\x06\x03"), hello...)
	if err := send(routed); err != nil {
		t.Fatal("connecting with a routing prefix:", err)
	}
	// The same bytes, one per websocket message.
	ws, _, err := websocket.Dial(t.Context(), "ws://"+e.Addr()+"/ws/chat", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer ws.CloseNow()
	for _, b := range routed {
		if err := ws.Write(t.Context(), websocket.MessageBinary, []byte{b}); err != nil {
			t.Fatal(err)
		}
	}
	if _, _, err := ws.Read(t.Context()); err != nil {
		t.Fatal(err)
	}
}
