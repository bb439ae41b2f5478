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

const mostSenderKeys = 5 // states of one sender, in Baileys and in whatsmeow

// senderKeyState is a ratchet by which one device encrypts for a group.
type senderKeyState struct {
	SenderKeyID    uint32
	SenderChainKey struct {
		Iteration uint32 // of the next message
		Seed      data
	}
	SenderSigningKey  struct{ Public, Private data } // private: of the account itself
	SenderMessageKeys json.RawMessage                // a list, or nothing of use
}

// putSenderKeys gives out the ratchets of groups.
func (c *conversion) putSenderKeys() error {
	for _, r := range c.ratchets(c.files[senderKeys], memberOf) {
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
				} else if len(out.SenderKeyStates) < mostSenderKeys {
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

// memberOf reads GROUP--NAME--DEVICE.
func memberOf(id string) (place, bool) {
	parts := strings.Split(id, "--")
	if len(parts) != 3 {
		return place{}, false
	}
	return place{group: parts[0], name: parts[1], device: parts[2]}, true
}

// convert returns a state as whatsmeow has it, with keys beside their seeds.
func (s senderKeyState) convert() (*libsignal.SenderKeyStateStructure, error) {
	public, err := s.SenderSigningKey.Public.point()
	if err != nil {
		return nil, err
	}
	if len(s.SenderChainKey.Seed) != 32 {
		return nil, errors.New("it has no seed")
	}
	out := &libsignal.SenderKeyStateStructure{
		KeyID: s.SenderKeyID, SigningKeyPublic: public, SigningKeyPrivate: s.SenderSigningKey.Private,
		SenderChainKey: &ratchet.SenderChainKeyStructure{Iteration: s.SenderChainKey.Iteration, ChainKey: s.SenderChainKey.Seed},
	}
	var skipped []struct {
		Iteration uint32 `json:"iteration"`
		Seed      data   `json:"seed"`
	}
	if json.Unmarshal(s.SenderMessageKeys, &skipped) != nil { // as Baileys does with what is no list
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
