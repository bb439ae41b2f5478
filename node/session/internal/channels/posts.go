package channels

import (
	"cmp"
	"context"
	"slices"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// maxPage is the largest number of posts that one query requests.
const maxPage = 100

// ListPosts returns a page of a channel's posts. It leaves out deleted ones.
func (s Service) ListPosts(ctx context.Context, c *account.ListPosts) error {
	channel, err := parseID(c.ID)
	if err != nil {
		return err
	}
	c.Posts, c.Next = nil, 0
	last := 0
	return s.scanPosts(ctx, channel, c.Before, c.Limit+1, func(m *types.NewsletterMessage) bool {
		post := payload.ListedPost(channel, m)
		switch {
		case post == nil:
		case len(c.Posts) == c.Limit:
			c.Next = last
		default:
			c.Posts, last = append(c.Posts, post), m.MessageServerID
		}
		return c.Next == 0
	})
}

// scanPosts calls visit with the posts before a server ID, newest first, until it returns false. A before of 0 starts with the newest
// post. expected is how many posts visit probably needs. Only an empty page ends the scan, because WhatsApp's page size isn't known.
func (s Service) scanPosts(ctx context.Context, channel types.JID, before, expected int, visit func(*types.NewsletterMessage) bool) error {
	for count := min(expected, maxPage); ; count = maxPage {
		var page []*types.NewsletterMessage
		err := s.query(ctx, func(ctx context.Context, client *whatsmeow.Client) (err error) {
			page, err = client.GetNewsletterMessages(ctx, channel, &whatsmeow.GetNewsletterMessagesParams{Count: count, Before: before})
			return err
		})
		page = slices.DeleteFunc(page, func(m *types.NewsletterMessage) bool { // guarantees that the scan advances
			return m.MessageServerID <= 0 || before != 0 && m.MessageServerID >= before
		})
		if err != nil || len(page) == 0 {
			return err
		}
		slices.SortFunc(page, func(a, b *types.NewsletterMessage) int { return cmp.Compare(b.MessageServerID, a.MessageServerID) })
		for _, m := range page {
			if !visit(m) {
				return nil
			}
		}
		before = page[len(page)-1].MessageServerID
	}
}
