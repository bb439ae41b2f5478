package router

import (
	"context"
	"time"

	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/mcp"
)

// Archive knows how far back the stored messages reach.
type Archive interface {
	// StoredSince returns the time before which an account has no messages in the chats with these JIDs, or in any chat if there are none.
	StoredSince(ctx context.Context, c ownership.Cliente, chats []string) (time.Time, error)
}

// mcpRoute returns the row of POST /mcp.
func (r *Router) mcpRoute() call.Action {
	l := &r.cfg.Limits
	return mcp.Route(mcp.Config{
		Version: r.cfg.Version, Chat: r.api.StoredChat, LastSequence: r.lastSequence, OnPanic: r.onPanic, Stopping: r.streamCtx,
		Timeout: l.FileTimeout, ChooseType: r.api.ChooseType, StoredSince: r.storedSince,
	})
}

// lastSequence returns the position at which an account's event log ends. It needs only the store.
func (r *Router) lastSequence(ctx context.Context, c ownership.Cliente) (int64, error) {
	log := r.cfg.Events()
	if log == nil {
		return 0, errStarting
	}
	ctx, cancel := context.WithTimeout(ctx, r.cfg.Limits.RequestTimeout)
	defer cancel()
	_, last, err := log.SequenceRange(ctx, c)
	if err != nil {
		return 0, err
	}
	expired, err := log.Expired(ctx, c)
	return max(last, expired), err
}

func (r *Router) storedSince(ctx context.Context, c ownership.Cliente, chats []string) (time.Time, error) {
	archive := r.cfg.Stores().Archive
	if archive == nil {
		return time.Time{}, errStarting
	}

	ctx, cancel := context.WithTimeout(ctx, r.cfg.Limits.RequestTimeout)
	defer cancel()
	return archive.StoredSince(ctx, c, chats)
}
