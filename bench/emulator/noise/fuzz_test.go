package noise

import (
	"bytes"
	"crypto/ecdh"
	"crypto/rand"
	"errors"
	"testing"
)

// Without the keys, every handshake must fail with ErrHandshake or ErrOtherKey.
func FuzzHandshake(f *testing.F) {
	static, err := ecdh.X25519().GenerateKey(rand.Reader)
	if err != nil {
		f.Fatal(err)
	}
	key := static.PublicKey().Bytes()
	for _, ephemeral := range [][]byte{key, nil, key[:31], make([]byte, 32)} { // valid, missing, short, low order
		f.Add(ephemeral, make([]byte, 48), make([]byte, 32))
		f.Add(ephemeral, []byte{}, []byte{})
	}
	f.Fuzz(func(t *testing.T, ephemeral, encStatic, encPayload []byte) {
		mustStart := func(start func([]byte) (*Handshake, error)) *Handshake {
			h, err := start([]byte("WA\x06\x03"))
			if err != nil {
				t.Fatal(err)
			}
			return h
		}
		for _, start := range []func([]byte) (*Handshake, error){Start, StartFallback} {
			h := mustStart(start)
			if _, _, _, err := h.Hello(ephemeral, static, []byte("certificate")); err == nil {
				_, _, err = h.Finish(encStatic, encPayload)
				if !errors.Is(err, ErrHandshake) {
					t.Fatal("ClientFinish: ", err)
				}
			} else if !errors.Is(err, ErrHandshake) {
				t.Fatal("ClientHello: ", err)
			}
		}
		hello := HelloIK{Ephemeral: ephemeral, Static: encStatic, Payload: encPayload}
		_, err := mustStart(StartIK).Respond(hello, static, []byte("certificate"))
		if !errors.Is(err, ErrHandshake) && !errors.Is(err, ErrOtherKey) {
			t.Fatal("IK: ", err)
		}
	})
}

// A forged frame is rejected without affecting the next valid one.
func FuzzFrame(f *testing.F) {
	f.Add([]byte{})
	f.Add(make([]byte, 16))
	f.Add(make([]byte, 40))
	f.Fuzz(func(t *testing.T, frame []byte) {
		h, err := Start([]byte("WA\x06\x03"))
		if err != nil {
			t.Fatal(err)
		}
		_, send, err1 := h.Ciphers()
		_, receive, err2 := h.Ciphers() // the same keys act as the other end
		if err := errors.Join(err1, err2); err != nil {
			t.Fatal(err)
		}
		good := send.Seal(nil, frame)
		if _, err := receive.Open(frame); err == nil {
			t.Fatal("a forged frame was accepted")
		}
		if plain, err := receive.Open(good); err != nil || !bytes.Equal(plain, frame) {
			t.Fatal("opening the next frame: ", err)
		}
	})
}
