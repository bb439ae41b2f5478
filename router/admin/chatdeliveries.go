package admin

import (
	"context"
	"net/http"
	"slices"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/events/chats"
	"session-manager/node/events/webhook"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// maxTracedMessages is how many of a chat's latest messages are searched for failed deliveries.
const maxTracedMessages = 1000

// traceBody is the JSON form of a message's state at one webhook.
type traceBody struct {
	MessageID   string                `json:"message_id"`
	WebhookID   string                `json:"webhook_id"`
	URL         string                `json:"url"`
	AllAccounts bool                  `json:"all_accounts"`
	Active      bool                  `json:"active"`
	State       account.DeliveryState `json:"state"`
	EventID     string                `json:"event_id,omitempty"`
	Tries       int                   `json:"tries,omitempty"`
	Reason      string                `json:"reason,omitempty"`
	ExcludedBy  string                `json:"excluded_by,omitempty"`
}

func traceBodyOf(messageID string, t *webhook.Trace) traceBody {
	w := t.To
	b := traceBody{
		MessageID: messageID, WebhookID: w.ID, URL: webhookBodyOf(w).URL, AllAccounts: w.Cliente == 0,
		Active: w.Enabled && !w.Paused && !w.Suspended, State: t.State, EventID: t.EventID, Tries: t.Tries, Reason: t.Reason,
		ExcludedBy: t.ExcludedBy,
	}
	if t.State == account.DeliveryWaiting && b.Reason == "" {
		b.Reason = w.LastError
	}
	return b
}

// ChatDeliveries handles GET /chats/{chat}/deliveries.
func (q *WebhookRequest) ChatDeliveries(ctx context.Context) (resp call.Response, err error) {
	named, err := q.chat(q.Arg("chat"))
	if err != nil {
		return q.Reject(codes.InvalidRecipient, err.Error()), nil
	}
	if q.log == nil {
		return resp, rest.ErrStarting
	}
	if _, err := q.log.CatchUp(ctx, q.Cliente); err != nil {
		return resp, err
	}
	chat, err := chats.Reader{Log: q.log}.Addresses(ctx, q.Cliente, named)
	if err != nil {
		return resp, err
	}

	read := q.failuresIn
	if q.HasArg("message_id") {
		read = q.traceMessage
	}
	list, err := read(ctx, chat, q.Grant == nil || q.Grant.All)
	return call.JSON(http.StatusOK, struct {
		Deliveries []traceBody `json:"deliveries"`
	}{append([]traceBody{}, list...)}), err
}

// traceMessage returns the states of the message that GET /messages/{id} would find.
func (q *WebhookRequest) traceMessage(ctx context.Context, chat address.Chat, withGlobal bool) (list []traceBody, err error) {
	id := q.Arg("message_id")
	found, err := q.log.MessagesWithID(ctx, q.Cliente, id)
	if err != nil {
		return nil, err
	}

	var events []account.Event
	if i := slices.IndexFunc(found, func(m account.IndexedMessage) bool { return slices.Contains(chat, m.Chat) }); i >= 0 {
		if events, err = q.log.EventsAt(ctx, q.Cliente, []int64{found[i].Sequence}); err != nil {
			return nil, err
		}
	}
	if len(events) == 0 {
		return nil, errNoMessage
	}

	traces, err := q.deliveries.Trace(ctx, q.Cliente, withGlobal, events[0])
	for _, t := range traces {
		list = append(list, traceBodyOf(id, &t))
	}
	return list, err
}

var errNoMessage = codes.MessageNotFound.New("message not found")

// failuresIn returns the failed deliveries of a chat's latest messages.
func (q *WebhookRequest) failuresIn(ctx context.Context, chat address.Chat, withGlobal bool) (list []traceBody, err error) {
	end, _ := chats.ParseCursor("") // can't fail
	var sequences []int64
	for _, jid := range chat {
		places, err := q.log.PlacesBefore(ctx, q.Cliente, jid, end, maxTracedMessages)
		if err != nil {
			return nil, err
		}
		for _, p := range places {
			sequences = append(sequences, p.Sequence)
		}
	}

	traces, err := q.deliveries.Failures(ctx, q.Cliente, withGlobal, sequences)
	if err != nil {
		return nil, err
	}
	bySequence := make(map[int64][]*webhook.Trace)
	for _, t := range traces {
		for _, sequence := range t.Events {
			bySequence[sequence] = append(bySequence[sequence], &t)
		}
	}

	failed := slices.DeleteFunc(sequences, func(sequence int64) bool { return bySequence[sequence] == nil })
	messages, _, err := chats.Reader{Log: q.log}.Load(ctx, q.Cliente, failed)
	for _, m := range messages {
		for _, t := range bySequence[m.Sequence] {
			list = append(list, traceBodyOf(m.ID, t))
		}
	}
	return list, err
}
