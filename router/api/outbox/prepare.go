package outbox

import (
	"context"
	"encoding/json"
	"errors"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/events/chats"
	"session-manager/node/ownership"
	"session-manager/router/api"
)

// Prepare completes a request with what the store knows about its recipient, whom the caller has named by jids. It sets Chat, Addresses,
// IsReply and the author of a quoted message, so the request's hash must have been computed already. It returns the addresses.
func (s Stores) Prepare(
	ctx context.Context, base *api.Handler, c ownership.Cliente, r *account.OutboxRequest, jids address.Chat,
) (_ address.Chat, err error) {
	if !jids.IsGroup() {
		if jids, err = s.allAddresses(ctx, c, jids); err != nil {
			return nil, err
		}
		if r.IsReply, err = s.isReply(ctx, c, r, jids); err != nil {
			return nil, err
		}
	}

	r.Chat = jids.OutboxKey()
	r.Addresses = jids
	return jids, addQuotedAuthor(ctx, base, c, jids, r.Message.ReplyTo)
}

// allAddresses adds a person's other addresses. The result is the same whether the caller named the person by LID or by number, so that
// their items share a chat.
func (s Stores) allAddresses(ctx context.Context, c ownership.Cliente, named address.Chat) (address.Chat, error) {
	chat, err := s.Addresses.Addresses(ctx, c, named)
	return chat.WithForms(), err
}

// addQuotedAuthor fills in the author of the message that an item replies to, because that message may expire before the item is due.
// quoted may be nil.
func addQuotedAuthor(ctx context.Context, base *api.Handler, c ownership.Cliente, chat address.Chat, quoted *account.Reference) error {
	if quoted == nil || quoted.Sender != "" {
		return nil
	}

	stored, err := chats.Reader{Log: base.ChatLog()}.Message(ctx, c, quoted.ID, chat)
	if err != nil && !errors.Is(err, account.ErrIndexing) {
		return err
	}

	var message struct {
		From string `json:"from"`
	}
	if json.Unmarshal(stored, &message) != nil {
		return nil
	}
	if jids, err := base.Chat(message.From); err == nil && !jids.IsGroup() {
		quoted.Sender = message.From
	}
	return nil
}
