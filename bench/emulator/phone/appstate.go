package phone

import (
	"bytes"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/binary"
	"encoding/json"
	"hash"
	"maps"
	"time"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/appstate/lthash"
	"go.mau.fi/whatsmeow/proto/waServerSync"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"go.mau.fi/whatsmeow/util/cbcutil"
	"google.golang.org/protobuf/proto"
)

// appState holds the encrypted collections that a phone shares with its linked devices, such as its address book. Each
// change is a patch that includes a hash of the resulting collection, so that a device can detect a missed patch.
type appState struct {
	key         []byte
	created     time.Time // when the key was created
	index       []byte    // this and the following keys are derived from key
	value       []byte
	valueMAC    []byte
	snapshotMAC []byte
	patchMAC    []byte
	collections map[appstate.WAPatchName]*collection
}

// stateKeyID is the ID of the app state key: the device that created it (2 bytes, the phone) and its epoch (4 bytes).
var stateKeyID = []byte{0, 0, 0, 0, 0, 1}

type collection struct {
	contents
	before contents // state before the last patch, for snapshots
}

// contents is the state of a collection after a patch.
type contents struct {
	version uint64 // patch number, starting at 1
	hash    []byte
	records map[string]*waServerSync.SyncdRecord // by index MAC
}

// entry is a value that a patch sets or removes.
type entry struct {
	index   []string
	version int32 // schema version of the value
	value   *waSyncAction.SyncActionValue
	removed bool
}

func newAppState() (*appState, error) {
	s := &appState{key: random(32), created: time.Now(), collections: make(map[appstate.WAPatchName]*collection)}
	keys, err := hkdf.Key(sha256.New, s.key, nil, "WhatsApp Mutation Keys", 160)
	if err != nil {
		return nil, err
	}
	s.index, s.value, s.valueMAC, s.snapshotMAC, s.patchMAC = keys[:32], keys[32:64], keys[64:96], keys[96:128], keys[128:]
	return s, nil
}

// change applies entries to a collection and returns the encoded patch.
func (s *appState) change(name appstate.WAPatchName, entries ...entry) ([]byte, error) {
	c := s.collections[name]
	if c == nil {
		c = &collection{contents: contents{hash: make([]byte, 128), records: make(map[string]*waServerSync.SyncdRecord)}}
		s.collections[name] = c
	}
	c.before = contents{c.version, bytes.Clone(c.hash), maps.Clone(c.records)}
	patch := &waServerSync.SyncdPatch{KeyID: &waServerSync.KeyId{ID: stateKeyID}}
	var before, after [][]byte
	for _, e := range entries {
		m, err := s.seal(e)
		if err != nil {
			return nil, err
		}
		at := string(m.Record.Index.Blob)
		if old := c.records[at]; old != nil {
			before = append(before, macOf(old))
		}
		if delete(c.records, at); !e.removed {
			c.records[at], after = m.Record, append(after, macOf(m.Record))
		}
		patch.Mutations = append(patch.Mutations, m)
	}
	lthash.WAPatchIntegrity.SubtractThenAddInPlace(c.hash, before, after)
	c.version++
	version := binary.BigEndian.AppendUint64(nil, c.version)
	patch.Version, patch.SnapshotMAC = &waServerSync.SyncdVersion{Version: &c.version}, s.sum(name, c.contents)
	signed := [][]byte{patch.SnapshotMAC}
	for _, m := range patch.Mutations {
		signed = append(signed, macOf(m.Record))
	}
	patch.PatchMAC = mac(sha256.New, s.patchMAC, append(signed, version, []byte(name))...)
	return proto.Marshal(patch)
}

// seal encrypts an entry.
func (s *appState) seal(e entry) (*waServerSync.SyncdMutation, error) {
	index, err := json.Marshal(e.index)
	if err != nil {
		return nil, err
	}
	e.value.Timestamp = proto.Int64(time.Now().UnixMilli())
	plain, err := proto.Marshal(&waSyncAction.SyncActionData{Index: index, Value: e.value, Padding: []byte{}, Version: &e.version})
	if err != nil {
		return nil, err
	}
	encrypted, err := cbcutil.Encrypt(s.value, nil, plain)
	if err != nil {
		return nil, err
	}
	operation := waServerSync.SyncdMutation_SET
	if e.removed {
		operation = waServerSync.SyncdMutation_REMOVE
	}
	length := binary.BigEndian.AppendUint64(nil, uint64(len(stateKeyID)+1))
	sum := mac(sha512.New, s.valueMAC, []byte{byte(operation) + 1}, stateKeyID, encrypted, length)
	return &waServerSync.SyncdMutation{Operation: operation.Enum(), Record: &waServerSync.SyncdRecord{
		Index: &waServerSync.SyncdIndex{Blob: mac(sha256.New, s.index, index)},
		Value: &waServerSync.SyncdValue{Blob: append(encrypted, sum[:32]...)},
		KeyID: &waServerSync.KeyId{ID: stateKeyID},
	}}, nil
}

// snapshot returns a collection's state before its last patch and that state's version, which is 0 if it was empty.
// WhatsApp's snapshots also lag behind the latest patches.
func (s *appState) snapshot(name appstate.WAPatchName) (all []byte, version uint64, err error) {
	if s.collections[name] == nil {
		return nil, 0, nil
	}
	c := s.collections[name].before
	snap := &waServerSync.SyncdSnapshot{
		Version: &waServerSync.SyncdVersion{Version: &c.version}, Mac: s.sum(name, c), KeyID: &waServerSync.KeyId{ID: stateKeyID},
	}
	for _, r := range c.records {
		snap.Records = append(snap.Records, r)
	}
	all, err = proto.Marshal(snap)
	return all, c.version, err
}

func (s *appState) sum(name appstate.WAPatchName, c contents) []byte {
	return mac(sha256.New, s.snapshotMAC, c.hash, binary.BigEndian.AppendUint64(nil, c.version), []byte(name))
}

// macOf returns the MAC at the end of a record's value.
func macOf(r *waServerSync.SyncdRecord) []byte {
	blob := r.GetValue().GetBlob()
	return blob[len(blob)-32:]
}

func mac(kind func() hash.Hash, key []byte, parts ...[]byte) []byte {
	h := hmac.New(kind, key)
	for _, part := range parts {
		h.Write(part)
	}
	return h.Sum(nil)
}
