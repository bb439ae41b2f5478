package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (h *Handler) sessionRoutes() []call.Action {
	const (
		order = call.Order | call.Audited
		known = order | call.Known
	)
	return []call.Action{
		{Name: "sessions", Route: "GET /sessions", Scope: keys.Read, Account: call.NoAccount, Query: "limit cursor state owner",
			Any: h.ListSessions},
		{Name: "sessions", Route: "GET /session", Scope: keys.Read, Any: h.ShowSession},
		{Name: "start", Route: "POST /session/start", Scope: keys.Control, Number: 10, Is: order, Owner: h.Order(&account.Start{})},
		{Name: "stop", Route: "POST /session/stop", Scope: keys.Control, Number: 11, Is: known,
			Owner: h.Order(&account.Halt{}), Any: h.OrderKnown},
		{Name: "restart", Route: "POST /session/restart", Scope: keys.Control, Number: 8, Is: order, Owner: h.Order(&account.Restart{})},
		{Name: "logout", Route: "POST /session/logout", Scope: keys.Control, Number: 12, Is: known | call.Slow,
			Owner: h.Logout, Any: h.OrderKnown},
		{Name: "delete", Route: "DELETE /session", Scope: keys.Control, Number: 13, Is: known | call.Slow | call.Deletes,
			Owner: h.Delete, Any: h.deleteKnown},
	}
}

// accountBody is an account as the routes of /session show it.
type accountBody struct {
	Cliente     ownership.Cliente `json:"cliente_id"`
	State       account.State     `json:"state"`
	Phone       *string           `json:"phone"` // digits
	LID         *string           `json:"lid"`
	Name        *string           `json:"name"`
	Owner       *string           `json:"owner"`
	Epoch       *string           `json:"epoch"`
	ConnectedAt *string           `json:"connected_at"`
	LastError   *errorBody        `json:"last_error"`
	Restriction *restrictionBody  `json:"restriction"`
	Desired     account.Desired   `json:"desired"`
	// LastPhone is the number of an account that was unlinked, until it is linked again.
	LastPhone string `json:"last_phone,omitempty"`
	// Of a paired account that is not connected.
	OfflineSince *string `json:"offline_since,omitempty"`
	LinkedUntil  *string `json:"linked_until,omitempty"` // WhatsApp unlinks its device then
}

type errorBody struct {
	Code    string `json:"code"`
	Message string `json:"message"`
}

// restrictionBody is what WhatsApp has put on the account for good; POST /session/restart lifts it here.
type restrictionBody struct {
	Code   int     `json:"code"` // of WhatsApp's refusal
	Reason string  `json:"reason"`
	Since  *string `json:"since"`
}

// accountOf returns an account as callers see it.
func accountOf(a *Account) accountBody {
	now := &a.Snapshot
	b := accountBody{
		Cliente: a.Cliente, State: now.State, Name: rest.OrNull(now.Name), Owner: rest.OrNull(a.Owner), Epoch: rest.OrNull(a.Epoch),
		ConnectedAt: rest.TimeOrNull(now.ConnectedAt), Desired: account.Running,
	}
	if now.Stopped {
		b.Desired = account.Stopped
	}
	if !now.OfflineSince.IsZero() {
		b.OfflineSince, b.LinkedUntil = rest.TimeOrNull(now.OfflineSince), rest.TimeOrNull(now.OfflineSince.Add(account.IdleLimit))
	}
	if len(now.Phone) > 1 {
		digits := now.Phone[1:]
		b.Phone = &digits
	} else {
		b.LastPhone = strings.TrimPrefix(now.LastPhone, "+")
	}
	if now.LID != "" && b.Phone != nil {
		lid := now.LID + "@lid"
		b.LID = &lid
	}
	if why := now.Trouble(); why.Code != "" {
		b.LastError = &errorBody{why.Code, account.Discreet(why.Message)}
	}
	if now.Restriction.Code != 0 {
		b.Restriction = &restrictionBody{now.Restriction.Code, now.Restriction.Reason, rest.TimeOrNull(now.Restriction.Since)}
	}
	return b
}

// Order returns what carries out an order, and shows the account as it is a moment later.
func (h *Handler) Order(order account.Command) Owner {
	return func(ctx context.Context, q *call.Call, s account.Session) call.Answer {
		return h.order(ctx, q, s, order, h.show)
	}
}

