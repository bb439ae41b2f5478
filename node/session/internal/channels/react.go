package channels

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/keyed"
	"session-manager/node/session/internal/send"
)

// basicReactions are the emoji that a channel with the setting basic allows, as phones send them.
var basicReactions = []string{"👍", "❤️", "😂", "😮", "😢", "🙏"}

// normalizeReaction returns a basic reaction in the form that WhatsApp accepts. Keyboards differ in whether they add a variation selector.
func normalizeReaction(emoji string) string {
	const selector = "\ufe0f"
	for _, basic := range basicReactions {
		if strings.TrimSuffix(basic, selector) == strings.TrimSuffix(emoji, selector) {
			return basic
		}
	}
	return emoji
}

// reaction is the send.Carrier that sets or removes the account's reaction to a post.
type reaction struct {
	*outgoing
	emoji    string
	serverID int
}

// Resolve checks for the known causes of a rejection, because whatsmeow doesn't report WhatsApp's acknowledgement of a reaction.
func (r *reaction) Resolve(ctx context.Context) error {
	r.emoji = normalizeReaction(r.message.Change.Emoji)
	if err := send.CheckEmoji(r.emoji); err != nil {
		return err
	}

	serverID, err := strconv.ParseInt(r.message.Change.Of.ID, 10, 32)
	if err != nil || serverID <= 0 {
		return fmt.Errorf("%w: in a channel, the path must contain the post's server_id", account.ErrInvalidMessage)
	}
	r.serverID = int(serverID)
	return r.checkReaction(ctx, r.channel, r.serverID, r.emoji)
}

func (r *reaction) Build(context.Context, *keyed.Request) error { return nil }

// Transmit follows the reaction with a query, whose response shows that the connection has carried the reaction.
func (r *reaction) Transmit(ctx context.Context, request *keyed.Request) (send.Transmission, error) {
	err := r.change(ctx, func(ctx context.Context, client *whatsmeow.Client) error {
		if err := client.NewsletterSendReaction(ctx, r.channel, r.serverID, r.emoji, r.id(request)); err != nil {
			return err
		}
		if _, err := client.GetNewsletterMessages(ctx, r.channel, &whatsmeow.GetNewsletterMessagesParams{Count: 1}); err != nil {
			return fmt.Errorf("confirm the reaction: %v", err) // not wrapped, because the outcome is unknown whatever the cause
		}
		return nil
	})
	if err == nil {
		err = r.complete(ctx, request, account.Sent{Timestamp: time.Now().UTC()})
	}
	return send.Transmission{MaybeArrived: true}, err
}

func (r *reaction) Explain(_ context.Context, err error) error { return err }

// checkReaction returns ErrPostUnknown or ErrReactionNotAllowed if WhatsApp would reject a reaction.
func (s Service) checkReaction(ctx context.Context, channel types.JID, serverID int, emoji string) error {
	exists := false
	err := s.scanPosts(ctx, channel, serverID+1, 1, func(m *types.NewsletterMessage) bool {
		exists = m.MessageServerID == serverID && m.Message != nil
		return false
	})
	switch {
	case err != nil:
		return err
	case !exists:
		return account.ErrPostUnknown
	case emoji == "":
		return nil
	}
	c, err := s.Read(ctx, channel.String())
	if mode := types.NewsletterReactionsMode(c.Reactions); mode == types.NewsletterReactionsModeNone ||
		mode == types.NewsletterReactionsModeBasic && !slices.Contains(basicReactions, emoji) {
		return account.ErrReactionNotAllowed
	}
	return err
}
