// Package api serves the routes of tenants. Each resource has a file that starts with its rows of the route table; groups and media have
// subpackages. The responses of the first release are fixed to the byte (router/testdata/contract.txt).
//
// A row's Owner function runs on the node that owns the account, and gets its session. It returns call.NotStarted if it has done nothing,
// so that the router can retry at the next owner. A row's Any function runs on the node that received the request. It responds from the
// store, or passes the request on with Handler.Ask.
//
// Start with calls.go, the smallest resource. command.go runs a command on a session, and refusal.go maps its errors to responses.
package api

import (
	"context"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/events/chats"
	"session-manager/node/lib/netguard"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// Handler serves the routes of tenants. Functions that return a dependency return nil while the node is starting.
type Handler struct {
	Node             string
	MaxReconnections int           // reported as max_reconnection_attempts
	ReadyWait        time.Duration // how long a command waits for the session to become READY
	QRWait           time.Duration // how long POST .../qr waits for the first code
	StoreTimeout     time.Duration // limit for checking whether an account exists
	Gate             netguard.Gate // addresses that a tenant's proxy may have
	Log              *slog.Logger

	Sessions func() Sessions
	Stores   func() Stores
	Sends    func() Sends
	ChatLog  func() chats.Log

	// Known reports whether an account exists, and IsOwned whether it has an owner.
	Known   func(ctx context.Context, c ownership.Cliente) (bool, error)
	IsOwned func(c ownership.Cliente) bool
	// Person returns the JID for a phone number or JID in a request, or account.ErrInvalidRecipient.
	Person func(text string) (jid string, err error)
	// Chat is like Person, but accepts groups and returns all JIDs that the text may mean, the likeliest first.
	Chat func(text string) (jids []string, err error)
	// Ask sends a request to the account's owner and returns the response.
	Ask func(q *call.Call) call.Answer
	// Numbered returns the action with a wire number.
	Numbered func(n uint8) *call.Action

	pictures pictures
}

// Stores are the parts of the store that tenant routes use. All fields are nil while the node is starting.
type Stores struct {
	Settings SettingsStore
	Contacts ContactStore
	LIDs     LIDStore
}

// Routes returns this package's rows of the route table.
func (h *Handler) Routes() []call.Action {
	return slices.Concat(
		h.statusRoutes(), h.sessionRoutes(), h.settingsRoutes(), h.qrRoutes(), h.pairingRoutes(), h.hubRoutes(),
		h.sendRoutes(), h.messageRoutes(), h.chatRoutes(), h.presenceRoutes(), h.contactRoutes(), h.lidRoutes(), h.callRoutes(),
	)
}

// readStores responds with the result of read, or with 404 if the account doesn't exist.
func (h *Handler) readStores(ctx context.Context, q *call.Call, read func(Stores) (any, error)) call.Answer {
	stores := h.Stores()
	if stores.Contacts == nil {
		return rest.RefuseError(h.Log, q, rest.ErrStarting)
	}
	known, err := h.Known(ctx, q.Cliente)
	if err != nil {
		return rest.RefuseError(h.Log, q, err)
	}
	if !known {
		return q.Refuse(codes.SessionNotFound)
	}
	body, err := read(stores)
	if err != nil {
		return rest.RefuseError(h.Log, q, err)
	}
	return call.JSON(http.StatusOK, body)
}

// Owner answers a request with the account's session.
type Owner = func(ctx context.Context, q *call.Call, s account.Session) call.Answer

// Show returns what answers with the state of a session. show gets it by value: a pointer would move it to the heap for each request.
func Show(show func(q *call.Call, now account.Snapshot) call.Answer) Owner {
	return func(ctx context.Context, q *call.Call, s account.Session) call.Answer {
		now := s.Snapshot()
		if useOf(&now) != telling {
			var why string
			if now, why = await(ctx, s, telling); why != "" {
				return call.NotStarted(why)
			}
		}
		a := show(q, now)
		a.Reason = reasonOf(&now)
		noteFetch(ctx, s, &now)
		return a
	}
}

// noteFetch counts that a caller was shown a QR code. An account is listed once that has happened twice: its number may be a typing error.
func noteFetch(ctx context.Context, s account.Session, now *account.Snapshot) {
	if now.State == account.QRRequired && now.QR != "" && now.Fetches < account.FewFetches {
		_ = s.Do(ctx, &account.CodeFetched{}) // it has no errors
	}
}

// ShowQR is Show for a caller who wants a QR code. It begins a pairing where one is needed, and waits a moment for its first code.
func ShowQR(show func(q *call.Call, now account.Snapshot) call.Answer) Owner {
	return func(ctx context.Context, q *call.Call, s account.Session) call.Answer {
		renewQR(ctx, s)
		now, why := readable(ctx, s)
		if why != "" {
			return call.NotStarted(why)
		}
		reason := reasonOf(&now)
		now = firstQR(ctx, s)
		a := show(q, now)
		a.Reason = reason
		noteFetch(ctx, s, &now)
		return a
	}
}

// renewQR begins a pairing for a caller who is told that a QR code is needed. An error is in the state, too.
func renewQR(ctx context.Context, s account.Session) {
	if before := s.Snapshot().State; stateTable[before].needsQR && before != account.QRRequired {
		_ = s.Do(ctx, &account.RenewQR{})
	}
}

// reasonOf returns why an account is not READY, "" where it is, as a header can hold it: the contract fixes the bodies to the byte.
func reasonOf(now *account.Snapshot) string {
	why := whyNot(now)
	if why.Code == "" {
		return ""
	}
	return printable(why.Code + ": " + account.Discreet(why.Message))
}

// printable returns a text as a header can hold it.
func printable(text string) string {
	text = strings.Map(func(r rune) rune {
		if r < ' ' || r > '~' {
			return ' '
		}
		return r
	}, text)
	return text[:min(len(text), 300)]
}

// awaitState returns the first snapshot that is as it should be, or the last one when the time is over.
func awaitState(ctx context.Context, s account.Session, most time.Duration, isFine func(*account.Snapshot) bool) account.Snapshot {
	timer := time.NewTimer(most)
	defer timer.Stop()
	for {
		changed := s.Changed()
		now := s.Snapshot()
		if isFine(&now) {
			return now
		}
		select {
		case <-changed:
		case <-timer.C:
			return now
		case <-ctx.Done():
			return now
		}
	}
}
