package baileys

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"go.mau.fi/libsignal/kdf"
	"go.mau.fi/libsignal/keys/chain"
	"go.mau.fi/libsignal/keys/message"
	libsignal "go.mau.fi/libsignal/state/record"
	"go.mau.fi/libsignal/util/optional"
	"go.mau.fi/whatsmeow/store"
)

const (
	signalVersion     = 3
	maxChains         = 5  // receiver chains that whatsmeow keeps per state; Baileys keeps all
	maxPreviousStates = 40 // previous states that both keep
	openState         = -1 // value of IndexInfo.Closed for an open state
	sendingChain      = 1
)

// sessionRecord is the content of a session file: the current state with one device, and previous ones.
type sessionRecord struct {
	Sessions members[sessionState] `json:"_sessions"`
	// RegistrationID applies to all states. Only old versions store it here.
	RegistrationID uint32 `json:"registrationId"`
}

type sessionState struct {
	RegistrationID uint32 `json:"registrationId"`
	CurrentRatchet struct {
		EphemeralKeyPair struct {
			PubKey  data `json:"pubKey"`
			PrivKey data `json:"privKey"`
		} `json:"ephemeralKeyPair"`
		PreviousCounter int64 `json:"previousCounter"` // -1 if there was none
		RootKey         data  `json:"rootKey"`
	} `json:"currentRatchet"`
	IndexInfo struct {
		BaseKey           data  `json:"baseKey"`
		RemoteIdentityKey data  `json:"remoteIdentityKey"`
		Closed            int64 `json:"closed"`
		Used              int64 `json:"used"` // Unix milliseconds
	} `json:"indexInfo"`
	Chains        members[sessionChain] `json:"_chains"` // by public key, oldest first
	PendingPreKey *struct {
		BaseKey     data    `json:"baseKey"`
		SignedKeyID uint32  `json:"signedKeyId"`
		PreKeyID    *uint32 `json:"preKeyId"`
	} `json:"pendingPreKey"`
}

type sessionChain struct {
	ChainKey struct {
		Counter int64 `json:"counter"` // number of the last message; -1 if there was none
		Key     data  `json:"key"`     // empty if the chain is closed
	} `json:"chainKey"`
	ChainType   int             `json:"chainType"`
	MessageKeys map[uint32]data `json:"messageKeys"` // keys of skipped messages, by number
}

// putSessions emits the sessions with individual devices, and their identity keys.
func (c *conversion) putSessions() error {
	known := make(map[string][]byte)
	for _, r := range c.signalRecords(c.files[identities], parseDeviceAddress) {
		var key data
		f := file{name: r.files[0], kind: identities}
		if !c.read(f, &key) {
			continue
		}
		point, err := key.point()
		if err != nil {
			c.damaged(f)
			continue
		}
		known[r.address] = point
	}
	for _, r := range c.signalRecords(c.files[sessions], parseDeviceAddress) {
		var states []sessionState
		for _, name := range r.files {
			states = append(states, c.readStates(file{name: name, kind: sessions})...)
		}
		session := c.session(states)
		if session == nil {
			continue
		}
		known[r.address] = session.SessionState.RemoteIdentityPublic
		raw := store.SignalProtobufSerializer.Session.Serialize(session)
		if err := c.row("sessions", c.creds.jid.String(), r.address, raw); err != nil {
			return err
		}
	}
	for _, address := range slices.Sorted(maps.Keys(known)) {
		if err := c.row("identity_keys", c.creds.jid.String(), address, known[address][1:]); err != nil {
			return err
		}
	}
	return nil
}

// parseDeviceAddress parses a file ID of the form NAME.DEVICE.
func parseDeviceAddress(id string) (signalAddress, bool) {
	name, device, ok := strings.Cut(id, ".")
	return signalAddress{name: name, device: device}, ok && name != "" && device != ""
}

func (c *conversion) readStates(f file) (states []sessionState) {
	var r record[sessionRecord]
	if !c.read(f, &r) {
		return nil
	}
	for _, s := range r.value.Sessions {
		s.Value.RegistrationID = cmp.Or(s.Value.RegistrationID, r.value.RegistrationID)
		if _, err := c.state(s.Value); err != nil {
			c.damaged(f)
			continue
		}
		states = append(states, s.Value)
	}
	return states
}

