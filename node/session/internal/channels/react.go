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

// react sets or removes the account's reaction to a post. whatsmeow doesn't report WhatsApp's acknowledgement, so react first checks for
// the known causes of a rejection. Afterward, the response to a query shows that the connection has carried the reaction.
func (s Service) react(ctx context.Context, channel types.JID, m *account.Message) (account.Sent, error) {
	emoji := normalizeReaction(m.Change.Emoji)
	if err := send.CheckEmoji(emoji); err != nil {
		return account.Sent{}, err
	}
	parsed, err := strconv.ParseInt(m.Change.Of.ID, 10, 32)
	serverID := int(parsed)
	if err != nil || serverID <= 0 {
		return account.Sent{}, fmt.Errorf("%w: in a channel, the path must contain the post's server_id", account.ErrInvalidMessage)
	}
	return s.sendOnce(ctx, channel, m, func(request *keyed.Request, id types.MessageID, p progress) (account.Sent, error) {
		if err := s.checkReaction(ctx, channel, serverID, emoji); err != nil {
			return account.Sent{}, err
		}
		err := s.Sender.InTurn(ctx, m, func() error {
			if err := p.begin(ctx, request); err != nil {
				return err
			}
			return s.change(ctx, func(ctx context.Context, client *whatsmeow.Client) error {
				if err := client.NewsletterSendReaction(ctx, channel, serverID, emoji, id); err != nil {
					return err
				}
				_, err := client.GetNewsletterMessages(ctx, channel, &whatsmeow.GetNewsletterMessagesParams{Count: 1})
				if err != nil {
					return fmt.Errorf("confirm the reaction: %v", err) // not wrapped, because the outcome is unknown whatever the cause
				}
				return nil
			})
		})
		return account.Sent{Timestamp: time.Now().UTC()}, err
	})
}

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
