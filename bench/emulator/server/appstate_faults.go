package server

import (
	"fmt"
	"slices"
)

// AppStateFaults describes how one account's app state misbehaves, on the server and on the phone. The faults last until they are
// replaced, and the zero value ends them.
type AppStateFaults struct {
	// Collection limits the faults to one collection. Empty means all. Keys ignores it.
	Collection string `json:"collection,omitempty"`
	// PageSize is the maximum number of patches in a response. It defaults to 20.
	PageSize int `json:"page_size,omitempty"`
	// FailFetches responds to every fetch with 500. Patches are still accepted.
	FailFetches bool `json:"fail_fetches,omitempty"`
	// HoldPatches hides the phone's changes from fetches and notifications until a linked device sends a patch to the same collection.
	// That patch gets 409, as if the phone had written just before it. Only the other devices are then notified.
	HoldPatches bool `json:"hold_patches,omitempty"`
	// Patch is what happens to a linked device's patch with the right version. PatchCount ends this fault after that many patches, and 0
	// means no limit.
	Patch      PatchFault `json:"patch,omitempty"`
	PatchCount int        `json:"patch_count,omitempty"`
	// BrokenSnapshot makes snapshots repeat a record, so that whatsmeow computes the wrong hash in every full fetch.
	BrokenSnapshot bool `json:"broken_snapshot,omitempty"`
	// WrongHash gives snapshots and the phone's patches a snapshot MAC that matches no hash. Their other MACs are right.
	WrongHash bool `json:"wrong_hash,omitempty"`
	// ForgedPatches gives the phone's patches a wrong patch MAC.
	ForgedPatches bool `json:"forged_patches,omitempty"`
	// IgnoreRecovery makes the phone ignore requests for a plaintext copy of a collection.
	IgnoreRecovery bool `json:"ignore_recovery,omitempty"`
	// Keys restricts how the phone shares its keys.
	Keys KeyFault `json:"keys,omitempty"`
}

// PatchFault is a value of AppStateFaults.Patch.
type PatchFault string

// Faults for a linked device's patch. The patch is stored in all cases but the first.
const (
	PatchReject    PatchFault = "reject"     // the collection node has error 400
	PatchError     PatchFault = "error"      // the query gets 500
	PatchSilence   PatchFault = "silence"    // the query gets no response
	PatchFailFetch PatchFault = "fail_fetch" // the query succeeds, and the next fetch gets 500
)

// KeyFault is a value of AppStateFaults.Keys.
type KeyFault string

// Faults for the sharing of keys.
const (
	KeysOnRequest KeyFault = "on_request" // a new key is sent only to devices that request it
	KeysWithheld  KeyFault = "withheld"   // no key is sent; requests and initial syncs wait until the fault ends
)

func (f AppStateFaults) validate() error {
	switch {
	case f.Collection != "" && !slices.Contains(collectionNames[:], f.Collection):
		return fmt.Errorf("%w: collection %q: want one of %v", ErrBadInput, f.Collection, collectionNames)
	case f.PageSize < 0 || f.PatchCount < 0:
		return fmt.Errorf("%w: page_size and patch_count cannot be negative", ErrBadInput)
	case !slices.Contains([]PatchFault{"", PatchReject, PatchError, PatchSilence, PatchFailFetch}, f.Patch):
		return fmt.Errorf("%w: patch %q: want reject, error, silence or fail_fetch", ErrBadInput, f.Patch)
	case !slices.Contains([]KeyFault{"", KeysOnRequest, KeysWithheld}, f.Keys):
		return fmt.Errorf("%w: keys %q: want on_request or withheld", ErrBadInput, f.Keys)
	}
	return nil
}

// ReplaceAppStateFaults replaces the app state faults of a phone's account, and releases the patches that are no longer held.
func (s *Server) ReplaceAppStateFaults(phone Person, faults AppStateFaults) error {
	if err := faults.validate(); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.accounts[phone.Number]
	if a.appState == nil {
		a.appState = new(appState)
	}
	a.appState.faults = &faults
	for _, name := range collectionNames {
		if a.collection(name).held > 0 && !a.appStateFaults(name).HoldPatches {
			s.announcePatchesLocked(a, name, nil)
		}
	}
	return nil
}

// AppStateFaultsOf returns the faults that apply to one of a phone's collections. Keys is set for any collection name.
func (s *Server) AppStateFaultsOf(phone Person, collection string) AppStateFaults {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.accounts[phone.Number].appStateFaults(collection)
}

func (a *account) appStateFaults(collection string) AppStateFaults {
	if a.appState == nil || a.appState.faults == nil {
		return AppStateFaults{}
	}
	faults := *a.appState.faults
	if faults.Collection != "" && faults.Collection != collection {
		return AppStateFaults{Keys: faults.Keys}
	}
	return faults
}

// usePatchFault returns the fault for a linked device's patch, and counts one use.
func (a *account) usePatchFault(collection string) PatchFault {
	current := a.appStateFaults(collection)
	if current.Patch != "" && current.PatchCount > 0 {
		if a.appState.faults.PatchCount--; a.appState.faults.PatchCount == 0 {
			a.appState.faults.Patch = ""
		}
	}
	return current.Patch
}