// Logout answers POST /session/logout.
func (h *Handler) Logout(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	var logout account.Logout
	return h.order(ctx, q, s, &logout, func(q *call.Call, now account.Snapshot) call.Answer {
		if !logout.Confirmed {
			return q.Refuse(codes.LogoutNotSure, "The credentials are deleted, and WhatsApp has not confirmed it: "+unlinkThere)
		}
		return h.show(q, now)
	})
}

const unlinkThere = "unlink the device on the phone if it is still listed there"

// Delete answers DELETE /session.
func (h *Handler) Delete(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	if why := awaitKnown(ctx, s); why != "" {
		return call.NotStarted(why)
	}
	var remove account.Delete
	if err := s.Do(ctx, &remove); err != nil {
		return refuseOrder(q, err)
	}
	a := call.NoContent
	if !remove.Confirmed { // nothing here could unlink it any more
		a.Reason = codes.LogoutNotSure.Name + ": " + unlinkThere
	}
	return a
}

// order carries out an order, and shows the account as it is then.
func (h *Handler) order(
	ctx context.Context, q *call.Call, s account.Session, order account.Command, show func(*call.Call, account.Snapshot) call.Answer,
) call.Answer {
	if why := awaitKnown(ctx, s); why != "" { // a session that this request has started may turn out to rest
		return call.NotStarted(why)
	}
	if err := s.Do(ctx, order); err != nil {
		return refuseOrder(q, err)
	}
	now, why := readable(ctx, s)
	if why == hasMoved {
		return call.NotStarted(why)
	}
	s.Written(ctx) // GET /session shows the same then, wherever it is asked
	return show(q, now)
}

// show answers with the account.
func (h *Handler) show(q *call.Call, now account.Snapshot) call.Answer {
	return call.JSON(http.StatusOK, accountOf(&Account{Cliente: q.Cliente, Snapshot: now, Owner: h.Node, Epoch: q.Epoch.String()}))
}

// refuseOrder refuses an order that was not carried out, as far as is known.
func refuseOrder(q *call.Call, err error) call.Answer {
	switch {
	case rowOf(err).code == nil:
		return RefuseError(q, err)
	case errors.Is(err, account.ErrDeleted):
		return q.Refuse(codes.SessionNotFound)
	case errors.Is(err, context.DeadlineExceeded): // it may have been stored
		return q.Refuse(codes.OutcomeUnknown, "The order was not confirmed in time - repeat it")
	case errors.Is(err, account.ErrStoreUnavailable):
		return q.Refuse(codes.StoreUnavailable, "Credential store unavailable, order not carried out, or not to its end - retry")
	case errors.Is(err, account.ErrBusy):
		return q.Refuse(codes.SessionBusy, "Another order of this account is being carried out - retry")
	}
	return q.Refuse(codes.OrderFailed, err.Error())
}

// Account is an account as any node can tell of it.
type Account struct {
	Cliente ownership.Cliente
	account.Snapshot
	Owner string // node; "": nobody
	Epoch string // of the owner, "" where there is none
}

// List answers GET /sessions. next is the cursor of what follows, "" where nothing does.
func List(accounts []Account, next string) call.Answer {
	bodies := make([]accountBody, len(accounts))
	for i := range accounts {
		bodies[i] = accountOf(&accounts[i])
	}
	return call.JSON(http.StatusOK, struct {
		Sessions []accountBody `json:"sessions"`
		Next     *string       `json:"next_cursor"`
	}{bodies, rest.OrNull(next)})
}

// oneBody is an account with what of it waits.
type oneBody struct {
	accountBody
	Pairing  pairingBody `json:"pairing"`
	Queue    queueBody   `json:"queue"`
	Webhooks fatesBody   `json:"webhooks"`
}

type pairingBody struct {
	Method  string  `json:"method"` // qr, code, passkey
	Stage   string  `json:"stage"`  // none, waiting, code; of a passkey challenge, confirm
	Expires *string `json:"expires_at"`
}

type queueBody struct {
	Events int `json:"events"` // that a webhook has not had
	Sends  int `json:"sends"`  // that WhatsApp has not acknowledged
}

