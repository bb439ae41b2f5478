package appsync

import (
	"context"
	"errors"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waE2E"
	wastore "go.mau.fi/whatsmeow/store"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
)

// KeyWait is how long requests wait for the phone to send a missing key. A new account is ready shortly before its first key arrives.
const KeyWait = 5 * time.Second

// withKey is like withTurn, but if f lacks a key, it waits for the phone to send one and runs f again. Requests wait only until KeyWait
// after the first such failure, so that they fail quickly while the phone is offline.
func (s *Syncer) withKey(ctx context.Context, f func(ctx context.Context, client *whatsmeow.Client) error) error {
	var shared <-chan struct{}
	s.update(func(a *activity) { shared = a.keyShared.Wait() })
	err := s.withTurn(ctx, f)
	if hasTurn := ctx.Value(turnKey{s}) != nil; hasTurn || !errors.Is(err, appstate.ErrKeyNotFound) {
		return err
	}
	var wait time.Duration
	s.update(func(a *activity) {
		if a.keyDeadline.IsZero() {
			a.keyDeadline = time.Now().Add(s.cfg.KeyWait)
		}
		wait = time.Until(a.keyDeadline)
	})
	if wait <= 0 {
		return err
	}
	select {
	case <-shared:
	case <-time.After(wait): // whatsmeow may have stored a key that arrived before the account followed any collection
	case <-s.conn.Context().Done():
		return s.notReady(err)
	case <-ctx.Done():
		return err
	}
	return s.withTurn(ctx, f)
}

// requestKeys asks the phone for the missing keys of a collection. whatsmeow does that when its own fetch lacks a key, at most once a day
// for each. requestKeys doesn't block.
func (s *Syncer) requestKeys(client *whatsmeow.Client, name appstate.WAPatchName) {
	connCtx := s.conn.Current().ConnCtx
	s.conn.Node.Work.Go(func() { s.fetchBuiltin(connCtx, client, name, false) })
}

// handleKeys stores shared keys and fetches the followed collections again. whatsmeow stores the keys too, but in the background. It
// fetches again only if it remembers having asked for them, which the next owner doesn't.
func (s *Syncer) handleKeys(connCtx context.Context, client *whatsmeow.Client, share *waE2E.AppStateSyncKeyShare) bool {
	for _, key := range share.GetKeys() {
		id, data := key.GetKeyID().GetKeyID(), key.GetKeyData()
		fingerprint, err := proto.Marshal(data.GetFingerprint())
		if err != nil || len(id) == 0 || len(data.GetKeyData()) == 0 || len(fingerprint) == 0 {
			continue
		}
		err = client.Store.AppStateKeys.PutAppStateSyncKey(connCtx, id, wastore.AppStateSyncKey{
			Data: data.GetKeyData(), Fingerprint: fingerprint, Timestamp: data.GetTimestamp(),
		})
		if err != nil && !errors.Is(err, account.ErrValueRejected) {
			return false
		}
	}
	s.refresh(allCollections, allCollections)
	s.update(func(a *activity) {
		a.keyDeadline = time.Time{}
		a.keyShared.Broadcast()
	})
	return true
}
