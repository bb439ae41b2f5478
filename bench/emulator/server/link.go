package server

import (
	"errors"
	"fmt"

	"session-manager/bench/emulator/stanza"
)

// LinkRequest describes a device to link without pairing. It holds the keys that the device would show in its QR code,
// register, and upload at its first login.
type LinkRequest struct {
	Number       string   `json:"number"` // the phone's number; registered if necessary
	Name         string   `json:"name"`   // push name, if the phone is new
	Registration uint32   `json:"registration"`
	Noise        []byte   `json:"noise"` // this and the other public keys have 32 bytes
	Identity     []byte   `json:"identity"`
	SignedKey    []byte   `json:"signed_key"`    // has ID 1
	Signature    []byte   `json:"signature"`     // 64 bytes, made with the identity key
	OneTimeKeys  [][]byte `json:"one_time_keys"` // numbered from 1
}

// LinkResult holds what a client would learn from pairing.
type LinkResult struct {
	Device string `json:"device"` // JID
	LID    string `json:"lid"`
	// Identity is an ADVSignedDeviceIdentity signed by the phone. The client adds the device's signature, as in
	// pairing.
	Identity []byte `json:"identity"`
}

// LinkDevice links a device without pairing, for load tests that need thousands. The phone must be registered. The
// client can log in once it has stored the result.
func (s *Server) LinkDevice(r Registration) (LinkResult, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a, err := s.accountByNumberLocked(r.number)
	if err != nil {
		return LinkResult{}, err
	}
	d, err := a.newDeviceLocked(s.referee, r.noise, r.keys)
	if err != nil {
		return LinkResult{}, err
	}
	identity, err := a.phone.Identity().Device(d.number, r.keys.identity)
	if err != nil {
		return LinkResult{}, err
	}
	s.addDeviceLocked(d)
	return LinkResult{Device: d.pn.String(), LID: d.lid.String(), Identity: identity}, nil
}

// Registration is a validated LinkRequest.
type Registration struct {
	number string // the phone's number
	noise  [32]byte
	keys   deviceKeys
}

// Validate applies the same checks to the public keys as pairing does.
func (l LinkRequest) Validate() (Registration, error) {
	keys, err := l.keys()
	if err != nil {
		return Registration{}, fmt.Errorf("%w: %w", ErrBadInput, err)
	}
	return Registration{number: l.Number, noise: [32]byte(l.Noise), keys: keys}, nil
}

func (l LinkRequest) keys() (deviceKeys, error) {
	if len(l.Noise) != 32 || len(l.Identity) != 32 {
		return deviceKeys{}, errors.New("noise or identity key of wrong length")
	}
	k := deviceKeys{registration: l.Registration, identity: [32]byte(l.Identity)}
	var err error
	if k.signed, err = stanza.NewSignedKey(k.identity, stanza.Bytes24(1), l.SignedKey, l.Signature); err != nil {
		return deviceKeys{}, err
	}
	for i, public := range l.OneTimeKeys {
		if len(public) != 32 {
			return deviceKeys{}, fmt.Errorf("one-time key %d of wrong length", i+1)
		}
		k.oneTime = append(k.oneTime, stanza.OneTimeKey{ID: uint32(i + 1), Public: [32]byte(public)})
	}
	return k, nil
}
