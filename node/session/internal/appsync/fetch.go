package appsync

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/appstate"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/proto/waServerSync"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
)

const (
	// downloadTimeout limits the download of a snapshot or of a large patch.
	downloadTimeout = 2 * conn.BlobTimeout

	// After maxFailures fetches in a row that can't be decoded, a collection is fetched only once in failurePause, unless the phone or
	// WhatsApp sends something new. Otherwise a caller that retries would download the snapshot each time.
	maxFailures  = 3
	failurePause = time.Minute
)

// errMismatch means that what the server sent doesn't verify, or doesn't continue the stored copy.
var errMismatch = errors.New("the collection does not verify")

// failures counts the consecutive fetches of a collection that couldn't be decoded.
type failures struct {
	count int
	at    time.Time // of the last one
	err   error
}

// isUndecodable reports whether a fetch would fail in the same way until the phone or WhatsApp sends something new.
func isUndecodable(err error) bool {
	return errors.Is(err, errMismatch) || errors.Is(err, appstate.ErrKeyNotFound) || conn.IsBlobTooLarge(err)
}

// sync follows a collection, brings its stored copy up to date, and returns the new state. The caller must have the turn.
func (s *Syncer) sync(ctx context.Context, client *whatsmeow.Client, name appstate.WAPatchName) (account.Collection, error) {
	var failed failures
	s.update(func(a *activity) { failed = a.failures[name] })
	if failed.count >= maxFailures && time.Since(failed.at) < failurePause {
		return account.Collection{}, failed.err
	}
	s.update(func(a *activity) { a.current |= setOf(name) }) // first, so that an announcement during the fetch clears it
	state, err := s.fetchAndCommit(ctx, client, name)
	s.update(func(a *activity) {
		if err == nil {
			delete(a.failures, name)
			return
		}
		if a.current &^= setOf(name); isUndecodable(err) {
			if a.failures == nil {
				a.failures = make(map[appstate.WAPatchName]failures)
			}
			a.failures[name] = failures{a.failures[name].count + 1, time.Now(), err}
		}
	})
	if err != nil && ctx.Err() == nil && !conn.IsDisconnect(err) {
		s.conn.LogLimiter.Log(s.conn.Log, slog.LevelWarn, "syncing app state failed", err, "collection", string(name))
	}
	return state, err
}

// fetchAndCommit fetches the changes of a collection, or all of it if they don't verify. If that fails too, it asks the phone for help.
func (s *Syncer) fetchAndCommit(ctx context.Context, client *whatsmeow.Client, name appstate.WAPatchName) (account.Collection, error) {
	base, followed, err := s.cfg.Store.Collection(ctx, string(name))
	if err == nil && !followed {
		err = s.cfg.Store.FollowCollection(ctx, client.Store.GetJID(), string(name))
	}
	if err != nil {
		return account.Collection{}, err
	}

	d := s.newDraft(client, name, base)
	full := !base.Synced || base.Version == 0
	err = d.fetch(ctx, full)
	mayBeDamaged := errors.Is(err, errMismatch) || err == nil && d.unverified && d.state.Version != base.Version
	if mayBeDamaged && !full {
		err = d.fetch(ctx, true)
	}
	if err == nil {
		err = d.commit(ctx)
	}

	switch {
	case errors.Is(err, appstate.ErrKeyNotFound):
		s.requestKeys(client, name)
	case errors.Is(err, errMismatch), err == nil && (d.unverified || d.hasRepeats):
		s.requestRecovery(ctx, client, name, base)
	}
	return account.Collection{Synced: true, Unverified: d.unverified, Version: d.state.Version, Hash: d.state.Hash}, err
}

