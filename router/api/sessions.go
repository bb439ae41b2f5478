package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/node/payload"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (h *Handler) sessionRoutes() []call.Action {
	const (
		command = call.Command | call.Audited
		known   = command | call.MustExist
	)
	return []call.Action{
		{Name: "sessions", Route: "GET /sessions", Scope: keys.Read, Account: call.NoAccount, Query: "limit cursor state owner invited",
			Local: h.ListSessions},
		{Name: "sessions", Route: "GET /session", Scope: keys.Read, Local: h.ShowSession},
		{Name: "sessions", Route: "GET /session/outages", Scope: keys.Read, Local: h.listOutages},
		{Name: "start", Route: "POST /session/start", Scope: keys.Control, Number: 10, Flags: command, Owner: h.Command(&account.Start{})},
		{Name: "stop", Route: "POST /session/stop", Scope: keys.Control, Number: 11, Flags: known,
			Owner: h.Command(&account.Halt{}), Local: h.ForwardIfExists},
		{Name: "restart", Route: "POST /session/restart", Scope: keys.Control, Number: 8, Flags: command, Owner: h.Command(&account.Restart{})},
		{Name: "logout", Route: "POST /session/logout", Scope: keys.Control, Number: 12, Flags: known | call.Slow,
			Owner: h.Logout, Local: h.ForwardIfExists},
		{Name: "delete", Route: "DELETE /session", Scope: keys.Control, Number: 13, Flags: known | call.Slow | call.Deletes | call.Sweeping,
			Owner: h.Delete, Local: h.deleteAndCheckKeys},
	}
}

// accountBody is the JSON form of an account in the /session routes.
type accountBody struct {
	Cliente     ownership.Cliente `json:"cliente_id"`
	State       account.State     `json:"state"`
	Phone       *string           `json:"phone"` // digits
	LID         *string           `json:"lid"`
	Name        *string           `json:"name"`
	Label       *string           `json:"label"`
	Owner       *string           `json:"owner"`
	Epoch       *string           `json:"epoch"`
	ConnectedAt *string           `json:"connected_at"`
	LastError   *ErrorSummary     `json:"last_error"`
	Restriction *restrictionBody  `json:"restriction"`
	Desired     account.Desired   `json:"desired"`
	Suspended   bool              `json:"suspended,omitempty"`
	// LastPhone is the number of an account that was unlinked, until it is linked again.
	LastPhone string `json:"last_phone,omitempty"`
	// PhoneSeenAt is the last sign of life from the phone of a linked account.
	PhoneSeenAt *string `json:"phone_seen_at,omitempty"`
	// OfflineSince and LinkedUntil are set for a paired account that is not connected.
	OfflineSince *string `json:"offline_since,omitempty"`
	LinkedUntil  *string `json:"linked_until,omitempty"` // when WhatsApp will unlink the device
	// BannedUntil is the end of a temporary ban, if WhatsApp gave one.
	BannedUntil *string `json:"banned_until,omitempty"`

	Setup *account.Setup `json:"setup,omitempty"`
}

// ErrorSummary is the JSON form of an error that is part of a successful response.
type ErrorSummary struct {
	Code    string `json:"code"`
	Message string `json:"message"`
}

// restrictionBody is a permanent restriction by WhatsApp. POST /session/restart clears our record of it.
type restrictionBody struct {
	Code   int     `json:"code"` // WhatsApp's error code
	Reason string  `json:"reason"`
	Since  *string `json:"since"`
}

// accountOf returns the JSON form of an account.
func accountOf(a *Account) accountBody {
	snap := &a.Snapshot
	b := accountBody{
		Cliente: a.Cliente, State: snap.State, Name: rest.OrNull(snap.Name), Owner: rest.OrNull(a.Owner), Epoch: rest.OrNull(a.Epoch),
		ConnectedAt: rest.TimeOrNull(snap.ConnectedAt), Desired: account.Running, Label: rest.OrNull(a.Label), Suspended: a.Plan.Suspended,
		Setup: a.Setup,
	}
	if snap.Stopped {
		b.Desired = account.Stopped
	}
	if !snap.OfflineSince.IsZero() {
		b.OfflineSince, b.LinkedUntil = rest.TimeOrNull(snap.OfflineSince), rest.TimeOrNull(snap.LinkedUntil())
	}
	if len(snap.Phone) > 1 {
		digits := snap.Phone[1:]
		b.Phone = &digits
		b.PhoneSeenAt = rest.TimeOrNull(snap.Activity.PhoneSeenAt)
	} else {
		b.LastPhone = strings.TrimPrefix(snap.LastPhone, "+")
	}
	if snap.LID != "" && b.Phone != nil {
		lid := snap.LID + address.LIDSuffix
		b.LID = &lid
	}
	if cause := snap.Problem(); cause.Code != "" {
		b.LastError = &ErrorSummary{cause.Code, account.Sanitize(cause.Message)}
	}
	if snap.State == account.DisconnectedBanned {
		b.BannedUntil = rest.TimeOrNull(snap.BannedUntil)
	}
	if snap.Restriction.Code != 0 {
		b.Restriction = &restrictionBody{snap.Restriction.Code, snap.Restriction.Reason, rest.TimeOrNull(snap.Restriction.Since)}
	}
	return b
}

