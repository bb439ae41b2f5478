// Package api serves the routes of tenants. Each resource has a file that starts with its rows of the route table;
// contacts, groups, media and the outbox have subpackages. The responses of the legacy routes are fixed to the byte
// (router/testdata/contract.txt).
//
// A row's Owner function runs on the node that owns the account, and gets its session. It returns call.NotStarted if it
// has done nothing, so that the router can retry on the next owner. A row's Local function runs on the node that
// received the request. It responds from the store, or passes the request on with Handler.Forward.
//
// Start with calls.go, the smallest resource. command.go runs a command on a session, and errors.go maps its errors to
// responses.
package api

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/events/chats"
	"session-manager/node/lib/netguard"
	"session-manager/node/media/convert"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/keys"
)

// Handler serves the routes of tenants. Functions that return a dependency return nil while the node is starting.
type Handler struct {
	Node             string
	MaxReconnections int            // reported as max_reconnection_attempts
	ReadyWait        time.Duration  // how long a command waits for the session to become READY
	QRWait           time.Duration  // how long POST .../qr waits for the first code
	StoreTimeout     time.Duration  // limit for checking whether an account exists
	Guard            netguard.Guard // addresses that a tenant's proxy may have
	Log              *slog.Logger

	Converters     convert.Programs // never run here; the type auto depends on which are installed
	HasTranscriber bool             // whether this node has a transcription provider

	Sessions func() Sessions
	Settings func() SettingsStore
	Plans    func() PlanStore
	Sends    func() Sends
	ChatLog  func() chats.Log
	Searcher func() Searcher
	OptOuts  func() OptOutStore
	Erasures func() Erasures

	BotPauses func() BotPauseStore
	Retention func() time.Duration // how long events are kept; 0 means forever

	// Exists reports whether an account exists, and IsOwned whether it has an owner.
	Exists  func(ctx context.Context, c ownership.Cliente) (bool, error)
	IsOwned func(c ownership.Cliente) bool
	// Keys is nil if this node requires no API keys.
	Keys *keys.File
	// Person returns the JID for a phone number or JID in a request, or account.ErrInvalidRecipient.
	Person func(text string) (jid string, err error)
	// Chat is like Person, but accepts groups and returns all JIDs that the text may mean, the likeliest first.
	Chat func(text string) (address.Chat, error)
	// Forward sends a request to the account's owner and returns the response.
	Forward func(req *call.Request) call.Response
	// ActionByNumber returns the action with the given wire number.
	ActionByNumber func(n uint8) *call.Action
	// WakeOutbox makes the account's owner look at its outbox again, because a rule that held items back may have changed.
	WakeOutbox func(ctx context.Context, c ownership.Cliente) error

	qrCache qrCache

	// Country returns the country of an account's number, or "".
	Country func(ctx context.Context, c ownership.Cliente) (string, error)
}

// Routes returns this package's rows of the route table.
func (h *Handler) Routes() []call.Action {
	return slices.Concat(
		h.statusRoutes(), h.sessionRoutes(), h.settingsRoutes(), h.planRoutes(), h.qrRoutes(), h.pairingRoutes(), h.hubRoutes(),
		h.sendRoutes(), h.messageRoutes(), h.chatRoutes(), h.searchRoutes(), h.callRoutes(), h.optOutRoutes(), h.limitRoutes(),
		h.historyRoutes(), h.botPauseRoutes(), h.orderRoutes(),
	)
}

// Owner handles a request with the account's session.
type Owner = func(ctx context.Context, req *call.Request, s account.Session) call.Response

// Show returns a handler that renders the session's snapshot with show. The snapshot is passed by value, because a
// pointer would move it to the heap on every request.
func Show(show func(req *call.Request, snap account.Snapshot) call.Response) Owner {
	return func(ctx context.Context, req *call.Request, s account.Session) call.Response {
		snap := s.Snapshot()
		if useOf(&snap) != useShow {
			var reason string
			if snap, reason = await(ctx, s, useShow); reason != "" {
				return call.NotStarted(reason)
			}
		}
		resp := show(req, snap)
		resp.Reason = reasonOf(&snap)
		recordQRFetch(ctx, s, &snap)
		return resp
	}
}

// recordQRFetch records that a QR code was shown. A new account is listed only after the second fetch, because its ID
// may be a typo.
func recordQRFetch(ctx context.Context, s account.Session, snap *account.Snapshot) {
	if snap.State == account.QRRequired && snap.QR != "" && snap.Fetches < account.ConfirmingFetches {
		_ = s.Do(ctx, &account.CodeFetched{}) // cannot fail
	}
}

// ShowQR is like Show for routes that return a QR code. It starts pairing if necessary, and waits briefly for the first
// code.
func ShowQR(show func(req *call.Request, snap account.Snapshot) call.Response) Owner {
	return func(ctx context.Context, req *call.Request, s account.Session) call.Response {
		renewQR(ctx, s)
		snap, notStarted := readable(ctx, s)
		if notStarted != "" {
			return call.NotStarted(notStarted)
		}
		reason := reasonOf(&snap)
		snap = firstQR(ctx, s)
		resp := show(req, snap)
		resp.Reason = reason
		recordQRFetch(ctx, s, &snap)
		return resp
	}
}

// renewQR starts pairing if the state calls for a QR code. It ignores errors, which also appear in the state.
func renewQR(ctx context.Context, s account.Session) {
	if before := s.Snapshot().State; stateTable[before].needsQR && before != account.QRRequired {
		_ = s.Do(ctx, &account.RenewQR{})
	}
}

// reasonOf returns why an account is not READY, or "". The reason goes in a header, because the contract fixes the
// bodies.
func reasonOf(snap *account.Snapshot) string {
	cause := notReadyReason(snap)
	if cause.Code == "" {
		return ""
	}
	return printable(cause.Code + ": " + account.Sanitize(cause.Message))
}

// printable makes text safe for a header: printable ASCII, at most 300 bytes.
func printable(text string) string {
	text = strings.Map(func(r rune) rune {
		if r < ' ' || r > '~' {
			return ' '
		}
		return r
	}, text)
	return text[:min(len(text), 300)]
}

// awaitState returns the first snapshot that satisfies done, or the latest one after the timeout.
func awaitState(ctx context.Context, s account.Session, timeout time.Duration, done func(*account.Snapshot) bool) account.Snapshot {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	for {
		changed := s.Changed()
		snap := s.Snapshot()
		if done(&snap) {
			return snap
		}
		select {
		case <-changed:
		case <-timer.C:
			return snap
		case <-ctx.Done():
			return snap
		}
	}
}
