package router

import (
	"context"

	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/mcp"
)

// mcpRoute returns the row of POST /mcp.
func (r *Router) mcpRoute() call.Action {
	l := &r.cfg.Limits
	return mcp.Route(mcp.Config{
		Version: r.cfg.Version, Chat: r.cfg.Chat, LastSequence: r.lastSequence, OnPanic: r.onPanic, Stopping: r.streamCtx,
		Timeout: l.FileTimeout, ChooseType: r.api.ChooseType,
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
