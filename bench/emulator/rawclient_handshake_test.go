package emulator

import (
	"context"
	"time"

	"github.com/coder/websocket"
	"go.mau.fi/whatsmeow/proto/waWa6"
	"go.mau.fi/whatsmeow/socket"
	"go.mau.fi/whatsmeow/util/keys"
	waLog "go.mau.fi/whatsmeow/util/log"
	"google.golang.org/protobuf/proto"

	"session-manager/node/lib/testwait"
)

// connect runs the handshake with a payload. It reports whether the server fell back from IK to XX.
func (w *rawClient) connect(payload *waWa6.ClientPayload, ik bool) (fellBack bool) {
	w.t.Helper()
	fs := socket.NewFrameSocket(waLog.Noop, redirect(w.t, w.e))
	if err := fs.Connect(w.t.Context()); err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() { fs.Close(websocket.StatusNormalClosure) })
	raw, err := proto.Marshal(payload)
	if err != nil {
		w.t.Fatal(err)
	}
	header := fs.Header // cleared once it is sent
	ephemeral := keys.NewKeyPair()
	hello := &waWa6.HandshakeMessage_ClientHello{Ephemeral: ephemeral.Pub[:]}
	hs := socket.NewNoiseHandshake()
	if ik {
		hs.Start("Noise_IK_25519_AESGCM_SHA256\x00\x00\x00\x00", header)
		hs.Authenticate(w.server[:])
		hs.Authenticate(ephemeral.Pub[:])
		w.mix(hs, ephemeral.Priv, w.server)
		hello.Static = hs.Encrypt(w.device.NoiseKey.Pub[:])
		w.mix(hs, w.device.NoiseKey.Priv, w.server)
		hello.Payload = hs.Encrypt(raw)
	}
	w.writeHandshake(fs, &waWa6.HandshakeMessage{ClientHello: hello})
	resp := w.readHandshake(fs).GetServerHello()
	if len(resp.GetEphemeral()) != 32 {
		w.t.Fatal("ServerHello without a key")
	}
	theirs := [32]byte(resp.GetEphemeral())
	fellBack = ik && len(resp.GetStatic()) > 0
	switch {
	case ik && !fellBack:
		hs.Authenticate(theirs[:])
		w.mix(hs, ephemeral.Priv, theirs)
		w.mix(hs, w.device.NoiseKey.Priv, theirs)
		if _, err := hs.Decrypt(resp.GetPayload()); err != nil {
			w.t.Fatal("the server's certificate: ", err)
		}
	default:
		name := socket.NoiseStartPattern
		if fellBack {
			name = "Noise_XXfallback_25519_AESGCM_SHA256"
		}
		hs = socket.NewNoiseHandshake()
		hs.Start(name, header)
		hs.Authenticate(ephemeral.Pub[:])
		hs.Authenticate(theirs[:])
		w.mix(hs, ephemeral.Priv, theirs)
		static, err := hs.Decrypt(resp.GetStatic())
		if err != nil {
			w.t.Fatal("the server's static key: ", err)
		}
		w.server = [32]byte(static)
		w.mix(hs, ephemeral.Priv, w.server)
		if _, err := hs.Decrypt(resp.GetPayload()); err != nil {
			w.t.Fatal("the server's certificate: ", err)
		}
		mine := hs.Encrypt(w.device.NoiseKey.Pub[:])
		w.mix(hs, w.device.NoiseKey.Priv, theirs)
		w.writeHandshake(fs, &waWa6.HandshakeMessage{ClientFinish: &waWa6.HandshakeMessage_ClientFinish{Static: mine, Payload: hs.Encrypt(raw)}})
	}
	ignore := func(context.Context, *socket.NoiseSocket, bool) {}
	switch finish := any(hs.Finish).(type) {
	case func(context.Context, *socket.FrameSocket, socket.FrameHandler, socket.DisconnectHandler) (*socket.NoiseSocket, error):
		ctx, cancel := context.WithCancel(context.Background())
		w.t.Cleanup(cancel)
		w.ns, err = finish(ctx, fs, w.onFrame, ignore)
	case func(*socket.FrameSocket, socket.FrameHandler, socket.DisconnectHandler) (*socket.NoiseSocket, error): // since September 2026
		w.ns, err = finish(fs, w.onFrame, ignore)
	default:
		w.t.Fatalf("unexpected signature of whatsmeow's Finish: %T", finish)
	}
	if err != nil {
		w.t.Fatal(err)
	}
	return fellBack
}

func (w *rawClient) mix(hs *socket.NoiseHandshake, private *[32]byte, public [32]byte) {
	w.t.Helper()
	if err := hs.MixSharedSecretIntoKey(*private, public); err != nil {
		w.t.Fatal(err)
	}
}

func (w *rawClient) writeHandshake(fs *socket.FrameSocket, m *waWa6.HandshakeMessage) {
	w.t.Helper()
	raw, err := proto.Marshal(m)
	if err == nil {
		err = fs.SendFrame(raw)
	}
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *rawClient) readHandshake(fs *socket.FrameSocket) *waWa6.HandshakeMessage {
	w.t.Helper()
	m := &waWa6.HandshakeMessage{}
	select {
	case raw := <-fs.Frames:
		if err := proto.Unmarshal(raw, m); err != nil {
			w.t.Fatal(err)
		}
	case <-time.After(testwait.Timeout):
		w.t.Fatal("no response to the handshake")
	}
	return m
}
