package referee

import (
	"crypto/sha256"
	"fmt"
	"maps"

	"go.mau.fi/libsignal/protocol"
	"go.mau.fi/whatsmeow/store"
)

// ratchets tracks how far one device has advanced each of its sending chains. Device.mu guards it.
//
// A chain is identified by recipient and ratchet key for pkmsg and msg, and by group and sender key ID for skmsg. Its
// counter only increases, so each ciphertext is one of the following:
//
//   - Normal: it has the next counter.
//   - A gap: it skips counters, because state was stored for a frame that was lost or is late. This is harmless.
//   - A late frame: it has a counter that the same login skipped. A retry response and a send can advance the chain in
//     one order and be written in the other.
//   - A network resend: its counter, ciphertext and message ID were all seen before.
//   - A fork: anything else, which means that two copies of the state were used.
//
// A device that restarts from an old copy of its store is caught by its first message on a chain that the other copy
// has used. That leaves stale chains that the other copy abandoned without using. Only the receiving phone knows which
// chains belong to one session, so Chains detects those.
type ratchets struct {
	chains map[chainID]*chain
}

type chainID struct {
	to  string // Signal address or group JID
	key [32]byte
}

type chain struct {
	next   uint32 // the next expected counter
	login  int    // the last login that used the chain
	recent []step // recent steps, to recognize resends

	skipped map[uint32]int // recently skipped counters, and the login that skipped each
}

type step struct {
	counter uint32
	login   int
	content [16]byte // hash of the ciphertext
	id      string   // message ID
}

// maxRecentSteps is the number of steps per chain that are kept to distinguish a resend from a fork. Only the last
// frame is ever resent, so the rest is margin.
const maxRecentSteps = 32

func newRatchets() *ratchets { return &ratchets{chains: make(map[chainID]*chain)} }

// verdict classifies a ciphertext.
type verdict int

const (
	verdictGood verdict = iota
	verdictGap
	verdictResend
	verdictFork
)

// observe records and classifies a ciphertext. It returns an error if the ciphertext can't be parsed.
func (r *ratchets) observe(c Ciphertext, login int) (verdict, string, error) {
	key, counter, err := position(c.Type, c.Bytes)
	if err != nil {
		return verdictGood, "", err
	}
	sum := sha256.Sum256(c.Bytes)
	v, reason := r.advance(chainID{to: c.To, key: key}, step{counter: counter, login: login, content: [16]byte(sum[:16]), id: c.ID})
	return v, reason, nil
}

func (r *ratchets) advance(at chainID, s step) (verdict, string) {
	c := r.chains[at]
	if c == nil {
		c = &chain{}
		r.chains[at] = c
	}
	if login, ok := c.skipped[s.counter]; ok && login == s.login {
		delete(c.skipped, s.counter)
		c.remember(s)
		return verdictGood, ""
	}
	if s.counter < c.next {
		for _, old := range c.recent {
			if old.counter != s.counter {
				continue
			}
			if old.content == s.content && old.id == s.id {
				return verdictResend, ""
			}
			return verdictFork, fmt.Sprintf("to %s: the key of counter %d was used for message %s by login %d, and again by login %d",
				at.to, s.counter, old.id, old.login, s.login)
		}
		return verdictFork, fmt.Sprintf("to %s: counter %d by login %d, after login %d had reached %d",
			at.to, s.counter, s.login, c.login, c.next-1)
	}
	skipped := s.counter - c.next
	for n := s.counter - min(skipped, maxRecentSteps); n < s.counter; n++ {
		c.skip(n, s.login)
	}
	c.next, c.login = s.counter+1, s.login
	c.remember(s)
	if skipped > 0 {
		return verdictGap, fmt.Sprintf("to %s: %d counters skipped before %d", at.to, skipped, s.counter)
	}
	return verdictGood, ""
}

func (c *chain) remember(s step) {
	c.recent = append(c.recent, s)
	if len(c.recent) > maxRecentSteps {
		c.recent = append([]step(nil), c.recent[len(c.recent)-maxRecentSteps/2:]...)
	}
}

func (c *chain) skip(counter uint32, login int) {
	if c.skipped == nil {
		c.skipped = make(map[uint32]int)
	}
	maps.DeleteFunc(c.skipped, func(n uint32, _ int) bool { return n+maxRecentSteps < counter })
	c.skipped[counter] = login
}

var signal = store.SignalProtobufSerializer

// position returns a ciphertext's chain and counter, both of which are unencrypted.
func position(kind string, ciphertext []byte) (key [32]byte, counter uint32, err error) {
	switch kind {
	case "pkmsg":
		m, err := protocol.NewPreKeySignalMessageFromBytes(ciphertext, signal.PreKeySignalMessage, signal.SignalMessage)
		if err != nil {
			return key, 0, err
		}
		return m.WhisperMessage().SenderRatchetKey().PublicKey(), m.WhisperMessage().Counter(), nil
	case "msg":
		m, err := protocol.NewSignalMessageFromBytes(ciphertext, signal.SignalMessage)
		if err != nil {
			return key, 0, err
		}
		return m.SenderRatchetKey().PublicKey(), m.Counter(), nil
	case "skmsg":
		m, err := protocol.NewSenderKeyMessageFromBytes(ciphertext, signal.SenderKeyMessage)
		if err != nil {
			return key, 0, err
		}
		return sha256.Sum256(fmt.Append(nil, m.KeyID())), m.Iteration(), nil
	}
	return key, 0, fmt.Errorf("ciphertext of type %q", kind)
}