// Command returns a handler that runs a command and responds with the updated account.
func (h *Handler) Command(command account.Command) Owner {
	return func(ctx context.Context, req *call.Request, s account.Session) call.Response {
		return h.runAndShow(ctx, req, s, command, func(req *call.Request, snap account.Snapshot) call.Response {
			return h.show(ctx, req, snap)
		})
	}
}

// Logout handles POST /session/logout.
func (h *Handler) Logout(ctx context.Context, req *call.Request, s account.Session) call.Response {
	var logout account.Logout
	return h.runAndShow(ctx, req, s, &logout, func(req *call.Request, snap account.Snapshot) call.Response {
		if !logout.Confirmed {
			return req.Reject(codes.LogoutNotConfirmed, "The credentials were deleted, but WhatsApp has not confirmed the logout; "+unlinkHint)
		}
		return h.show(ctx, req, snap)
	})
}

const unlinkHint = "unlink the device on the phone if it is still listed there"

// runAndShow runs a command and renders the resulting snapshot with show.
func (h *Handler) runAndShow(
	ctx context.Context, req *call.Request, s account.Session, command account.Command,
	show func(*call.Request, account.Snapshot) call.Response,
) call.Response {
	if reason := awaitKnown(ctx, s); reason != "" { // a session that this request started may turn out to be stopped or quarantined
		return call.NotStarted(reason)
	}
	if err := s.Do(ctx, command); err != nil {
		return rejectLifecycle(req, err)
	}
	snap, reason := readable(ctx, s)
	if reason == reasonMoved {
		return call.NotStarted(reason)
	}
	s.WaitSaved(ctx) // so that GET /session shows the same on every node
	return show(req, snap)
}

// show responds with the account.
func (h *Handler) show(ctx context.Context, req *call.Request, snap account.Snapshot) call.Response {
	a := Account{Cliente: req.Cliente, Snapshot: snap, Owner: h.Node, Epoch: req.Epoch.String()}
	if store := h.Settings(); store != nil {
		set, err := store.Settings(ctx, req.Cliente)
		if err != nil { // the command has succeeded, so the response must not be an error
			h.Log.Warn("reading the account's label failed", "cliente", req.Cliente, "err", err, "request_id", req.RequestID)
		}
		a.Label = set.Label
		a.Plan = set.Plan
	}
	return call.JSON(http.StatusOK, accountOf(&a))
}

// rejectLifecycle maps the error of a start, stop, restart, logout or delete to a response.
func rejectLifecycle(req *call.Request, err error) call.Response {
	switch {
	case OwnerMoved(err), errors.Is(err, account.ErrSuspended):
		return RejectError(req, err)
	case errors.Is(err, account.ErrDeleted):
		return req.Reject(codes.SessionNotFound)
	case errors.Is(err, context.DeadlineExceeded): // the command may have been stored
		return req.Reject(codes.OutcomeUnknown, "The command was not confirmed in time; repeat the request")
	case errors.Is(err, account.ErrStoreUnavailable):
		return req.Reject(codes.StoreUnavailable, "The database is unavailable, and the command did not complete; retry")
	case errors.Is(err, account.ErrBusy):
		return req.Reject(codes.SessionBusy, "Another command is in progress for this account; retry")
	}
	return req.Reject(codes.CommandFailed, err.Error())
}

// Account is the state of an account that is visible to every node.
type Account struct {
	Cliente ownership.Cliente
	Label   string
	Plan    account.Plan
	account.Snapshot
	Owner string // name of the owning node, if any
	Epoch string // ownership epoch, if there is an owner

	Setup *account.Setup // set only by Sessions.Invited

	// The fields below are set only by Sessions.Get.
	Storage   account.Storage
	History   account.HistoryImport
	LastGap   account.Gap
	HasBot    bool
	Retention time.Duration // how long events are kept; 0 means forever
}

// List builds the response of GET /sessions. next is the cursor of the next page, or "" at the end.
func List(accounts []Account, next string) call.Response {
	bodies := make([]accountBody, len(accounts))
	for i := range accounts {
		bodies[i] = accountOf(&accounts[i])
	}
	return call.JSON(http.StatusOK, struct {
		Sessions []accountBody `json:"sessions"`
		Next     *string       `json:"next_cursor"`
	}{bodies, rest.OrNull(next)})
}

// accountDetailBody is an account with its pairing state, queue lengths and storage.
type accountDetailBody struct {
	accountBody
	Pairing  pairingBody            `json:"pairing"`
	Queue    queueBody              `json:"queue"`
	Webhooks webhookStatsBody       `json:"webhooks"`
	Storage  storageBody            `json:"storage"`
	History  *payload.HistoryImport `json:"history"`
	LastGap  *payload.Gap           `json:"last_gap,omitempty"`
	Plan     planBody               `json:"plan"`

	RetentionSeconds int64 `json:"retention_seconds"`
}

