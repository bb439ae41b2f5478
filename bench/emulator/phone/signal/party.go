// Package signal implements one device's side of the Signal protocol: its keys, its sessions with other devices and its
// sender keys for groups. It doesn't depend on the server or on message content. Start with Party.
package signal

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"slices"

	"go.mau.fi/libsignal/ecc"
	signalidentity "go.mau.fi/libsignal/keys/identity"
	"go.mau.fi/libsignal/keys/prekey"
	"go.mau.fi/libsignal/protocol"
	"go.mau.fi/libsignal/session"
	"go.mau.fi/libsignal/util/optional"
	"go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/util/keys"

	"session-manager/bench/emulator/stanza"
)

// format serializes Signal state and messages.
var format = store.SignalProtobufSerializer

// Party is one device with its Signal state. It is not safe for concurrent use.
type Party struct{ *store.Device }

// New returns a device with the given LID, new keys and an empty in-memory state.
func New(lid types.JID) *Party {
	m := newMemStore()
	identity := keys.NewKeyPair()
	var id [4]byte
	_, _ = rand.Read(id[:]) // never fails
	d := &store.Device{
		LID:            lid,
		NoiseKey:       keys.NewKeyPair(),
		IdentityKey:    identity,
		SignedPreKey:   identity.CreateSignedPreKey(1),
		RegistrationID: binary.BigEndian.Uint32(id[:])%16380 + 1, // 14 bits and nonzero, as in real clients
		LIDs:           m.NoopStore,
		Container:      m.NoopStore,
	}
	d.SetAllStores(m)
	return &Party{d}
}

// Forget deletes all sessions. p must have been created by New.
func (p *Party) Forget() { clear(p.Sessions.(*memStore).sessions) }

// HasSession reports whether there is a session with a device.
func (p *Party) HasSession(with types.JID) bool {
	has, _ := p.Sessions.HasSession(context.Background(), with.SignalAddress().String())
	return has
}

// Registration returns the node that holds the registration ID.
func (p *Party) Registration() stanza.Node {
	return stanza.Node{Tag: "registration", Content: binary.BigEndian.AppendUint32(nil, p.RegistrationID)}
}

// Keys returns the device's prekey bundle with a new one-time key.
func (p *Party) Keys() []stanza.Node {
	oneTime, _ := p.PreKeys.GenOnePreKey(context.Background())
	signed := p.SignedPreKey
	return []stanza.Node{
		stanza.KeyType(),
		{Tag: "identity", Content: p.IdentityKey.Pub[:]},
		stanza.SignedKey{ID: signed.KeyID, Public: *signed.Pub, Signature: *signed.Signature}.Node(),
		stanza.OneTimeKey{ID: oneTime.KeyID, Public: *oneTime.Pub}.Node(),
	}
}

// ReadBundle parses a device's prekey bundle from a key server response or a retry receipt.
func ReadBundle(j types.JID, n *stanza.Node) (*prekey.Bundle, error) {
	keys := n
	if inner, ok := stanza.Child(n, "keys"); ok {
		keys = inner
	}
	registration, identity := stanza.ChildBytes(n, "registration"), stanza.ChildBytes(keys, "identity")
	skey, ok := stanza.Child(keys, "skey")
	if !ok || len(registration) != 4 || len(identity) != 32 {
		return nil, errors.New("keys are missing")
	}
	signed, err := stanza.ReadSignedKey([32]byte(identity), skey)
	if err != nil {
		return nil, err
	}
	oneTimeID, oneTime := optional.NewEmptyUint32(), ecc.ECPublicKeyable(nil)
	if key, ok := stanza.Child(keys, "key"); ok {
		read, err := stanza.ReadOneTimeKey(key)
		if err != nil {
			return nil, err
		}
		oneTimeID, oneTime = optional.NewOptionalUint32(read.ID), ecc.NewDjbECPublicKey(read.Public)
	}
	return prekey.NewBundle(binary.BigEndian.Uint32(registration), uint32(j.Device), oneTimeID, signed.ID, oneTime,
		ecc.NewDjbECPublicKey(signed.Public), signed.Signature, signalidentity.NewKey(ecc.NewDjbECPublicKey([32]byte(identity)))), nil
}

// Encrypt encrypts a message for one device. A non-nil bundle starts a new session.
func (p *Party) Encrypt(to types.JID, plain []byte, bundle *prekey.Bundle) (*stanza.Node, error) {
	ctx := context.Background()
	address := to.SignalAddress()
	builder := session.NewBuilderFromSignal(p, address, format)
	if bundle != nil {
		if err := builder.ProcessBundle(ctx, bundle); err != nil {
			return nil, err
		}
	}
	message, err := session.NewCipher(builder, address).Encrypt(ctx, pad(plain))
	if err != nil {
		return nil, err
	}
	kind := "msg"
	if message.Type() == protocol.PREKEY_TYPE {
		kind = "pkmsg"
	}
	return ciphertext(kind, message.Serialize()), nil
}

func ciphertext(kind string, content []byte) *stanza.Node {
	return &stanza.Node{Tag: "enc", Attrs: stanza.Attrs{"v": "2", "type": kind}, Content: content}
}

// pad appends n bytes of value n, 1 to 15.
func pad(plain []byte) []byte {
	var one [1]byte
	_, _ = rand.Read(one[:]) // never fails
	n := one[0]&0xf | 1
	return append(slices.Clone(plain), bytes.Repeat([]byte{n}, int(n))...)
}