// session returns whatsmeow's record for the states. It returns nil if none is open; the next message to the device
// then starts a new session.
func (c *conversion) session(states []sessionState) *libsignal.SessionStructure {
	slices.SortStableFunc(states, func(a, b sessionState) int { return cmp.Compare(b.IndexInfo.Used, a.IndexInfo.Used) })
	current := slices.IndexFunc(states, func(s sessionState) bool { return s.IndexInfo.Closed == openState })
	if current < 0 {
		return nil
	}
	out := new(libsignal.SessionStructure)
	for i, s := range states {
		state, _ := c.state(s) // readStates has dropped the damaged states
		if i == current {
			out.SessionState = state
		} else if len(out.PreviousStates) < maxPreviousStates {
			out.PreviousStates = append(out.PreviousStates, state)
		}
	}
	return out
}

// state converts a state to whatsmeow's form.
func (c *conversion) state(s sessionState) (*libsignal.StateStructure, error) {
	own, ownErr := s.CurrentRatchet.EphemeralKeyPair.PubKey.point()
	base, baseErr := s.IndexInfo.BaseKey.point()
	identity, identityErr := s.IndexInfo.RemoteIdentityKey.point()
	if err := errors.Join(ownErr, baseErr, identityErr); err != nil {
		return nil, err
	}
	out := &libsignal.StateStructure{
		LocalIdentityPublic: c.creds.identity(), LocalRegistrationID: c.creds.RegistrationID,
		RemoteIdentityPublic: identity, RemoteRegistrationID: s.RegistrationID,
		PreviousCounter: uint32(max(s.CurrentRatchet.PreviousCounter, 0)), RootKey: s.CurrentRatchet.RootKey,
		SenderBaseKey: base, SessionVersion: signalVersion,
	}
	for _, m := range s.Chains {
		public, err := dataOf(m.Name).point()
		if err != nil {
			return nil, err
		}
		converted, err := m.Value.convert(public)
		switch {
		case err != nil:
			return nil, err
		case m.Value.ChainType != sendingChain:
			out.ReceiverChains = append(out.ReceiverChains, converted)
		case bytes.Equal(public, own):
			converted.SenderRatchetKeyPrivate = s.CurrentRatchet.EphemeralKeyPair.PrivKey
			out.SenderChain = converted
		}
	}
	if out.SenderChain == nil || len(out.SenderChain.SenderRatchetKeyPrivate) != 32 || len(out.RootKey) != 32 {
		return nil, errors.New("the session has no sending chain")
	}
	out.ReceiverChains = out.ReceiverChains[max(len(out.ReceiverChains)-maxChains, 0):]
	if p := s.PendingPreKey; p != nil {
		base, err := p.BaseKey.point()
		if err != nil {
			return nil, err
		}
		out.PendingPreKey = &libsignal.PendingPreKeyStructure{
			PreKeyID: optional.NewEmptyUint32(), SignedPreKeyID: p.SignedKeyID, BaseKey: base,
		}
		if p.PreKeyID != nil {
			out.PendingPreKey.PreKeyID = optional.NewOptionalUint32(*p.PreKeyID)
		}
	}
	return out, nil
}

// convert returns the chain in whatsmeow's form, which stores the number of the next message, and derived keys instead
// of their seeds.
func (s sessionChain) convert(public []byte) (*libsignal.ChainStructure, error) {
	out := &libsignal.ChainStructure{
		SenderRatchetKeyPublic: public, ChainKey: &chain.KeyStructure{Key: s.ChainKey.Key, Index: uint32(s.ChainKey.Counter + 1)},
	}
	for _, n := range slices.Sorted(maps.Keys(s.MessageKeys)) {
		secrets, err := kdf.DeriveSecrets(s.MessageKeys[n], nil, []byte(message.KdfSalt), message.DerivedSecretsSize)
		if err != nil {
			return nil, err
		}
		const mac, iv = message.CipherKeyLength, message.CipherKeyLength + message.MacKeyLength
		out.MessageKeys = append(out.MessageKeys, &message.KeysStructure{
			CipherKey: secrets[:mac], MacKey: secrets[mac:iv], IV: secrets[iv:], Index: n,
		})
	}
	return out, nil
}
