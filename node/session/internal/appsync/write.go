package appsync

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/appstate"
	waBinary "go.mau.fi/whatsmeow/binary"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/conn"
)

// maxAttempts is how often Write builds a patch if other devices keep writing first.
const maxAttempts = 3

// errConflict means that the server has rejected a patch because the collection has a newer version.
var errConflict = errors.New("other devices keep changing the collection")

// buildingKey is the context key of the name of the collection for which a patch is being built.
type buildingKey struct{}

// Write fetches a collection and then sends the patch that build returns. Writes run one at a time. build may call Read with its context,
// which then doesn't fetch this collection again, and may return a patch without mutations to send nothing. If another device writes
// first, Write fetches the collection and calls build again. The errors of build are returned unchanged.
//
// When Write returns nil, Read shows the change, and its events are stored. It fails with account.ErrAppStateNotReady if nothing was sent
// because the fetch failed or there is no key, with an *account.RejectedError if WhatsApp rejected the patch, and with
// ownership.ErrUnknownOutcome if the patch may have been accepted. After any other error, nothing was changed.
func (s *Syncer) Write(ctx context.Context, name appstate.WAPatchName, build func(ctx context.Context) (appstate.PatchInfo, error)) error {
	return s.withKey(ctx, func(ctx context.Context, client *whatsmeow.Client) error {
		for range maxAttempts {
			if err := s.writeOnce(ctx, client, name, build); !errors.Is(err, errConflict) {
				return err
			}
		}
		s.refresh(setOf(name), 0)
		return s.notReady(errConflict)
	})
}

func (s *Syncer) writeOnce(
	ctx context.Context, client *whatsmeow.Client, name appstate.WAPatchName, build func(ctx context.Context) (appstate.PatchInfo, error),
) error {
	state, err := s.syncForRequest(ctx, client, name)
	if err != nil {
		return err
	}
	if state.Unverified {
		return s.notReady(errMismatch)
	}

	patch, err := build(context.WithValue(ctx, buildingKey{}, name))
	if err != nil || len(patch.Mutations) == 0 {
		return err
	}
	if err := checkPatch(name, patch); err != nil {
		return err
	}
	encoded, err := s.encode(ctx, client, state, patch)
	if err != nil {
		return s.notReady(err)
	}
	if err = s.send(ctx, name, state.Version, encoded); err == nil {
		err = s.confirm(ctx, client, name, state.Version)
	}
	if errors.Is(err, ownership.ErrUnknownOutcome) { // WhatsApp doesn't announce a patch to the device that wrote it
		s.refresh(setOf(name), setOf(name))
	}
	return err
}

// checkPatch rejects a patch for which whatsmeow would compute a wrong hash.
func checkPatch(name appstate.WAPatchName, patch appstate.PatchInfo) error {
	if patch.Type != name {
		return fmt.Errorf("a patch for %q was built for %q", patch.Type, name)
	}
	seen := make(map[string]bool, len(patch.Mutations))
	for _, m := range patch.Mutations {
		path := pathOf(m.Index)
		if seen[path] || len(m.Index) == 0 || m.Value == nil {
			return fmt.Errorf("a patch for %q repeats an index or has an incomplete mutation", name)
		}
		seen[path] = true
	}
	return nil
}

// encode returns a patch that follows the stored copy, whose state is given.
func (s *Syncer) encode(ctx context.Context, client *whatsmeow.Client, state account.Collection, patch appstate.PatchInfo) ([]byte, error) {
	keyID, err := client.Store.AppStateKeys.GetLatestAppStateSyncKeyID(ctx)
	if err != nil {
		return nil, err
	}
	if keyID == nil {
		s.requestKeys(client, appstate.WAPatchCriticalBlock) // this collection is never empty, so it names a key
		return nil, appstate.ErrKeyNotFound
	}
	return s.newDraft(client, patch.Type, state).encode(ctx, keyID, patch)
}

// send sends a patch that follows the given version, once.
func (s *Syncer) send(ctx context.Context, name appstate.WAPatchName, version uint64, patch []byte) error {
	if err := s.conn.Cause(); err != nil { // the next owner can do it without an unknown outcome
		return err
	}
	attrs := waBinary.Attrs{"name": string(name), "version": version, "return_snapshot": false}
	resp, err := s.conn.Mutate(ctx, syncQuery(attrs, []waBinary.Node{{Tag: "patch", Content: patch}}))
	if _, rejected := errors.AsType[*account.RejectedError](err); rejected || errors.Is(err, account.ErrNotReady) ||
		errors.Is(err, account.ErrNoResponse) {
		return err
	}
	if err == nil {
		_, err = collectionIn(resp, name)
	}
	rejected, isRejected := errors.AsType[*collectionError](err)
	switch {
	case err == nil:
		return nil
	case isRejected && rejected.code == http.StatusConflict:
		return errConflict
	case isRejected && (rejected.isPermanent() || rejected.code == conn.CodeRateOverLimit):
		return s.conn.QueryRejection("change", rejected.code, rejected.node)
	}
	return fmt.Errorf("%w: %v", ownership.ErrUnknownOutcome, err)
}

// confirm fetches the accepted patch that follows the given version, into both copies. Its error doesn't wrap the cause, which could make
// the caller believe that nothing was done.
func (s *Syncer) confirm(ctx context.Context, client *whatsmeow.Client, name appstate.WAPatchName, version uint64) error {
	state, err := s.sync(ctx, client, name)
	if err == nil && state.Version <= version {
		err = errors.New("the collection doesn't have it yet")
	}
	if err != nil {
		return fmt.Errorf("%w: fetching an accepted patch: %v", ownership.ErrUnknownOutcome, err)
	}
	s.awaitBuiltin(ctx, client, name)
	return nil
}