type pairingBody struct {
	Method  string  `json:"method"` // qr, code, passkey
	Stage   string  `json:"stage"`  // none, waiting, code; for a passkey, challenge or confirm
	Expires *string `json:"expires_at"`
}

type queueBody struct {
	Events int `json:"events"` // not yet delivered to a webhook
	Sends  int `json:"sends"`  // not yet acknowledged by WhatsApp
}

type webhookStatsBody struct {
	Disabled int  `json:"disabled"`
	Dead     int  `json:"dead"` // dead letters
	HasBot   bool `json:"has_bot,omitempty"`
}

// Detail builds the response of GET /session.
func Detail(a *Account, q account.Queues) call.Response {
	p := pairingBody{Method: "qr", Stage: "none"}
	switch {
	case a.State == account.Initializing, a.Pairing.Stage == account.StageLinking:
		p.Stage = "waiting"
	case a.State == account.QRRequired && a.Pairing.Method != "":
		p.Method, p.Stage, p.Expires = a.Pairing.Method, cmp.Or(a.Pairing.Stage, "code"), rest.TimeOrNull(a.Pairing.Expires)
	case a.State == account.QRRequired:
		p.Stage, p.Expires = "code", rest.TimeOrNull(a.QRExpires)
	}
	return call.JSON(http.StatusOK, accountDetailBody{
		accountOf(a), p, queueBody{q.Events, q.Sends}, webhookStatsBody{q.DisabledWebhooks, q.DeadLetters, a.HasBot}, storageOf(a.Storage),
		payload.NewHistoryImport(a.History.At(time.Now())), payload.NewGap(a.LastGap), planOf(a.Plan), int64(a.Retention.Seconds()),
	})
}

// Sessions reads all accounts from the store and this node's view of etcd, without contacting their owners.
type Sessions interface {
	// List returns, in order, up to limit accounts with IDs above after that satisfy want. next is the cursor for the
	// next page, or 0 at the end.
	List(
		ctx context.Context, after ownership.Cliente, limit int, want func(*Account) bool,
	) (found []Account, next ownership.Cliente, err error)
	// Invited is like List, for the IDs that are set up but were never linked. file has this node's API keys, and may be nil.
	Invited(
		ctx context.Context, file *keys.File, after ownership.Cliente, limit int, want func(*Account) bool,
	) (found []Account, next ownership.Cliente, err error)
	// Get returns an account and its queue lengths. It reports false if the account doesn't exist.
	Get(ctx context.Context, c ownership.Cliente) (Account, account.Queues, bool, error)
	// StatusEvents returns an account's latest session.status events, the latest first.
	StatusEvents(ctx context.Context, c ownership.Cliente, limit int) ([]account.Event, error)
}

// ListSessions handles GET /sessions.
func (h *Handler) ListSessions(ctx context.Context, req *call.Request) call.Response {
	all := h.Sessions()
	if all == nil {
		return rest.RejectError(h.Log, req, rest.ErrStarting)
	}
	limit, cursor, err := rest.Page(req, true)
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	invited, err := rest.BoolArg(req, "invited")
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}

	var states []account.State
	for _, name := range rest.ListArg(req, "state") {
		state := account.State(strings.ToUpper(name))
		if !state.IsKnown() {
			return req.Reject(codes.InvalidRequest, "state must be an account state, such as READY")
		}
		states = append(states, state)
	}
	owners := rest.ListArg(req, "owner")
	matches := func(a *Account) bool {
		return (states == nil || slices.Contains(states, a.State)) && (owners == nil || slices.Contains(owners, a.Owner))
	}

	var found []Account
	var next ownership.Cliente
	if after := ownership.Cliente(cursor); invited {
		found, next, err = all.Invited(ctx, h.Keys, after, limit, matches)
	} else {
		found, next, err = all.List(ctx, after, limit, func(a *Account) bool { return !a.IsTentative() && matches(a) })
	}
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	more := ""
	if next != 0 {
		more = strconv.FormatInt(int64(next), 10)
	}
	return List(found, more)
}

// ShowSession handles GET /session. It never starts a session.
func (h *Handler) ShowSession(ctx context.Context, req *call.Request) call.Response {
	all := h.Sessions()
	if all == nil {
		return rest.RejectError(h.Log, req, rest.ErrStarting)
	}
	one, queues, known, err := all.Get(ctx, req.Cliente)
	switch {
	case err != nil:
		return rest.RejectError(h.Log, req, err)
	case !known:
		return req.Reject(codes.SessionNotFound)
	}
	return Detail(&one, queues)
}

// ForwardIfExists forwards a request to the account's owner, or responds with 404 instead of creating the account.
func (h *Handler) ForwardIfExists(ctx context.Context, req *call.Request) call.Response {
	ctx, cancel := context.WithTimeout(ctx, h.StoreTimeout)
	defer cancel()
	known, err := h.Exists(ctx, req.Cliente)
	switch {
	case err != nil:
		return req.Reject(codes.StoreUnavailable)
	case !known:
		return req.Reject(codes.SessionNotFound)
	}
	return h.Forward(req)
}
