package appsync

import (
	"context"
	"crypto/hmac"
	"errors"
	"fmt"
	"slices"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waServerSync"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
)

// applyPage verifies a page and applies it.
func (d *draft) applyPage(ctx context.Context, page *appstate.PatchList) error {
	if snapshot := page.Snapshot; snapshot != nil {
		d.reset()
		d.hasRepeats = removeRepeats(snapshot)
		records, err := d.decode(ctx, &appstate.PatchList{Name: d.name, Snapshot: snapshot})
		if err != nil {
			return err
		}
		d.applySnapshot(records)
	}

	for patch := range slices.Chunk(page.Patches, 1) {
		mutations, err := d.decode(ctx, &appstate.PatchList{Name: d.name, Patches: patch})
		if err != nil {
			return err
		}
		if err := d.applyPatch(ctx, mutations); err != nil {
			return err
		}
	}
	return nil
}

// removeRepeats keeps only the last of a snapshot's records that have the same index MAC, as WhatsApp Web does. It reports whether it
// removed any.
func removeRepeats(snapshot *waServerSync.SyncdSnapshot) bool {
	last := make(map[string]*waServerSync.SyncdRecord, len(snapshot.Records))
	for _, record := range snapshot.Records {
		last[string(record.GetIndex().GetBlob())] = record
	}

	before := len(snapshot.Records)
	snapshot.Records = slices.DeleteFunc(snapshot.Records, func(record *waServerSync.SyncdRecord) bool {
		return last[string(record.GetIndex().GetBlob())] != record
	})
	return len(snapshot.Records) < before
}

// decode verifies and decrypts a snapshot or a patch, which advances the draft's state and MACs. If the records are authentic but their
// writer had another hash of the collection, decode applies them and marks the draft as unverified.
func (d *draft) decode(ctx context.Context, list *appstate.PatchList) (mutations []appstate.Mutation, err error) {
	const verify = true
	err = d.syncer.conn.SafeCall(func() (err error) {
		mutations, _, err = d.processor.DecodePatches(ctx, list, d.state, verify)
		d.unverified = errors.Is(err, appstate.ErrMismatchingLTHash)
		if !d.unverified {
			return err
		}

		// whatsmeow verifies records only together with the hash, so it gets them again with the draft's own hash.
		if err := d.checkPatchMACs(ctx, list.Patches); err != nil {
			return err
		}
		if err := d.sign(ctx, list); err != nil {
			return err
		}
		mutations, _, err = d.processor.DecodePatches(ctx, list, d.state, verify)
		return err
	})

	if err == nil || ctx.Err() != nil || errors.Is(err, appstate.ErrKeyNotFound) || errors.Is(err, account.ErrStoreUnavailable) ||
		conn.IsOwnershipError(err) {
		return mutations, err
	}
	return nil, fmt.Errorf("%w: %w", errMismatch, err)
}

// checkPatchMACs returns an error unless the patches were written by a device that has their key.
func (d *draft) checkPatchMACs(ctx context.Context, patches []*waServerSync.SyncdPatch) error {
	for _, patch := range patches {
		key, err := d.signer(ctx, patch.GetKeyID().GetID())
		if err != nil {
			return err
		}
		if !hmac.Equal(patch.GetPatchMAC(), key.patchMAC(d.name, patch)) {
			return appstate.ErrMismatchingPatchMAC
		}
	}
	return nil
}
