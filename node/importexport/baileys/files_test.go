package baileys

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"go.mau.fi/libsignal/groups/ratchet"
	libsignal "go.mau.fi/libsignal/groups/state/record"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/importexport"
)

const group = "120363000000000001@g.us"

// byteList returns bytes in the form that Baileys uses within a sender key.
func byteList(b []byte) any {
	list := make([]int, len(b))
	for i := range b {
		list[i] = int(b[i])
	}
	return map[string]any{"type": "Buffer", "data": list}
}

func senderKeyOf(id int, public, private []byte, skipped any) any {
	return map[string]any{
		"senderKeyId": id, "senderChainKey": map[string]any{"iteration": 3, "seed": byteList(key(byte(id)))},
		"senderSigningKey": map[string]any{"public": byteList(public), "private": byteList(private)}, "senderMessageKeys": skipped,
	}
}

// writeAll writes an account with a file of each kind.
func writeAll(t *testing.T, dir string) {
	t.Helper()
	write(t, dir, credsFile, paired(ana))
	for id := 1; id < 4; id++ {
		write(t, dir, fmt.Sprintf("pre-key-%d.json", id), map[string]any{"private": buffer(key(byte(id))), "public": buffer(key(byte(id)))})
	}
	write(t, dir, "session-"+betoLID+"_1.0.json", recordJSON(stateJSON(20, openState, 2, "")))
	states, err := json.Marshal([]any{
		senderKeyOf(1, public(40), nil, []any{}),
		senderKeyOf(2, key(41), key(42), []any{map[string]any{"iteration": 1, "seed": byteList(key(43))}}),
	})
	if err != nil {
		t.Fatal(err)
	}
	write(t, dir, "sender-key-"+group+"--"+betoLID+"_1--0.json", buffer(states))
	write(t, dir, "sender-key-memory-"+group+".json", map[string]any{beto: true})
	write(t, dir, "app-state-sync-key-AA__B.json", map[string]any{
		"keyData": key(50), "timestamp": "1700000000000",
		"fingerprint": map[string]any{"rawId": 9, "currentIndex": 1, "deviceIndexes": []int{0, 1}},
	})
	write(t, dir, "app-state-sync-version-regular.json", map[string]any{"version": 4})
	write(t, dir, "tctoken-"+betoLID+"@lid.json", map[string]any{"token": buffer(key(51)), "timestamp": "1700000000"})
	write(t, dir, "tctoken-1003@lid.json", map[string]any{"token": buffer(nil), "senderTimestamp": 1700000000})
	write(t, dir, "tctoken-__index.json", map[string]any{"token": buffer([]byte("[]"))})
	write(t, dir, "lid-mapping-"+beto+".json", `"`+betoLID+`"`)
	write(t, dir, "lid-mapping-5491100000008.json", `"`+betoLID+`"`) // his previous number
	write(t, dir, "lid-mapping-"+betoLID+"_reverse.json", `"`+beto+`"`)
}

func TestKeys(t *testing.T) {
	dir := t.TempDir()
	writeAll(t, dir)
	if notes := notesOf(t, dir); notes != nil {
		t.Errorf("notes: %q", notes)
	}
	rows := rowsOf(t, dir)
	if n := len(rows["pre_keys"]); n != 3 || rows["pre_keys"][2]["key_id"] != int64(3) || rows["pre_keys"][2]["uploaded"] != true {
		t.Errorf("pre-keys: %v", rows["pre_keys"])
	}
	fingerprint := &waE2E.AppStateSyncKeyFingerprint{RawID: proto.Uint32(9), CurrentIndex: proto.Uint32(1), DeviceIndexes: []uint32{0, 1}}
	raw, _ := proto.Marshal(fingerprint)
	wantSync := []map[string]any{{
		"jid": ana, "key_id": []byte{0, 15, 193}, "key_data": key(50), "timestamp": int64(1700000000000), "fingerprint": raw,
	}}
	if got := rows["app_state_sync_keys"]; !reflect.DeepEqual(got, wantSync) {
		t.Errorf("app state sync keys: %v", got)
	}
	wantTokens := []map[string]any{{
		"our_jid": ana, "their_jid": betoLID + "@lid", "token": key(51), "timestamp": int64(1700000000), "sender_timestamp": nil,
	}}
	if got := rows["privacy_tokens"]; !reflect.DeepEqual(got, wantTokens) {
		t.Errorf("tokens: %v", got)
	}
	if got, want := rows["lid_map"], []map[string]any{{"lid": betoLID, "pn": beto}}; !reflect.DeepEqual(got, want) {
		t.Errorf("LIDs: %v", got)
	}
}

