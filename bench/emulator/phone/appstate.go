package phone

import (
	"bytes"
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/appstate/lthash"
	"go.mau.fi/whatsmeow/proto/waServerSync"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/server"
)

// appState holds the encrypted collections that a phone shares with its linked devices, such as its address book. Each change is a patch
// that includes a MAC of the resulting collection's LTHash, so that a device can detect a missed or wrong patch.
type appState struct {
	keys        []*stateKey // oldest first
	collections map[appstate.WAPatchName]*collection
	display     display
	counts      AppStateCounts
	waiting     []keyRequest // requests that arrived while the keys were withheld
}

// collection is the state of a collection after its last patch.
type collection struct {
	name    appstate.WAPatchName
	version uint64 // number of patches
	hash    []byte
	records map[string]*mutation // by index MAC

	// previousHash and replaced undo the last patch, for snapshots. A nil value in replaced means that the index was new.
	previousHash []byte
	replaced     map[string]*mutation
}

// entry is a value that a patch sets or removes.
type entry struct {
	index   []string
	version int32 // schema version of the value
	value   *waSyncAction.SyncActionValue
	removed bool
}

// mutation is an entry in both plaintext and encrypted form.
type mutation struct {
	operation waServerSync.SyncdMutation_SyncdOperation
	index     []string
	data      *waSyncAction.SyncActionData
	record    *waServerSync.SyncdRecord
	patch     uint64 // version of the patch that applied it
}

func (m *mutation) isSet() bool      { return m.operation == waServerSync.SyncdMutation_SET }
func (m *mutation) indexMAC() string { return string(m.record.GetIndex().GetBlob()) }

func (m *mutation) valueMAC() []byte {
	blob := m.record.GetValue().GetBlob()
	return blob[len(blob)-valueMACSize:]
}

func (s *appState) collection(name appstate.WAPatchName) *collection {
	c := s.collections[name]
	if c == nil {
		c = &collection{name: name, hash: make([]byte, 128), records: make(map[string]*mutation)}
		s.collections[name] = c
	}
	return c
}

// hashAfter returns the LTHash that the collection would have after mutations.
func (c *collection) hashAfter(mutations []*mutation) []byte {
	var removed, added [][]byte
	latest := make(map[string]*mutation, len(mutations))
	for _, m := range mutations {
		if old := cmp.Or(latest[m.indexMAC()], c.records[m.indexMAC()]); old != nil && old.isSet() {
			removed = append(removed, old.valueMAC())
		}
		if latest[m.indexMAC()] = m; m.isSet() {
			added = append(added, m.valueMAC())
		}
	}
	hash := bytes.Clone(c.hash)
	lthash.WAPatchIntegrity.SubtractThenAddInPlace(hash, removed, added)
	return hash
}

// commit applies the mutations of the next patch.
func (c *collection) commit(mutations []*mutation) {
	c.previousHash, c.hash, c.replaced = c.hash, c.hashAfter(mutations), make(map[string]*mutation, len(mutations))
	c.version++
	for _, m := range mutations { // before any change, because a patch of the phone may repeat an index
		c.replaced[m.indexMAC()] = c.records[m.indexMAC()]
	}
	for _, m := range mutations {
		m.patch = c.version
		if delete(c.records, m.indexMAC()); m.isSet() {
			c.records[m.indexMAC()] = m
		}
	}
}

// seal encrypts entries with the newest key. An index has a different MAC under each key, so seal also removes the records that older keys
// have for the same index.
func (s *appState) seal(c *collection, entries []entry) ([]*mutation, error) {
	var mutations []*mutation
	for _, e := range entries {
		for _, key := range s.keys {
			isOld, keyEntry := key != s.newestKey(), e
			keyEntry.removed = e.removed || isOld
			m, err := key.seal(keyEntry)
			if err != nil {
				return nil, err
			}
			if !isOld || c.records[m.indexMAC()] != nil {
				mutations = append(mutations, m)
			}
		}
	}
	return mutations, nil
}

