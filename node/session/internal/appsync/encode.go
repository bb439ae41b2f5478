package appsync

import (
	"bytes"
	"context"
	"slices"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waServerSync"
	"google.golang.org/protobuf/proto"
)

// encode returns the patch that follows the draft, encrypted with the given key.
//
// An index has a different MAC under each key, and the server knows records only by that MAC. So the patch also removes the records that
// other keys have for its indexes. Otherwise the server would count both in the collection's hash, and the phone only one.
func (d *draft) encode(ctx context.Context, keyID []byte, info appstate.PatchInfo) ([]byte, error) {
	patch, err := d.encrypt(ctx, keyID, info)
	if err != nil {
		return nil, err
	}

	keyIDs, err := d.syncer.cfg.Store.AppStateKeyIDs(ctx, d.client.Store.GetJID())
	if err != nil {
		return nil, err
	}
	for _, other := range slices.DeleteFunc(keyIDs, func(id []byte) bool { return bytes.Equal(id, keyID) }) {
		removals, err := d.removals(ctx, other, info)
		if err != nil {
			return nil, err
		}
		patch.Mutations = append(patch.Mutations, removals...)
	}

	patch.Version = &waServerSync.SyncdVersion{Version: new(d.state.Version + 1)}
	if err := d.sign(ctx, &appstate.PatchList{Name: d.name, Patches: []*waServerSync.SyncdPatch{patch}}); err != nil {
		return nil, err
	}
	patch.Version = nil // the server sets it
	return proto.Marshal(patch)
}

// encrypt returns a patch that sets the given entries under a key.
func (d *draft) encrypt(ctx context.Context, keyID []byte, info appstate.PatchInfo) (*waServerSync.SyncdPatch, error) {
	encoded, err := d.processor.EncodePatch(ctx, keyID, d.state, info)
	if err != nil {
		return nil, err
	}

	patch := new(waServerSync.SyncdPatch)
	return patch, proto.Unmarshal(encoded, patch)
}

// removals returns mutations that remove the records which a key has for the given entries.
func (d *draft) removals(ctx context.Context, keyID []byte, info appstate.PatchInfo) ([]*waServerSync.SyncdMutation, error) {
	key, err := d.signer(ctx, keyID)
	if err != nil {
		return nil, err
	}

	existing := appstate.PatchInfo{Type: info.Type, Timestamp: info.Timestamp}
	for _, m := range info.Mutations {
		valueMAC, err := d.GetAppStateMutationMAC(ctx, string(d.name), key.indexMAC(pathOf(m.Index)))
		if err != nil {
			return nil, err
		}
		if valueMAC != nil {
			existing.Mutations = append(existing.Mutations, m)
		}
	}
	if len(existing.Mutations) == 0 {
		return nil, nil
	}

	// A removal differs from a mutation that sets the entry only in its operation, which the value's MAC covers.
	patch, err := d.encrypt(ctx, keyID, existing)
	if err != nil {
		return nil, err
	}
	for _, m := range patch.Mutations {
		value := m.Record.Value
		encrypted := value.Blob[:len(value.Blob)-macSize]
		m.Operation = waServerSync.SyncdMutation_REMOVE.Enum()
		value.Blob = slices.Concat(encrypted, key.valueMAC(m.GetOperation(), encrypted))
	}
	return patch.Mutations, nil
}
