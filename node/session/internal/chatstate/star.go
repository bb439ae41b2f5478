package chatstate

import (
	"context"
	"fmt"
	"slices"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/appsync"
)

// The index of a star is: star, chat, message ID, whether the account wrote the message, author. The author is "0" unless the message is
// another member's in a group.
const (
	starID     = 2
	starMine   = 3
	starAuthor = 4
)

// Star adds or removes the star of a message.
func (s *Service) Star(ctx context.Context, command *account.StarMessage) error {
	c, err := s.resolveChat(ctx, command.Chat)
	if err != nil {
		return err
	}
	author, mine, err := s.Sender.AuthorOf(ctx, c.jid, command.Of)
	if err != nil {
		return err
	}
	isGroup := c.jid.Server == types.GroupServer
	if !mine && !isGroup && !c.people.Same(author, c.jid) {
		return fmt.Errorf("%w: sender must be the account or the other person in the chat", account.ErrInvalidMessage)
	}
	named := c.jid // BuildStar writes "0" for the chat itself
	if isGroup && !mine {
		named = author
	}
	m := appstate.BuildStar(c.jid, named, command.Of.ID, mine, command.Starred).Mutations[0]
	return s.write(ctx, appstate.WAPatchRegularHigh, func(ctx context.Context) ([]appstate.MutationInfo, error) {
		entries, err := s.entriesOf(ctx, c, appstate.WAPatchRegularHigh, appstate.IndexStar, command.Of.ID, digit(mine))
		entries = slices.DeleteFunc(entries, func(e appsync.Entry) bool { // members of a group can use the same ID
			other, ok := chatAt(e.Index, starAuthor)
			return ok && !c.people.Same(other, author)
		})
		return update(m, entries, isStarred), err
	})
}
