package phone

import (
	"bytes"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"time"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waServerSync"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"go.mau.fi/whatsmeow/util/cbcutil"
	"google.golang.org/protobuf/proto"
)

const (
	valueMACSize = 32
	minValueSize = 16 + 16 + valueMACSize // the IV, one block and the MAC
)

// stateKey is an app state key with the keys that are derived from it. It doesn't use whatsmeow's encoder or decoder, so that the phone
// checks them independently.
type stateKey struct {
	id      []byte // the device that created the key (2 bytes; 0 is the phone) and the epoch (4 bytes)
	secret  []byte
	created int64 // Unix milliseconds; clients write with the newest key

	index, value, valueMAC, snapshotMAC, patchMAC []byte
}

// addKey creates the key of the next epoch.
func (s *appState) addKey() error {
	k := &stateKey{id: binary.BigEndian.AppendUint32([]byte{0, 0}, uint32(len(s.keys)+1)), secret: random(32), created: time.Now().UnixMilli()}
	if len(s.keys) > 0 {
		k.created = max(k.created, s.newestKey().created+1)
	}
	keys, err := hkdf.Key(sha256.New, k.secret, nil, "WhatsApp Mutation Keys", 160)
	if err != nil {
		return err
	}
	k.index, k.value, k.valueMAC, k.snapshotMAC, k.patchMAC = keys[:32], keys[32:64], keys[64:96], keys[96:128], keys[128:]
	s.keys = append(s.keys, k)
	return nil
}

func (s *appState) newestKey() *stateKey { return s.keys[len(s.keys)-1] }

// key returns the key with an ID, or nil.
func (s *appState) key(id []byte) *stateKey {
	for _, k := range s.keys {
		if bytes.Equal(k.id, id) {
			return k
		}
	}
	return nil
}

// seal encrypts an entry.
func (k *stateKey) seal(e entry) (*mutation, error) {
	index, err := json.Marshal(e.index)
	if err != nil {
		return nil, err
	}
	m := &mutation{index: e.index, operation: waServerSync.SyncdMutation_SET,
		data: &waSyncAction.SyncActionData{Index: index, Value: e.value, Padding: []byte{}, Version: &e.version}}
	if e.removed {
		m.operation = waServerSync.SyncdMutation_REMOVE
	}
	plain, err := proto.Marshal(m.data)
	if err != nil {
		return nil, err
	}
	encrypted, err := cbcutil.Encrypt(k.value, nil, plain)
	if err != nil {
		return nil, err
	}
	m.record = &waServerSync.SyncdRecord{
		Index: &waServerSync.SyncdIndex{Blob: mac(sha256.New, k.index, index)},
		Value: &waServerSync.SyncdValue{Blob: append(encrypted, k.signValue(m.operation, encrypted)...)},
		KeyID: &waServerSync.KeyId{ID: k.id},
	}
	return m, nil
}

// open verifies the value and index MACs of a mutation and decrypts it.
func (k *stateKey) open(sealed *waServerSync.SyncdMutation) (*mutation, error) {
	m := &mutation{operation: sealed.GetOperation(), record: sealed.GetRecord(), data: &waSyncAction.SyncActionData{}}
	blob := m.record.GetValue().GetBlob()
	if len(blob) < minValueSize || len(blob)%16 != 0 {
		return nil, errors.New("a value has the wrong length")
	}
	encrypted := bytes.Clone(blob[:len(blob)-valueMACSize]) // Decrypt works in place
	if !hmac.Equal(m.valueMAC(), k.signValue(m.operation, encrypted)) {
		return nil, errors.New("wrong value MAC")
	}
	plain, err := cbcutil.Decrypt(k.value, encrypted[:16], encrypted[16:])
	if err == nil {
		err = proto.Unmarshal(plain, m.data)
	}
	if err != nil {
		return nil, fmt.Errorf("decrypting a value: %w", err)
	}
	if !hmac.Equal(m.record.GetIndex().GetBlob(), mac(sha256.New, k.index, m.data.Index)) {
		return nil, errors.New("wrong index MAC")
	}
	if err := json.Unmarshal(m.data.Index, &m.index); err != nil || len(m.index) == 0 {
		return nil, errors.New("an index is not a list of strings")
	}
	return m, nil
}

func (k *stateKey) signValue(operation waServerSync.SyncdMutation_SyncdOperation, encrypted []byte) []byte {
	length := binary.BigEndian.AppendUint64(nil, uint64(len(k.id)+1))
	return mac(sha512.New, k.valueMAC, []byte{byte(operation) + 1}, k.id, encrypted, length)[:valueMACSize]
}

func (k *stateKey) signSnapshot(name appstate.WAPatchName, version uint64, ltHash []byte) []byte {
	return mac(sha256.New, k.snapshotMAC, ltHash, binary.BigEndian.AppendUint64(nil, version), []byte(name))
}

func (k *stateKey) signPatch(name appstate.WAPatchName, version uint64, snapshotMAC []byte, mutations []*mutation) []byte {
	parts := [][]byte{snapshotMAC}
	for _, m := range mutations {
		parts = append(parts, m.valueMAC())
	}
	return mac(sha256.New, k.patchMAC, append(parts, binary.BigEndian.AppendUint64(nil, version), []byte(name))...)
}

func mac(kind func() hash.Hash, key []byte, parts ...[]byte) []byte {
	h := hmac.New(kind, key)
	for _, part := range parts {
		h.Write(part)
	}
	return h.Sum(nil)
}
