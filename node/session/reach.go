package session

import (
	"context"
	"net/http"
	"time"
)

// webPage is WhatsApp Web's page. Sessions connect to the same address.
const webPage = "https://web.whatsapp.com/"

// TryReach returns nil if WhatsApp answers this node, whatever the answer is. It uses the node's connection, not the proxies of accounts.
func (e *Engine) TryReach(ctx context.Context, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodHead, webPage, nil)
	if err != nil {
		return err
	}
	answer, err := e.node.HTTP.Transport.RoundTrip(request) // doesn't follow redirects: any answer will do
	e.reached(err)
	if err != nil {
		e.node.HTTP.CloseIdleConnections() // the next attempt might wait for a dead one
		return unreachable(err)
	}
	return answer.Body.Close()
}

// HasOwnWay reports whether the account reaches WhatsApp through its own proxy.
func (s *Session) HasOwnWay() bool { return s.hasOwnProxy() }
