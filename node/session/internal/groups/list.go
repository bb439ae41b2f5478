package groups

import (
	"context"
	"errors"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/groupchat"
)

// MaxConcurrentLists is how many answers with the members of many groups a node reads at once. Each takes up to 45 MB meanwhile.
const MaxConcurrentLists = 2

// ListGroups reads a page of the account's groups. Errors are those of askGroups.
func (s *Service) ListGroups(ctx context.Context, c *account.ListGroups) error {
	page, err := s.lister.Page(ctx, c)
	if err != nil {
		return err
	}
	c.Groups, err = s.seen(ctx, page)
	return err
}

// List queries WhatsApp for all groups. With Describe, it implements groupchat.Line.
func (s *Service) List(ctx context.Context) ([]groupchat.Group, error) {
	answer, err := s.askGroups(ctx, types.GroupServerJID, groupchat.ListQuery())
	if err != nil {
		return nil, err
	}
	return groupchat.ReadMany(answer)
}

// Describe asks for groups with their members.
func (s *Service) Describe(ctx context.Context, ids []string) ([]groupchat.Group, error) {
	if len(ids) > 1 {
		answer, err := s.askGroups(ctx, types.GroupServerJID, groupchat.ManyQuery(ids))
		if err != nil {
			return nil, err
		}
		return groupchat.ReadMany(answer)
	}
	jid, err := types.ParseJID(ids[0])
	if err != nil {
		return nil, err
	}
	row, err := s.groupRow(ctx, jid)
	switch {
	case errors.Is(err, account.ErrNotInGroup), errors.Is(err, account.ErrGroupUnknown): // the account has left it since it was listed
		return []groupchat.Group{groupchat.Gone(ids[0])}, nil
	case err != nil:
		return nil, err
	}
	return []groupchat.Group{groupchat.Read(row)}, nil
}

// seen returns groups with their people as far as the account may see them.
func (s *Service) seen(ctx context.Context, groups []groupchat.Group) ([]account.Group, error) {
	client, err := s.conn.CurrentClient()
	if err != nil {
		return nil, s.groupsError(err)
	}
	who, err := peopleOf(ctx, client, groups)
	if err != nil {
		return nil, s.conn.CheckError(err)
	}
	seen := make([]account.Group, len(groups))
	for i := range groups {
		seen[i] = groups[i].For(who)
	}
	return seen, nil
}

// peopleOf is like people, for the members of groups: it asks the store for all addresses that WhatsApp has left out at once.
func peopleOf(ctx context.Context, client *whatsmeow.Client, groups []groupchat.Group) (payload.People, error) {
	lids, pns := groupchat.Unnamed(groups)
	return addr.ManyPeople(ctx, client, lids, pns)
}
