package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
)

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
		Cliente: a.Cliente, State: now.State, Name: orNull(now.Name), Owner: orNull(a.Owner), Epoch: orNull(a.Epoch),
		ConnectedAt: milliseconds(now.ConnectedAt), Desired: account.Running,
	}
	if now.Stopped {
		b.Desired = account.Stopped
	}
	if !now.OfflineSince.IsZero() {
		b.OfflineSince, b.LinkedUntil = milliseconds(now.OfflineSince), milliseconds(now.OfflineSince.Add(account.IdleLimit))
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
		b.Restriction = &restrictionBody{now.Restriction.Code, now.Restriction.Reason, milliseconds(now.Restriction.Since)}
	}
	return b
}

// milliseconds returns a time as RFC 3339 in UTC with milliseconds, and nil for the zero time.
func milliseconds(t time.Time) *string {
	if t.IsZero() {
		return nil
	}
	s := t.UTC().Format("2006-01-02T15:04:05.000Z")
	return &s
}

// Order returns what carries out an order, and shows the account as it is a moment later.
func (h *Handler) Order(order account.Command) Owner {
	return func(ctx context.Context, q *call.Call, s account.Session) call.Answer {
		return h.order(ctx, q, s, order, h.show)
	}
}

// Disconnect answers POST /disconnect, as the newest hub stops a session.
func (h *Handler) Disconnect(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	return h.order(ctx, q, s, &account.Halt{}, func(_ *call.Call, now account.Snapshot) call.Answer {
		return connected(now.State, stateTable[now.State].connected)
	})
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
	}{bodies, orNull(next)})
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
		p.Method, p.Stage, p.Expires = a.Pairing.Method, cmp.Or(a.Pairing.Stage, "code"), milliseconds(a.Pairing.Expires)
	case a.State == account.QRRequired:
		p.Stage, p.Expires = "code", milliseconds(a.QRExpires)
	}
	return call.JSON(http.StatusOK, oneBody{accountOf(a), p, queueBody{q.Events, q.Sends}, fatesBody{q.DisabledWebhooks, q.DeadLetters}})
}
