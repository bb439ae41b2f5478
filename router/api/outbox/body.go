package outbox

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// itemBody is the JSON form of an item.
type itemBody struct {
	ID         string              `json:"id"`
	State      account.OutboxState `json:"state"`
	To         string              `json:"to"`
	Tag        *string             `json:"tag"`
	CreatedAt  string              `json:"created_at"`
	SendAt     string              `json:"send_at"`
	ExpiresAt  string              `json:"expires_at"`
	WaitingFor *string             `json:"waiting_for"`
	MessageID  *string             `json:"message_id"`
	Error      *api.ErrorSummary   `json:"error"`
}

// renderer renders the items of one response. It reads the account's state and settings at most once, and only for an item that is due.
type renderer struct {
	cliente  ownership.Cliente
	now      time.Time
	canSend  func(ctx context.Context, c ownership.Cliente) (bool, error)
	settings api.SettingsStore

	shared *account.WaitReason // what all due items wait for; nil until it has been read
}

func (h *handler) newRenderer(req *call.Request, stores Stores) *renderer {
	return &renderer{cliente: req.Cliente, now: time.Now(), canSend: h.CanSend, settings: stores.Settings}
}

// render returns the JSON form of an item. After an error, the body is complete except for waiting_for.
func (r *renderer) render(ctx context.Context, item *account.OutboxItem) (itemBody, error) {
	reason, err := r.waitingFor(ctx, item)
	body := itemBody{
		ID: item.ID, State: item.State, To: item.To, Tag: rest.OrNull(item.Tag),
		CreatedAt: rest.Time(item.CreatedAt), SendAt: rest.Time(item.SendAt), ExpiresAt: rest.Time(item.ExpiresAt),
		WaitingFor: rest.OrNull(string(reason)), MessageID: rest.OrNull(item.MessageID),
	}
	if item.Error.Code != "" {
		body.Error = &api.ErrorSummary{Code: item.Error.Code, Message: item.Error.Message}
	}
	return body, err
}

// waitingFor returns why an item hasn't been sent yet, or "" if it is finished or in flight.
func (r *renderer) waitingFor(ctx context.Context, item *account.OutboxItem) (account.WaitReason, error) {
	switch {
	case item.State.IsFinal():
		return "", nil
	case item.SendAt.After(r.now) && item.SendAt.After(item.CreatedAt): // CreatedAt may come from a clock that is ahead of this node's
		return account.WaitSendAt, nil
	case r.shared == nil:
		reason, err := r.readShared(ctx)
		if err != nil {
			return "", err
		}
		r.shared = &reason
	}
	switch {
	case *r.shared == account.WaitAccount, *r.shared == account.WaitSendingHours && !item.IsReply:
		return *r.shared, nil
	case item.WaitingFor == "" && item.State == account.OutboxQueued:
		return account.WaitPace, nil
	}
	return item.WaitingFor, nil
}

// readShared returns what keeps the account from sending any item, or "".
func (r *renderer) readShared(ctx context.Context) (account.WaitReason, error) {
	if ok, err := r.canSend(ctx, r.cliente); err != nil || !ok {
		return account.WaitAccount, err
	}
	set, err := r.settings.Settings(ctx, r.cliente)
	if err != nil || !set.Rules.Hours.NextOpen(r.now).After(r.now) {
		return "", err
	}
	return account.WaitSendingHours, nil
}
