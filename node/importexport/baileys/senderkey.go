package baileys

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"go.mau.fi/libsignal/groups/ratchet"
	libsignal "go.mau.fi/libsignal/groups/state/record"
	"go.mau.fi/whatsmeow/store"
)

const maxSenderKeys = 5 // states per sender, in Baileys and in whatsmeow

// senderKeyState is the ratchet that one device uses to encrypt for a group.
type senderKeyState struct {
	SenderKeyID    uint32
	SenderChainKey struct {
		Iteration uint32 // number of the next message
		Seed      data
	}
	SenderSigningKey  struct{ Public, Private data } // Private is set only for the account's own keys
	SenderMessageKeys json.RawMessage                // normally a list; other values are ignored
}

// putSenderKeys emits the sender keys of groups.
func (c *conversion) putSenderKeys() error {
	for _, r := range c.signalRecords(c.files[senderKeys], parseSenderAddress) {
		out := new(libsignal.SenderKeyStructure)
		for _, name := range r.files {
			f := file{name: name, kind: senderKeys}
			var states record[[]senderKeyState]
			if !c.read(f, &states) {
				continue
			}
			for _, s := range slices.Backward(states.value) { // Baileys has the newest last
				converted, err := s.convert()
				if err != nil {
					c.damaged(f)
				} else if len(out.SenderKeyStates) < maxSenderKeys {
					out.SenderKeyStates = append(out.SenderKeyStates, converted)
				}
			}
		}
		if len(out.SenderKeyStates) == 0 { // Baileys writes the file before it has a key
			continue
		}
		raw := store.SignalProtobufSerializer.SenderKeyRecord.Serialize(out)
		if err := c.row("sender_keys", c.creds.jid.String(), r.group, r.address, raw); err != nil {
			return err
		}
	}
	return nil
}

// parseSenderAddress parses a file ID of the form GROUP--NAME--DEVICE.
func parseSenderAddress(id string) (signalAddress, bool) {
	parts := strings.Split(id, "--")
	if len(parts) != 3 {
		return signalAddress{}, false
	}
	return signalAddress{group: parts[0], name: parts[1], device: parts[2]}, true
}

// convert returns the state in whatsmeow's form, which stores derived keys next to their seeds.
func (s senderKeyState) convert() (*libsignal.SenderKeyStateStructure, error) {
	public, err := s.SenderSigningKey.Public.point()
	if err != nil {
		return nil, err
	}
	if len(s.SenderChainKey.Seed) != 32 {
		return nil, errors.New("the sender key has no seed")
	}
	out := &libsignal.SenderKeyStateStructure{
		KeyID: s.SenderKeyID, SigningKeyPublic: public, SigningKeyPrivate: s.SenderSigningKey.Private,
		SenderChainKey: &ratchet.SenderChainKeyStructure{Iteration: s.SenderChainKey.Iteration, ChainKey: s.SenderChainKey.Seed},
	}
	var skipped []struct {
		Iteration uint32 `json:"iteration"`
		Seed      data   `json:"seed"`
	}
	if json.Unmarshal(s.SenderMessageKeys, &skipped) != nil { // Baileys also ignores anything but a list
		return out, nil
	}
	for _, k := range skipped {
		if len(k.Seed) == 0 { // Baileys 6 leaves empty ones
			continue
		}
		key, err := ratchet.NewSenderMessageKey(k.Iteration, k.Seed)
		if err != nil {
			return nil, err
		}
		out.Keys = append(out.Keys, ratchet.NewStructFromSenderMessageKey(key))
	}
	return out, nil
}
