package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"session-manager/node/account"
	"session-manager/node/events/chats"
	"session-manager/node/ownership"
	"session-manager/router/api"
)

// Prepare completes a request with what the store knows about its recipient, whom the caller has named by jids. It sets Chat, IsReply and
// the author of a quoted message, so the request's hash must have been computed already. It returns all addresses of the recipient.
func (s Stores) Prepare(
	ctx context.Context, base *api.Handler, c ownership.Cliente, r *account.OutboxRequest, jids []string,
) (_ []string, err error) {
	if !api.IsGroupJID(jids[0]) {
		if jids, err = s.allAddresses(ctx, base, c, jids); err != nil {
			return nil, err
		}
		if r.IsReply, err = s.isReply(ctx, c, r, jids); err != nil {
			return nil, err
		}
	}

	r.Chat = account.ChatKey(jids)
	return jids, addQuotedAuthor(ctx, base, c, jids, r.Message.ReplyTo)
}

// allAddresses adds a person's other addresses to jids. The result is the same whether the caller named the person by LID or by number, so
// that their items share a chat.
func (s Stores) allAddresses(ctx context.Context, base *api.Handler, c ownership.Cliente, jids []string) ([]string, error) {
	known, err := s.Addresses.BothAddresses(ctx, c, jids)
	for _, jid := range known {
		if !slices.Contains(jids, jid) {
			forms, _ := base.Chat(jid) // the store knows only the national form that WhatsApp uses
			jids = append(jids, forms...)
		}
	}
	return jids, err
}

// addQuotedAuthor fills in the author of the message that an item replies to, because that message may expire before the item is due.
// quoted may be nil.
func addQuotedAuthor(ctx context.Context, base *api.Handler, c ownership.Cliente, chat []string, quoted *account.Reference) error {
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
	if jids, err := base.Chat(message.From); err == nil && !api.IsGroupJID(jids[0]) {
		quoted.Sender = message.From
	}
	return nil
}