// fetch applies all pages of a collection to the draft, starting with a snapshot if full is set.
func (d *draft) fetch(ctx context.Context, full bool) error {
	var known uint64 // a version that the collection had before the fetch
	if full {
		builtin, _, err := d.client.Store.AppState.GetAppStateVersion(ctx, string(d.name))
		if err != nil {
			return err
		}
		known = max(builtin, d.base.Version)
		d.reset()
	}
	for wantSnapshot := full; ; wantSnapshot = false {
		before := d.state.Version
		page, err := d.fetchPage(ctx, wantSnapshot)
		if err != nil {
			return err
		}
		if err := d.applyPage(ctx, page); err != nil {
			return err
		}
		switch {
		case !page.HasMorePatches && d.state.Version == 0 && known > 0:
			// Nothing verifies an empty response, and a patch for version 0 of a collection that isn't empty has damaged an account.
			return fmt.Errorf("WhatsApp sent an empty collection, which had version %d before", known)
		case !page.HasMorePatches:
			return nil
		case d.state.Version <= before:
			return fmt.Errorf("WhatsApp announced more patches after version %d, but sent none", before)
		}
	}
}

// fetchPage returns a snapshot with the patches after it, or the next patches after the draft's version.
func (d *draft) fetchPage(ctx context.Context, wantSnapshot bool) (*appstate.PatchList, error) {
	attrs := waBinary.Attrs{"name": string(d.name), "return_snapshot": wantSnapshot}
	if !wantSnapshot {
		attrs["version"] = d.state.Version
	}
	resp, err := d.syncer.conn.Query(ctx, syncQuery(attrs, nil))
	if err != nil {
		return nil, err
	}
	collection, err := collectionIn(resp, d.name)
	if rejected, ok := errors.AsType[*collectionError](err); ok && rejected.isPermanent() && !wantSnapshot {
		return nil, fmt.Errorf("%w: %w", errMismatch, err) // the server may no longer have patches that old
	}
	if err != nil {
		return nil, err
	}
	page, err := appstate.ParsePatchList(ctx, collection, func(ctx context.Context, ref *waServerSync.ExternalBlobReference) ([]byte, error) {
		ctx, cancel := context.WithTimeout(ctx, downloadTimeout)
		defer cancel()
		return d.client.Download(ctx, ref)
	})
	if err != nil {
		return nil, err
	}
	version, _ := collection.AttrGetter().GetUint64("version", false)
	if d.state.Version == 0 && version > 0 && page.Snapshot == nil && len(page.Patches) == 0 {
		return nil, fmt.Errorf("WhatsApp sent nothing of a collection that has version %d", version)
	}
	return page, nil
}

// syncQuery returns the query that fetches a collection or, if content has a patch, writes to it.
func syncQuery(attrs waBinary.Attrs, content any) conn.IQ {
	return conn.IQ{Namespace: "w:sync:app:state", Type: "set", Content: []waBinary.Node{{
		Tag: "sync", Content: []waBinary.Node{{Tag: "collection", Attrs: attrs, Content: content}},
	}}}
}

// collectionError is an error that the server reports inside a successful response.
type collectionError struct {
	code int // 0 if there is none
	node *waBinary.Node
}

func (e *collectionError) Error() string {
	return fmt.Sprintf("WhatsApp returned error %d for the collection", e.code)
}

// isPermanent reports whether the server has rejected the request itself.
func (e *collectionError) isPermanent() bool {
	return conn.IsRejectionCode(e.code) && e.code != conn.CodeRateOverLimit
}

// collectionIn returns the named collection in the response to a syncQuery.
func collectionIn(resp *waBinary.Node, name appstate.WAPatchName) (*waBinary.Node, error) {
	collection, ok := resp.GetOptionalChildByTag("sync", "collection")
	attrs := collection.AttrGetter()
	if !ok || attrs.OptionalString("name") != string(name) {
		return nil, errors.New("WhatsApp's response lacks the collection")
	}
	if attrs.OptionalString("type") == "error" {
		node := collection.GetChildByTag("error")
		return nil, &collectionError{node.AttrGetter().OptionalInt("code"), &node}
	}
	return &collection, nil
}