// encode returns the next patch of a collection.
func (s *appState) encode(c *collection, mutations []*mutation, faults server.AppStateFaults) ([]byte, error) {
	hash := c.hashAfter(mutations)
	if faults.WrongHash {
		hash = random(len(hash))
	}

	key, version := s.newestKey(), c.version+1
	patch := &waServerSync.SyncdPatch{
		KeyID: &waServerSync.KeyId{ID: key.id}, Version: &waServerSync.SyncdVersion{Version: &version},
		SnapshotMAC: key.signSnapshot(c.name, version, hash),
	}
	patch.PatchMAC = key.signPatch(c.name, version, patch.SnapshotMAC, mutations)
	if faults.ForgedPatches {
		patch.PatchMAC = random(len(patch.PatchMAC))
	}
	for _, m := range mutations {
		patch.Mutations = append(patch.Mutations, &waServerSync.SyncdMutation{Operation: m.operation.Enum(), Record: m.record})
	}
	return proto.Marshal(patch)
}

// verify decrypts a linked device's patch and checks all its MACs against the phone's own state.
func (s *appState) verify(c *collection, encoded []byte) ([]*mutation, error) {
	var patch waServerSync.SyncdPatch
	if err := proto.Unmarshal(encoded, &patch); err != nil {
		return nil, err
	}
	var mutations []*mutation
	seen := make(map[string]bool)
	for _, sealed := range patch.Mutations {
		key := s.key(sealed.GetRecord().GetKeyID().GetID())
		if key == nil {
			return nil, errors.New("a mutation has an unknown key")
		}
		m, err := key.open(sealed)
		if err != nil {
			return nil, err
		}
		if seen[m.indexMAC()] {
			return nil, fmt.Errorf("an index of the type %s occurs twice", m.index[0])
		}
		seen[m.indexMAC()], mutations = true, append(mutations, m)
	}
	if err := s.checkOldRecords(c, mutations, seen); err != nil {
		return nil, err
	}
	switch key, version := s.key(patch.GetKeyID().GetID()), c.version+1; {
	case key == nil:
		return nil, errors.New("unknown key")
	case !hmac.Equal(patch.PatchMAC, key.signPatch(c.name, version, patch.SnapshotMAC, mutations)):
		return nil, errors.New("wrong patch MAC")
	case !hmac.Equal(patch.SnapshotMAC, key.signSnapshot(c.name, version, c.hashAfter(mutations))):
		return nil, errors.New("wrong snapshot MAC")
	}
	return mutations, nil
}

// checkOldRecords rejects a patch that sets an index and leaves its record under another key. WhatsApp's clients keep one record for each
// index, so their hash would differ from the server's. changed holds the index MACs in the patch.
func (s *appState) checkOldRecords(c *collection, mutations []*mutation, changed map[string]bool) error {
	for _, m := range mutations {
		for _, key := range s.keys {
			indexMAC := mac(sha256.New, key.index, m.data.Index)
			if m.isSet() && c.records[string(indexMAC)] != nil && !changed[string(indexMAC)] {
				return fmt.Errorf("an index of the type %s keeps its record under an older key", m.index[0])
			}
		}
	}
	return nil
}

// snapshot returns an encoded snapshot and its version, which is 0 if there is none. Like WhatsApp's, a snapshot lags behind: it omits the
// last patch. A faulty snapshot is current, so that every collection with a record has one.
func (s *appState) snapshot(c *collection, faults server.AppStateFaults) (encoded []byte, version uint64, err error) {
	if c.version == 0 {
		return nil, 0, nil
	}
	version, hash, records := c.version, c.hash, maps.Clone(c.records)
	if !faults.BrokenSnapshot && !faults.WrongHash {
		version, hash = version-1, c.previousHash
		maps.Copy(records, c.replaced)
		maps.DeleteFunc(records, func(_ string, m *mutation) bool { return m == nil })
	}
	if faults.WrongHash {
		hash = random(len(hash))
	}

	key := s.newestKey()
	snapshot := &waServerSync.SyncdSnapshot{
		Version: &waServerSync.SyncdVersion{Version: &version}, KeyID: &waServerSync.KeyId{ID: key.id},
		Mac: key.signSnapshot(c.name, version, hash),
	}
	for _, m := range oldestFirst(records) {
		snapshot.Records = append(snapshot.Records, m.record)
	}
	if faults.BrokenSnapshot && len(records) > 0 {
		snapshot.Records = append(snapshot.Records, snapshot.Records[len(records)-1])
	}
	encoded, err = proto.Marshal(snapshot)
	return encoded, version, err
}

func oldestFirst(records map[string]*mutation) []*mutation {
	return slices.SortedFunc(maps.Values(records), func(a, b *mutation) int { return cmp.Compare(a.patch, b.patch) })
}
