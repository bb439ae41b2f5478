package appsync

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/binary"
	"fmt"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waServerSync"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/util/hkdfutil"
	waLog "go.mau.fi/whatsmeow/util/log"
)

// This file computes the MACs of app state. whatsmeow keeps those functions private, and has no way to encode a removal or to check a
// patch's signature without its hash.

// macSize is the size of each MAC. A record's value ends with one.
const macSize = 32

// signer computes MACs with one app state key.
type signer struct {
	id                            []byte
	index, value, snapshot, patch []byte
}

// signer returns the signer of a key, or appstate.ErrKeyNotFound.
func (d *draft) signer(ctx context.Context, keyID []byte) (signer, error) {
	key, err := d.client.Store.AppStateKeys.GetAppStateSyncKey(ctx, keyID)
	if err != nil {
		return signer{}, err
	}
	if key == nil {
		return signer{}, fmt.Errorf("key %X: %w", keyID, appstate.ErrKeyNotFound)
	}

	derived := hkdfutil.SHA256(key.Data, nil, []byte("WhatsApp Mutation Keys"), 160) // the second part encrypts values
	return signer{id: keyID, index: derived[:32], value: derived[64:96], snapshot: derived[96:128], patch: derived[128:]}, nil
}

// indexMAC returns the MAC that identifies the record of an index, which is given as JSON.
func (k signer) indexMAC(index string) []byte {
	mac := hmac.New(sha256.New, k.index)
	mac.Write([]byte(index))
	return mac.Sum(nil)
}

// valueMAC returns the MAC of an encrypted value.
func (k signer) valueMAC(operation waServerSync.SyncdMutation_SyncdOperation, encrypted []byte) []byte {
	mac := hmac.New(sha512.New, k.value)
	mac.Write([]byte{byte(operation) + 1})
	mac.Write(k.id)
	mac.Write(encrypted)
	mac.Write(binary.BigEndian.AppendUint64(nil, uint64(len(k.id)+1)))
	return mac.Sum(nil)[:macSize]
}

// snapshotMAC returns the MAC of a collection's hash.
func (k signer) snapshotMAC(name appstate.WAPatchName, state appstate.HashState) []byte {
	mac := hmac.New(sha256.New, k.snapshot)
	mac.Write(state.Hash[:])
	mac.Write(binary.BigEndian.AppendUint64(nil, state.Version))
	mac.Write([]byte(name))
	return mac.Sum(nil)
}

// patchMAC returns the MAC of a patch, which covers its version, its values and its snapshot MAC.
func (k signer) patchMAC(name appstate.WAPatchName, patch *waServerSync.SyncdPatch) []byte {
	mac := hmac.New(sha256.New, k.patch)
	mac.Write(patch.GetSnapshotMAC())
	for _, m := range patch.GetMutations() {
		value := m.GetRecord().GetValue().GetBlob()
		mac.Write(value[max(0, len(value)-macSize):])
	}
	mac.Write(binary.BigEndian.AppendUint64(nil, patch.GetVersion().GetVersion()))
	mac.Write([]byte(name))
	return mac.Sum(nil)
}

// sign sets the MACs of a snapshot, or of a single patch, to those of the state that it produces in the draft. The draft doesn't change.
func (d *draft) sign(ctx context.Context, list *appstate.PatchList) error {
	const verify = false
	trial := appstate.NewProcessor(&wastore.Device{AppStateKeys: d.client.Store.AppStateKeys, AppState: readOnlyDraft{d}}, waLog.Noop)
	_, state, err := trial.DecodePatches(ctx, list, d.state, verify)
	if err != nil {
		return err
	}

	if snapshot := list.Snapshot; snapshot != nil {
		key, err := d.signer(ctx, snapshot.GetKeyID().GetID())
		if err != nil {
			return err
		}
		snapshot.Mac = key.snapshotMAC(d.name, state)
		return nil
	}

	patch := list.Patches[0]
	key, err := d.signer(ctx, patch.GetKeyID().GetID())
	if err != nil {
		return err
	}
	patch.SnapshotMAC = key.snapshotMAC(d.name, state)
	patch.PatchMAC = key.patchMAC(d.name, patch)
	return nil
}

// readOnlyDraft is an AppStateStore that reads from a draft and discards what a processor writes.
type readOnlyDraft struct{ *draft }

func (readOnlyDraft) PutAppStateVersion(context.Context, string, uint64, [128]byte) error { return nil }

func (readOnlyDraft) DeleteAppStateMutationMACs(context.Context, string, [][]byte) error { return nil }

func (readOnlyDraft) PutAppStateMutationMACs(context.Context, string, uint64, []wastore.AppStateMutationMAC) error {
	return nil
}
