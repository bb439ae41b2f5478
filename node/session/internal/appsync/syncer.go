package appsync

import (
	"context"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waSyncAction"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// Entry is one value of a collection.
type Entry struct {
	Index []string
	Value *waSyncAction.SyncActionValue
}

// Change is an entry whose value differs from the stored one. Old is nil if there was none.
type Change struct {
	Entry
	Old *waSyncAction.SyncActionValue
}

// Reporter turns a change into events. It returns none for an index that it doesn't know, or if nothing visible changed.
type Reporter func(ctx context.Context, client *whatsmeow.Client, change Change) []payload.Event

// Syncer keeps one account's app state in sync with its phone.
type Syncer struct{ Report Reporter }

// Read returns the current entries whose index starts with prefix.
func (s *Syncer) Read(ctx context.Context, name appstate.WAPatchName, prefix ...string) ([]Entry, error) {
	return nil, account.ErrAppStateNotReady
}

// Write fetches a collection and then sends the patch that build returns.
func (s *Syncer) Write(ctx context.Context, name appstate.WAPatchName, build func(ctx context.Context) (appstate.PatchInfo, error)) error {
	return account.ErrAppStateNotReady
}
