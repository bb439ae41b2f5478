package outbox

import (
	"cmp"
	"context"

	"session-manager/node/account"
	"session-manager/node/batches"
	"session-manager/node/ownership"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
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

	// These fields are null for a key without the scope read.
	Content      *contentBody `json:"content"`
	AckName      *string      `json:"ack_name"`
	AnsweredAt   *string      `json:"answered_at"`
	OptedOutAt   *string      `json:"opted_out_at"`
	Phone        *string      `json:"phone"`
	Name         *string      `json:"name"`
	CallbackData *string      `json:"callback_data"`
	SentAt       *string      `json:"sent_at"`
	SentBy       *string      `json:"sent_by"` // also null for a key that is limited to chats
	Answer       *string      `json:"answer"`
	ReplacedBy   *string      `json:"replaced_by"`

	// Only the response to POST /outbox has these fields.
	Warning       string `json:"warning,omitempty"`
	NumberWarning string `json:"number_warning,omitempty"`
}

type contentBody struct {
	Type     string  `json:"type"`
	Text     *string `json:"text"`
	Caption  *string `json:"caption"`
	Filename *string `json:"filename"`
}

// describe returns the JSON form of one item, with its content and results if the caller may read them. After an error, the body has the
// stored fields.
func (h *handler) describe(ctx context.Context, req *call.Request, stores Stores, stored *account.OutboxItem) (itemBody, error) {
	item := batches.Item{OutboxItem: *stored}
	var readErr error
	if req.HasScope(keys.Read) {
		item, readErr = stores.Reports.Describe(ctx, req.Cliente, *stored)
	}

	body, err := h.newRenderer(req, stores).render(ctx, &item)
	return body, cmp.Or(readErr, err)
}

// logIncomplete logs an error that leaves a response incomplete. The request has taken effect, so its response must not be an error.
func (h *handler) logIncomplete(req *call.Request, err error) {
	if err != nil {
		h.api.Log.Warn("reading the details of an outbox item failed", "cliente", req.Cliente, "err", err, "request_id", req.RequestID)
	}
}

// renderer renders the items of one response. It reads the account's state and settings at most once, and only for an unfinished item.
type renderer struct {
	cliente   ownership.Cliente
	canRead   bool
	isLimited bool // the key is limited to chats
	snapshot  func(ctx context.Context, c ownership.Cliente) (account.Snapshot, error)
	reports   Reports

	conditions *account.OutboxConditions // nil until they have been read
}

func (h *handler) newRenderer(req *call.Request, stores Stores) *renderer {
	return &renderer{
		cliente: req.Cliente, canRead: req.HasScope(keys.Read), isLimited: req.Chats != nil,
		snapshot: h.Snapshot, reports: stores.Reports,
	}
}

// render returns the JSON form of an item. After an error, the body is complete except for waiting_for.
func (r *renderer) render(ctx context.Context, item *batches.Item) (itemBody, error) {
	reason, err := r.waitingFor(ctx, &item.OutboxItem)
	body := itemBody{
		ID: item.ID, State: item.State, To: item.To, Tag: rest.OrNull(item.Tag),
		CreatedAt: rest.Time(item.CreatedAt), SendAt: rest.Time(item.SendAt), ExpiresAt: rest.Time(item.ExpiresAt),
		WaitingFor: rest.OrNull(string(reason)), MessageID: rest.OrNull(item.MessageID),
	}
	if item.Error.Code != "" {
		body.Error = &api.ErrorSummary{Code: item.Error.Code, Message: item.Error.Message}
	}
	if !r.canRead {
		return body, err
	}

	if c := item.Content; c.Type != "" {
		body.Content = &contentBody{c.Type, rest.OrNull(c.Text), rest.OrNull(c.Caption), rest.OrNull(c.Filename)}
	}
	if item.MessageID != "" {
		body.AckName = new(item.Ack.String())
	}
	body.AnsweredAt = rest.TimeOrNull(item.AnsweredAt)
	body.Answer = rest.OrNull(item.Answer)
	body.ReplacedBy = rest.OrNull(item.ReplacedBy)
	body.OptedOutAt = rest.TimeOrNull(item.OptedOutAt)
	body.Phone = rest.OrNull(item.Recipient.Phone)
	body.Name = rest.OrNull(item.Recipient.Name)
	body.CallbackData = rest.OrNull(item.Content.CallbackData)
	body.SentAt = rest.TimeOrNull(item.SentAt)
	if !r.isLimited {
		body.SentBy = rest.OrNull(item.SentBy)
	}
	return body, err
}

// waitingFor returns why an item hasn't been sent yet, or "" if it is finished or in flight.
func (r *renderer) waitingFor(ctx context.Context, item *account.OutboxItem) (account.WaitReason, error) {
	if item.State.IsFinal() {
		return "", nil
	}

	if r.conditions == nil {
		snapshot, err := r.snapshot(ctx, r.cliente)
		if err == nil {
			r.conditions, err = r.reports.Conditions(ctx, r.cliente, snapshot)
		}
		if err != nil {
			return "", err
		}
	}
	return r.conditions.WaitOf(item), nil
}
