package session

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow/socket"
	waLog "go.mau.fi/whatsmeow/util/log"
)

// Probe returns nil if WhatsApp accepts a WebSocket from this node. Any other response is a failure, because an address that WhatsApp
// has blocked still gets responses. Probe uses the node's transport, not the accounts' proxies, and sends nothing on the socket.
func (e *Engine) Probe(ctx context.Context, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	ws := socket.NewFrameSocket(waLog.Noop, e.node.HTTP)
	err := ws.Connect(ctx)
	ws.Close(0)

	e.recordReachability(err)
	if err != nil {
		e.node.HTTP.CloseIdleConnections() // the next attempt could otherwise wait on a dead connection
	}
	return unreachable(err)
}

// HasOwnProxy reports whether the account reaches WhatsApp through its own proxy.
func (s *Session) HasOwnProxy() bool { return s.hasOwnProxy() }
