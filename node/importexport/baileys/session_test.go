package baileys

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"

	"go.mau.fi/libsignal/kdf"
	"go.mau.fi/libsignal/keys/chain"
	"go.mau.fi/libsignal/keys/message"
	libsignal "go.mau.fi/libsignal/state/record"
	"go.mau.fi/whatsmeow/store"
)

var base64Of = base64.StdEncoding.EncodeToString

// chainJSON is a chain in a session's file. more is the rest of chainKey.
func chainJSON(public []byte, kind, counter int, more, messageKeys string) string {
	const format = `%q:{"chainKey":{"counter":%d%s},"chainType":%d,"messageKeys":{%s}}`
	return fmt.Sprintf(format, base64Of(public), counter, more, kind, messageKeys)
}

// stateJSON is a state in a session's file, whose keys begin with n.
func stateJSON(n byte, closed, used int, more string, received ...string) string {
	chains := append(received, chainJSON(public(n+3), sendingChain, 1, fmt.Sprintf(`,"key":%q`, base64Of(key(n))), ""))
	return fmt.Sprintf(`%q:{"registrationId":88,
		"currentRatchet":{"ephemeralKeyPair":{"pubKey":%q,"privKey":%q},"previousCounter":-1,"rootKey":%q},
		"indexInfo":{"baseKey":%q,"closed":%d,"used":%d,"remoteIdentityKey":%q},"_chains":{%s}%s}`, base64Of(public(n)),
		base64Of(public(n+3)), base64Of(key(n+4)), base64Of(key(n+5)), base64Of(public(n)), closed, used, base64Of(public(n+1)),
		strings.Join(chains, ","), more)
}

func recordJSON(states ...string) string {
	return `{"_sessions":{` + strings.Join(states, ",") + `},"version":"v1"}`
}

// sessionOf returns the one record of ratchets with a device, as whatsmeow reads it, and its address.
func sessionOf(t *testing.T, dir string) (*libsignal.SessionStructure, string) {
	t.Helper()
	rows := rowsOf(t, dir)["sessions"]
	if len(rows) != 1 {
		t.Fatalf("%d sessions: %v", len(rows), rows)
	}
	serializer := store.SignalProtobufSerializer
	s, err := libsignal.NewSessionFromBytes(rows[0]["session"].([]byte), serializer.Session, serializer.State)
	if err != nil {
		t.Fatal(err)
	}
	return s.Structure(), rows[0]["their_id"].(string)
}

func TestSession(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, credsFile, paired(ana))
	skipped := chain.NewKey(kdf.DeriveSecrets, key(90), 7)
	var received []string
	for n := range byte(6) {
		received = append(received, chainJSON(public(60-n), 2, 4, "", "")) // no more messages come in them
	}
	received = append(received, chainJSON(public(50), 2, 9, fmt.Sprintf(`,"key":%q`, base64Of(key(91))),
		fmt.Sprintf(`"7":%q`, base64Of(skipped.BaseMaterial([]byte{1})))))
	pending := fmt.Sprintf(`,"pendingPreKey":{"signedKeyId":5,"baseKey":%q}`, base64Of(public(20)))
	write(t, dir, "session-"+beto+".2.json", recordJSON(stateJSON(10, 1700000000001, 1700000000001, ""),
		stateJSON(20, openState, 1, pending, received...), stateJSON(30, 1700000000000, 1700000000002, "")))
	s, address := sessionOf(t, dir)
	if address != beto+":2" {
		t.Errorf("address %s", address)
	}
	now, former := s.SessionState, s.PreviousStates
	if !bytes.Equal(now.SenderBaseKey, public(20)) || len(former) != 2 || !bytes.Equal(former[0].SenderBaseKey, public(30)) {
		t.Errorf("the states are not the open one and the others, last used first: %+v", s)
	}
	if now.SenderChain.ChainKey.Index != 2 || now.PreviousCounter != 0 || now.RemoteRegistrationID != 88 || now.LocalRegistrationID != 77 {
		t.Errorf("it goes on with message %d after %d", now.SenderChain.ChainKey.Index, now.PreviousCounter)
	}
	if p := now.PendingPreKey; p == nil || !p.PreKeyID.IsEmpty || p.SignedPreKeyID != 5 {
		t.Errorf("pending key: %+v", p)
	}
	if n := len(now.ReceiverChains); n != mostChains || !bytes.Equal(now.ReceiverChains[0].SenderRatchetKeyPublic, public(58)) {
		t.Fatalf("%d chains, not the latest", n)
	}
	last := now.ReceiverChains[mostChains-1]
	want := message.NewStructFromKeys(skipped.MessageKeys())
	if last.ChainKey.Index != 10 || len(last.MessageKeys) != 1 || last.MessageKeys[0].Index != 7 ||
		!bytes.Equal(slices.Concat(last.MessageKeys[0].CipherKey, last.MessageKeys[0].MacKey, last.MessageKeys[0].IV),
			slices.Concat(want.CipherKey, want.MacKey, want.IV)) {
		t.Errorf("the chain that goes on: %+v", last)
	}
}

// Once Baileys knows a contact's LID, it leaves the file under the number behind. whatsmeow would replace the newer ratchet by it.
func TestAbandonedSessionOfANumber(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, credsFile, paired(ana))
	write(t, dir, "lid-mapping-"+beto+".json", `"`+betoLID+`"`)
	write(t, dir, "session-"+beto+".0.json", recordJSON(stateJSON(10, openState, 1, "")))
	write(t, dir, "session-"+betoLID+"_1.0.json", recordJSON(stateJSON(20, openState, 2, "")))
	write(t, dir, "identity-key-"+betoLID+"_1.0.json", buffer(public(40))) // of an earlier phone
	s, address := sessionOf(t, dir)
	if address != betoLID+"_1:0" || !bytes.Equal(s.SessionState.SenderBaseKey, public(20)) || len(s.PreviousStates) != 1 {
		t.Errorf("%s: %+v", address, s)
	}
	identities := rowsOf(t, dir)["identity_keys"]
	if len(identities) != 1 || !bytes.Equal(identities[0]["identity"].([]byte), key(21)) {
		t.Errorf("identities are not those of the ratchets: %v", identities)
	}
}

// A record of ended ratchets alone is left out: the next message begins a new one.
func TestNoOpenSession(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, credsFile, paired(ana))
	write(t, dir, "session-"+beto+".0.json", recordJSON(stateJSON(10, 1700000000000, 1, "")))
	if rows := rowsOf(t, dir)["sessions"]; rows != nil {
		t.Errorf("sessions: %v", rows)
	}
}
