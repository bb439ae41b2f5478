// Package signalrecord compares and repairs ratchets in the form in which libsignal serializes them. It does no I/O.
package signalrecord

import (
	"bytes"

	"go.mau.fi/libsignal/state/record"
	wastore "go.mau.fi/whatsmeow/store"
)

// A ratchet is stored as libsignal's record: the sessions with one device. The current session encrypts new messages.
// Previous ones are kept for messages that are still in flight. There are several if both sides started a session at
// the same time, or if one side started over.

// maxPreviousSessions is the number of former sessions that libsignal keeps.
const maxPreviousSessions = 40

var serializer = wastore.SignalProtobufSerializer

// RestoreSessions returns the ratchet to store after a decryption. It restores all sessions except the one that decrypted the
// message. libsignal's Go port tries one session after the other, and it steps and stores even those that don't fit,
// which could then not decrypt their next message. Other ports (libsignal-protocol-java, SessionCipher.decrypt) try
// copies.
func RestoreSessions(before, after []byte) []byte {
	if key := baseKey(before); key == nil || bytes.Equal(key, baseKey(after)) {
		return after // the current session decrypted it, or there was none
	}
	old, updated := Parse(before), Parse(after)
	if old == nil || updated == nil {
		return after
	}
	seen := map[string]bool{string(updated.SessionState.SenderBaseKey): true}
	updated.PreviousStates = nil
	for _, s := range append([]*record.StateStructure{old.SessionState}, old.PreviousStates...) {
		if key := string(s.SenderBaseKey); !seen[key] && len(updated.PreviousStates) < maxPreviousSessions {
			seen[key] = true
			updated.PreviousStates = append(updated.PreviousStates, s)
		}
	}
	return serializer.Session.Serialize(updated)
}

// IsNextStep reports whether after is exactly one step after before, so that nobody can have stepped the ratchet in
// between. Either one more message was encrypted in the current session, or a new session was started and the others
// kept. It returns true if a record is unreadable.
func IsNextStep(before, after []byte) bool {
	old, updated := Parse(before), Parse(after)
	if old == nil || updated == nil || old.SessionState.SenderChain == nil {
		return true
	}
	if !bytes.Equal(old.SessionState.SenderBaseKey, updated.SessionState.SenderBaseKey) {
		former := append([]*record.StateStructure{old.SessionState}, old.PreviousStates...)
		return sameSessions(former[:min(len(former), maxPreviousSessions)], updated.PreviousStates)
	}
	chain := *old.SessionState.SenderChain
	next := updated.SessionState.SenderChain
	if next == nil || next.ChainKey.Index != chain.ChainKey.Index+1 {
		return false
	}
	chain.ChainKey = next.ChainKey
	old.SessionState.SenderChain = &chain
	return sameSessions(append(old.PreviousStates, old.SessionState), append(updated.PreviousStates, updated.SessionState))
}

func sameSessions(a, b []*record.StateStructure) bool {
	return bytes.Equal(serializer.Session.Serialize(&record.SessionStructure{PreviousStates: a}),
		serializer.Session.Serialize(&record.SessionStructure{PreviousStates: b}))
}

// Parse parses a stored record. It returns nil if there is none or it is unreadable.
func Parse(ratchet []byte) *record.SessionStructure {
	if len(ratchet) == 0 || ratchet[0] != '{' {
		return nil
	}
	read, err := serializer.Session.Deserialize(ratchet)
	if err != nil || read.SessionState == nil {
		return nil
	}
	return read
}

// baseKey returns the key that identifies the current session of a ratchet, or nil if there is none. It doesn't parse
// the whole record.
func baseKey(ratchet []byte) []byte {
	_, after, ok := bytes.Cut(ratchet, []byte(`"SenderBaseKey":"`))
	if !ok {
		return nil
	}
	key, _, _ := bytes.Cut(after, []byte(`"`))
	return key
}
