package appsync

import (
	"context"
	"errors"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
)

// recoveryInterval is the minimum time between two requests for the phone's copy of a collection.
const recoveryInterval = 48 * time.Hour

// requestRecovery asks the phone for its copy of a collection, unless it was asked recently. The time is stored first, so that an owner
// that keeps crashing doesn't repeat the request. The caller must have the turn.
func (s *Syncer) requestRecovery(ctx context.Context, client *whatsmeow.Client, name appstate.WAPatchName, stored account.Collection) {
	if time.Since(stored.RecoveryRequested) < recoveryInterval {
		return
	}
	device := client.Store.GetJID()
	if s.cfg.Store.PutRecoveryRequest(ctx, device, string(name), time.Now()) != nil {
		return // the next failed fetch tries again
	}
	s.conn.Log.Warn("app state does not verify; asking the phone for its copy", "collection", string(name))
	connCtx := s.conn.Current().ConnCtx
	s.conn.Node.Work.Go(func() { // the request must not end with the caller's
		err := s.conn.SafeCall(func() error {
			_, err := client.SendPeerMessage(connCtx, whatsmeow.BuildAppStateRecoveryRequest(name))
			return err
		})
		if errors.Is(err, whatsmeow.ErrNoSession) || errors.Is(err, whatsmeow.ErrNotConnected) { // nothing was sent, so it doesn't count
			err = errors.Join(err, s.cfg.Store.PutRecoveryRequest(s.conn.Context(), device, string(name), stored.RecoveryRequested))
		}
		if err != nil {
			s.conn.Log.Warn("asking the phone for its app state failed", "collection", string(name), "err", err)
		}
	})
}

// HandleMessage handles the keys and the copies of collections that the account's own devices send. It returns false if the message must
// be delivered again.
func (s *Syncer) HandleMessage(connCtx context.Context, client *whatsmeow.Client, e *events.Message) bool {
	message := e.Message.GetProtocolMessage()
	if !e.Info.IsFromMe || message == nil || !s.mayFollow() {
		return true
	}
	if share := message.GetAppStateSyncKeyShare(); share != nil {
		return s.handleKeys(connCtx, client, share)
	}
	for _, result := range message.GetPeerDataOperationRequestResponseMessage().GetPeerDataOperationResult() {
		response := result.GetSyncdSnapshotFatalRecoveryResponse()
		if response == nil || e.Info.Sender.Device != 0 {
			continue
		}
		err := s.withTurn(connCtx, func(ctx context.Context, client *whatsmeow.Client) error {
			return s.applyRecovery(ctx, client, response)
		})
		switch {
		case err == nil:
		case connCtx.Err() != nil, errors.Is(err, account.ErrStoreUnavailable), conn.IsOwnershipError(err):
			return false
		default:
			s.conn.Log.Warn("the phone's copy of its app state is unusable", "err", err)
		}
	}
	return true
}

type recoveryResponse = waE2E.PeerDataOperationRequestResponseMessage_PeerDataOperationResult_SyncDSnapshotFatalRecoveryResponse

// applyRecovery replaces a collection with the phone's copy, if that was requested and is better. The caller must have the turn.
func (s *Syncer) applyRecovery(ctx context.Context, client *whatsmeow.Client, response *recoveryResponse) error {
	snapshot, err := appstate.ParseRecovery(response)
	if err != nil {
		return err
	}
	name := appstate.WAPatchName(snapshot.GetCollectionName())
	stored, _, err := s.cfg.Store.Collection(ctx, string(name))
	version := snapshot.GetVersion().GetVersion()
	isBetter := !stored.Synced || version > stored.Version || version == stored.Version && stored.Unverified
	if err != nil || stored.RecoveryRequested.IsZero() || !isBetter {
		return err
	}

	d := s.newDraft(client, name, stored)
	records, err := d.processor.ProcessRecovery(ctx, snapshot)
	if err != nil {
		return err
	}
	d.applySnapshot(records)
	if err := d.commit(ctx); err != nil {
		return err
	}
	s.refresh(setOf(name), 0) // the server may have later patches
	return nil
}
