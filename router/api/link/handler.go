// Package link serves the hosted linking page, on which a phone's owner links one account without an API key.
//
// A tenant creates a URL (create.go) with a token in its fragment (token.go). The page presents the token to two routes (page.go), which
// request the QR code or a pairing code from the account's owner. Only those routes accept a token, and they never pass on a response of
// the owner as it is, because it names nodes and internal errors.
package link

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/quota"
	"session-manager/router/keys"
)

// Store holds the link tokens.
type Store interface {
	// Put stores t if its account is linkable. It returns an earlier token instead if that has the same Request.
	Put(ctx context.Context, t account.LinkToken) (stored account.LinkToken, state account.Linkability, err error)
	// Find returns the unexpired token with this hash.
	Find(ctx context.Context, hash string) (t account.LinkToken, state account.Linkability, found bool, err error)
	// CountPairingCode counts a request for a pairing code, unless the token has had limit requests.
	CountPairingCode(ctx context.Context, hash string, limit int) (counted bool, err error)
	Revoke(ctx context.Context, c ownership.Cliente) error
}

// Config configures the routes.
type Config struct {
	// Stores returns nil values while the node is starting.
	Stores    func() (Store, keys.Revocations)
	Keys      *keys.File // nil if the node requires no API keys
	PublicURL string     // without a trailing slash; if empty, URLs are paths
}

const (
	defaultLifetime = time.Hour
	maxLifetime     = 7 * 24 * time.Hour

	// maxPairingCodes limits the pairing codes of one token. Each request makes WhatsApp notify a phone of the requester's choice.
	maxPairingCodes = 10
	// requestsPerSecond limits the requests with one token on one node. A page makes less than one.
	requestsPerSecond = 10
	// maxLookups limits the concurrent lookups of tokens. Anyone can cause one, and must not be able to take all database connections.
	maxLookups = 2
)

type handler struct {
	*api.Handler
	cfg     Config
	rates   *quota.Rates  // by the token's hash
	lookups chan struct{} // holds an element for each lookup in flight
}

// Routes returns this package's rows of the route table. Package admin serves the page's files.
func Routes(base *api.Handler, cfg Config) []call.Action {
	h := &handler{Handler: base, cfg: cfg, rates: quota.NewRates(requestsPerSecond), lookups: make(chan struct{}, maxLookups)}
	return []call.Action{
		{Name: "link", Route: "POST /session/link", Scope: keys.Control,
			Flags: call.HasBody | call.Idempotent | call.Audited | call.NeedsCredential, Local: h.create},
		{Name: "link", Route: "DELETE /session/link", Scope: keys.Control, Flags: call.Audited | call.Repeatable, Local: h.revoke},
		{Name: "link-page", Route: "GET /link/status", Account: call.NoAccount, Flags: call.NeedsCredential, Local: h.withToken(h.status)},
		{Name: "link-page", Route: "POST /link/pairing-code", Account: call.NoAccount,
			Flags: call.NeedsCredential | call.HasBody | call.Slow | call.Audited | call.Repeatable, Local: h.withToken(h.pairingCode)},
	}
}
