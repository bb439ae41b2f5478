package groups

import (
	"context"
	"errors"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/groupchat"
)

// MaxConcurrentLists is how many large responses with group members a node reads concurrently. Each takes up to 45 MB.
const MaxConcurrentLists = 2

// ListGroups reads a page of the account's groups. It returns the errors of queryGroups.
func (s *Service) ListGroups(ctx context.Context, c *account.ListGroups) error {
	page, err := s.lister.Page(ctx, c)
	if err != nil {
		return err
	}
	c.Groups, err = s.visibleGroups(ctx, page)
	return err
}

// List queries WhatsApp for all groups. With Describe, it implements groupchat.Source.
func (s *Service) List(ctx context.Context) ([]groupchat.Group, error) {
	start := time.Now()
	resp, err := s.queryGroups(ctx, types.GroupServerJID, groupchat.ListQuery())
	if err != nil {
		return nil, err
	}
	groups, err := groupchat.ReadMany(resp)
	if err == nil {
		_ = s.subjects.Save(ctx, groupchat.Subjects(groups), start) // the store logs a failure, and the list is valid anyway
	}
	return groups, err
}

// Describe queries groups with their members.
func (s *Service) Describe(ctx context.Context, ids []string) ([]groupchat.Group, error) {
	if len(ids) > 1 {
		resp, err := s.queryGroups(ctx, types.GroupServerJID, groupchat.ManyQuery(ids))
		if err != nil {
			return nil, err
		}
		return groupchat.ReadMany(resp)
	}
	jid, err := types.ParseJID(ids[0])
	if err != nil {
		return nil, err
	}
	row, err := s.fetchGroup(ctx, jid)
	switch {
	case errors.Is(err, account.ErrNotInGroup), errors.Is(err, account.ErrGroupUnknown): // the account has left it since it was listed
		return []groupchat.Group{groupchat.Gone(ids[0])}, nil
	case err != nil:
		return nil, err
	}
	return []groupchat.Group{groupchat.Read(row)}, nil
}

// visibleGroups returns groups with the addresses of their members that the account may see.
func (s *Service) visibleGroups(ctx context.Context, groups []groupchat.Group) ([]account.Group, error) {
	client, err := s.conn.CurrentClient()
	if err != nil {
		return nil, s.groupsError(err)
	}
	people, err := peopleOf(ctx, client, groups)
	if err != nil {
		return nil, s.conn.CheckError(err)
	}
	visible := make([]account.Group, len(groups))
	for i := range groups {
		visible[i] = groups[i].For(people)
	}
	return visible, nil
}

// peopleOf is like addr.People for the members of groups. It reads all addresses that WhatsApp has omitted from the
// store in one batch.
func peopleOf(ctx context.Context, client *whatsmeow.Client, groups []groupchat.Group) (payload.People, error) {
	lids, pns := groupchat.MissingAddresses(groups)
	return addr.ManyPeople(ctx, client, lids, pns)
}
