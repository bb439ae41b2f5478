package session

import (
	"context"
	"net/http"
	"time"
)

// webPage is the URL of WhatsApp Web. Sessions connect to the same host.
const webPage = "https://web.whatsapp.com/"

// Probe returns nil if WhatsApp responds to this node with any status. It uses the node's transport, not the accounts'
// proxies.
func (e *Engine) Probe(ctx context.Context, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodHead, webPage, nil)
	if err != nil {
		return err
	}
	response, err := e.node.HTTP.Transport.RoundTrip(request) // doesn't follow redirects, because any response is enough
	e.recordReachability(err)
	if err != nil {
		e.node.HTTP.CloseIdleConnections() // the next attempt could otherwise wait on a dead connection
		return unreachable(err)
	}
	return response.Body.Close()
}

// HasOwnProxy reports whether the account reaches WhatsApp through its own proxy.
func (s *Session) HasOwnProxy() bool { return s.hasOwnProxy() }
