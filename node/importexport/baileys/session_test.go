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

// chainJSON returns a chain of a session file. more holds additional fields of chainKey.
func chainJSON(public []byte, kind, counter int, more, messageKeys string) string {
	const format = `%q:{"chainKey":{"counter":%d%s},"chainType":%d,"messageKeys":{%s}}`
	return fmt.Sprintf(format, base64Of(public), counter, more, kind, messageKeys)
}

// stateJSON returns a state of a session file, with keys numbered from n.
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

// sessionOf returns the only session record, as whatsmeow parses it, and its address.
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
		received = append(received, chainJSON(public(60-n), 2, 4, "", "")) // closed chains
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
	current, previous := s.SessionState, s.PreviousStates
	if !bytes.Equal(current.SenderBaseKey, public(20)) || len(previous) != 2 || !bytes.Equal(previous[0].SenderBaseKey, public(30)) {
		t.Errorf("want the open state, then the others by most recent use; got %+v", s)
	}
	if current.SenderChain.ChainKey.Index != 2 || current.PreviousCounter != 0 ||
		current.RemoteRegistrationID != 88 || current.LocalRegistrationID != 77 {
		t.Errorf("next message = %d, previous counter = %d", current.SenderChain.ChainKey.Index, current.PreviousCounter)
	}
	if p := current.PendingPreKey; p == nil || !p.PreKeyID.IsEmpty || p.SignedPreKeyID != 5 {
		t.Errorf("pending key: %+v", p)
	}
	if n := len(current.ReceiverChains); n != maxChains || !bytes.Equal(current.ReceiverChains[0].SenderRatchetKeyPublic, public(58)) {
		t.Fatalf("got %d chains, want only the latest", n)
	}
	last := current.ReceiverChains[maxChains-1]
	want := message.NewStructFromKeys(skipped.MessageKeys())
	if last.ChainKey.Index != 10 || len(last.MessageKeys) != 1 || last.MessageKeys[0].Index != 7 ||
		!bytes.Equal(slices.Concat(last.MessageKeys[0].CipherKey, last.MessageKeys[0].MacKey, last.MessageKeys[0].IV),
			slices.Concat(want.CipherKey, want.MacKey, want.IV)) {
		t.Errorf("open chain = %+v", last)
	}
}

// Once Baileys knows a contact's LID, the file under the phone number is stale. It must not overwrite the newer
// session.
func TestStaleSessionUnderPhoneNumber(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, credsFile, paired(ana))
	write(t, dir, "lid-mapping-"+beto+".json", `"`+betoLID+`"`)
	write(t, dir, "session-"+beto+".0.json", recordJSON(stateJSON(10, openState, 1, "")))
	write(t, dir, "session-"+betoLID+"_1.0.json", recordJSON(stateJSON(20, openState, 2, "")))
	write(t, dir, "identity-key-"+betoLID+"_1.0.json", buffer(public(40))) // from a previous phone
	s, address := sessionOf(t, dir)
	if address != betoLID+"_1:0" || !bytes.Equal(s.SessionState.SenderBaseKey, public(20)) || len(s.PreviousStates) != 1 {
		t.Errorf("%s: %+v", address, s)
	}
	identities := rowsOf(t, dir)["identity_keys"]
	if len(identities) != 1 || !bytes.Equal(identities[0]["identity"].([]byte), key(21)) {
		t.Errorf("identities don't match the sessions: %v", identities)
	}
}

// A record with only closed states is skipped, so the next message starts a new session.
func TestNoOpenSession(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, credsFile, paired(ana))
	write(t, dir, "session-"+beto+".0.json", recordJSON(stateJSON(10, 1700000000000, 1, "")))
	if rows := rowsOf(t, dir)["sessions"]; rows != nil {
		t.Errorf("sessions: %v", rows)
	}
}