type fatesBody struct {
	Disabled int `json:"disabled"`
	Dead     int `json:"dead"` // events that a webhook was not given in the end
}

// One answers GET /session.
func One(a *Account, q account.Queues) call.Answer {
	p := pairingBody{Method: "qr", Stage: "none"}
	switch {
	case a.State == account.Initializing, a.Pairing.Stage == account.StageLinking:
		p.Stage = "waiting"
	case a.State == account.QRRequired && a.Pairing.Method != "":
		p.Method, p.Stage, p.Expires = a.Pairing.Method, cmp.Or(a.Pairing.Stage, "code"), rest.TimeOrNull(a.Pairing.Expires)
	case a.State == account.QRRequired:
		p.Stage, p.Expires = "code", rest.TimeOrNull(a.QRExpires)
	}
	return call.JSON(http.StatusOK, oneBody{accountOf(a), p, queueBody{q.Events, q.Sends}, fatesBody{q.DisabledWebhooks, q.DeadLetters}})
}

// Sessions are all accounts, whoever owns them, as the credential store and etcd's view have them: no other node is asked.
type Sessions interface {
	// List returns up to limit accounts above the cliente after for which want returns true, in order, and the cliente after which
	// to go on; 0: there are no more.
	List(
		ctx context.Context, after ownership.Cliente, limit int, want func(*Account) bool,
	) (found []Account, next ownership.Cliente, err error)
	// Get returns one account with what of it waits, and false where there is none.
	Get(ctx context.Context, c ownership.Cliente) (Account, account.Queues, bool, error)
}

// ListSessions answers GET /sessions.
func (h *Handler) ListSessions(ctx context.Context, q *call.Call) call.Answer {
	all := h.Sessions()
	if all == nil {
		return rest.RefuseError(h.Log, q, rest.ErrStarting)
	}
	limit, cursor, err := rest.Page(q, true)
	if err != nil {
		return rest.RefuseError(h.Log, q, err)
	}
	state, owner := q.Arg("state"), q.Arg("owner")
	if state != "" && !account.State(state).IsKnown() {
		return q.Refuse(codes.InvalidRequest, "state must be one that accounts have, as READY")
	}
	found, next, err := all.List(ctx, ownership.Cliente(cursor), limit, func(a *Account) bool {
		return !a.IsGuess() && (state == "" || state == string(a.State)) && (owner == "" || owner == a.Owner)
	})
	if err != nil {
		return rest.RefuseError(h.Log, q, err)
	}
	more := ""
	if next != 0 {
		more = strconv.FormatInt(int64(next), 10)
	}
	return List(found, more)
}

// ShowSession answers GET /session, and begins nothing for the account.
func (h *Handler) ShowSession(ctx context.Context, q *call.Call) call.Answer {
	all := h.Sessions()
	if all == nil {
		return rest.RefuseError(h.Log, q, rest.ErrStarting)
	}
	one, waits, known, err := all.Get(ctx, q.Cliente)
	switch {
	case err != nil:
		return rest.RefuseError(h.Log, q, err)
	case !known:
		return q.Refuse(codes.SessionNotFound)
	}
	return One(&one, waits)
}

// OrderKnown has the owner of an account that exists carry out an order: it makes none.
func (h *Handler) OrderKnown(ctx context.Context, q *call.Call) call.Answer {
	ctx, cancel := context.WithTimeout(ctx, h.StoreTimeout)
	defer cancel()
	known, err := h.Known(ctx, q.Cliente)
	switch {
	case err != nil:
		return q.Refuse(codes.StoreUnavailable)
	case !known:
		return q.Refuse(codes.SessionNotFound)
	}
	return h.Ask(q)
}

// deleteKnown answers DELETE /session. Settings may be there before the account is, and go with its deletion.
func (h *Handler) deleteKnown(ctx context.Context, q *call.Call) call.Answer {
	var a call.Answer
	if h.IsOwned(q.Cliente) { // its owner may not know that it is deleted
		a = h.Ask(q)
	} else {
		a = h.OrderKnown(ctx, q)
	}
	if store := h.Stores().Settings; a.Status == http.StatusNotFound && store != nil {
		if were, err := store.DeleteSettings(ctx, q.Cliente); err == nil && were {
			return call.NoContent
		}
	}
	return a
}