func TestSenderKeys(t *testing.T) {
	dir := t.TempDir()
	writeAll(t, dir)
	rows := rowsOf(t, dir)["sender_keys"]
	if len(rows) != 1 || rows[0]["chat_id"] != group || rows[0]["sender_id"] != betoLID+"_1:0" {
		t.Fatalf("rows: %v", rows)
	}
	serializer := store.SignalProtobufSerializer
	record, err := libsignal.NewSenderKeyFromBytes(rows[0]["sender_key"].([]byte), serializer.SenderKeyRecord, serializer.SenderKeyState)
	if err != nil {
		t.Fatal(err)
	}
	states := record.Structure().SenderKeyStates
	if len(states) != 2 || states[0].KeyID != 2 {
		t.Fatalf("states aren't ordered newest first: %+v", states)
	}
	if next := states[0].SenderChainKey; next.Iteration != 3 || !bytes.Equal(next.ChainKey, key(2)) {
		t.Errorf("chain key = %+v", next)
	}
	want, _ := ratchet.NewSenderMessageKey(1, key(43))
	if got := states[0].Keys; len(got) != 1 || !reflect.DeepEqual(got[0], ratchet.NewStructFromSenderMessageKey(want)) {
		t.Errorf("keys of skipped messages: %+v", got)
	}
	if !bytes.Equal(states[0].SigningKeyPublic, public(41)) || !bytes.Equal(states[0].SigningKeyPrivate, key(42)) {
		t.Errorf("signing key: %+v", states[0])
	}
}

// A gateway that is killed during a write leaves a truncated or empty file.
func TestDamagedFiles(t *testing.T) {
	dir := t.TempDir()
	writeAll(t, dir)
	write(t, dir, "session-"+beto+".1.json", `{"_sessions":{"BQ`)
	write(t, dir, "pre-key-3.json", "")
	write(t, dir, "sender-key-"+group+".json", "[]")
	notes := notesOf(t, dir)
	for _, name := range []string{"session-" + beto + ".1", "pre-key-3", "sender-key-" + group} {
		want := "damaged: " + name + ".json. The account still works, but "
		if !slices.ContainsFunc(notes, func(n string) bool { return strings.HasPrefix(n, want) }) {
			t.Errorf("no note %q in %q", want, notes)
		}
	}
	rows := rowsOf(t, dir)
	if len(rows["sessions"]) != 1 || len(rows["sender_keys"]) != 1 {
		t.Errorf("intact files were not read: %v", rows)
	}
	// The ID of the lost key is not reused.
	if keys := rows["pre_keys"]; len(keys) != 3 || keys[2]["key_id"] != int64(4) || keys[2]["uploaded"] != false {
		t.Errorf("pre-keys: %v", keys)
	}
}

// An unreadable file may be intact, so the account must not be imported without it.
func TestUnreadableFile(t *testing.T) {
	dir := t.TempDir()
	writeAll(t, dir)
	if err := os.Mkdir(filepath.Join(dir, "session-1.0.json"), 0o700); err != nil {
		t.Fatal(err)
	}
	if notes := notesOf(t, dir); len(notes) != 1 || !strings.Contains(notes[0], "session-1.0.json: is a directory") {
		t.Errorf("notes: %q", notes)
	}
	jid, _ := types.ParseJID(ana)
	if err := open(t, dir).Read(t.Context(), jid, func(importexport.Rows) error { return nil }); err == nil {
		t.Error("Read succeeded despite an unreadable file")
	}
}

func TestMissingFiles(t *testing.T) {
	dir := t.TempDir()
	creds := paired(ana)
	creds["myAppStateKeyId"] = "AAAA"
	write(t, dir, credsFile, creds)
	notes := strings.Join(notesOf(t, dir), "\n")
	for _, want := range []string{"no pre-key-* files", "no session-* files", "no app-state-sync-key-* files"} {
		if !strings.Contains(notes, want) {
			t.Errorf("no %q in %q", want, notes)
		}
	}
}
