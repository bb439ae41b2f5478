package stanza

import (
	"errors"

	"go.mau.fi/libsignal/ecc"
)

// SignedKey is a device's signed prekey, which is part of every prekey bundle.
type SignedKey struct {
	ID        uint32 // 24 bits
	Public    [32]byte
	Signature [64]byte
}

// OneTimeKey is a prekey that is handed out once.
type OneTimeKey struct {
	ID     uint32 // 24 bits
	Public [32]byte
}

// NewSignedKey validates the parts of a signed prekey and verifies its signature against identity.
func NewSignedKey(identity [32]byte, id, public, signature []byte) (SignedKey, error) {
	if len(id) != 3 || len(public) != 32 || len(signature) != 64 {
		return SignedKey{}, errors.New("signed prekey of wrong length")
	}
	k := SignedKey{ID: uint24(id), Public: [32]byte(public), Signature: [64]byte(signature)}
	message := append([]byte{ecc.DjbType}, public...)
	if !ecc.VerifySignature(ecc.NewDjbECPublicKey(identity), message, k.Signature) {
		return SignedKey{}, errors.New("the signed prekey's signature does not verify")
	}
	return k, nil
}

// ReadSignedKey parses a <skey>.
func ReadSignedKey(identity [32]byte, skey *Node) (SignedKey, error) {
	return NewSignedKey(identity, ChildBytes(skey, "id"), ChildBytes(skey, "value"), ChildBytes(skey, "signature"))
}

// ReadOneTimeKey parses a <key>.
func ReadOneTimeKey(key *Node) (OneTimeKey, error) {
	id, value := ChildBytes(key, "id"), ChildBytes(key, "value")
	if key.Tag != "key" || len(id) != 3 || len(value) != 32 {
		return OneTimeKey{}, errors.New("one-time key of wrong form")
	}
	return OneTimeKey{ID: uint24(id), Public: [32]byte(value)}, nil
}

// Node returns the key as a <skey>.
func (k SignedKey) Node() Node {
	return Node{Tag: "skey", Content: []Node{
		{Tag: "id", Content: Bytes24(k.ID)},
		{Tag: "value", Content: k.Public[:]},
		{Tag: "signature", Content: k.Signature[:]},
	}}
}

// Node returns the key as a <key>.
func (k OneTimeKey) Node() Node {
	return Node{Tag: "key", Content: []Node{{Tag: "id", Content: Bytes24(k.ID)}, {Tag: "value", Content: k.Public[:]}}}
}

// KeyType returns the node that identifies the curve of a prekey bundle.
func KeyType() Node { return Node{Tag: "type", Content: []byte{ecc.DjbType}} }

// Bytes24 encodes a key ID in its three-byte wire format.
func Bytes24(i uint32) []byte { return []byte{byte(i >> 16), byte(i >> 8), byte(i)} }

func uint24(b []byte) uint32 { return uint32(b[0])<<16 | uint32(b[1])<<8 | uint32(b[2]) }
