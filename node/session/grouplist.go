package session

import (
	"context"
	"errors"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/groupchat"
)

// maxRosters is how many answers with the members of many groups a node reads at once. Each takes up to 45 MB meanwhile.
const maxRosters = 2

// ListGroups reads a page of the account's groups. Errors are those of askGroups.
func (s *Session) ListGroups(ctx context.Context, c *account.ListGroups) error {
	page, err := s.lister.Page(ctx, c)
	if err != nil {
		return err
	}
	c.Groups, err = s.seen(ctx, page)
	return err
}

// groupLine implements groupchat.Line.
type groupLine struct{ *Session }

// List asks for all groups.
func (l groupLine) List(ctx context.Context) ([]groupchat.Group, error) {
	answer, err := l.askGroups(ctx, types.GroupServerJID, groupchat.ListQuery())
	if err != nil {
		return nil, err
	}
	return groupchat.ReadMany(answer)
}

// Describe asks for groups with their members.
func (l groupLine) Describe(ctx context.Context, ids []string) ([]groupchat.Group, error) {
	if len(ids) > 1 {
		answer, err := l.askGroups(ctx, types.GroupServerJID, groupchat.ManyQuery(ids))
		if err != nil {
			return nil, err
		}
		return groupchat.ReadMany(answer)
	}
	jid, err := types.ParseJID(ids[0])
	if err != nil {
		return nil, err
	}
	row, err := l.groupRow(ctx, jid)
	switch {
	case errors.Is(err, account.ErrNotInGroup), errors.Is(err, account.ErrGroupUnknown): // the account has left it since it was listed
		return []groupchat.Group{groupchat.Gone(ids[0])}, nil
	case err != nil:
		return nil, err
	}
	return []groupchat.Group{groupchat.Read(row)}, nil
}

// manyNumbers is implemented by a store that resolves many LIDs in one query. The members of groups are thousands.
type manyNumbers interface {
	// GetManyPNsForLIDs returns the phone numbers of those LIDs whose number the account knows.
	GetManyPNsForLIDs(ctx context.Context, lids []types.JID) (map[types.JID]types.JID, error)
}

// seen returns groups with their people as far as the account may see them.
func (s *Session) seen(ctx context.Context, groups []groupchat.Group) ([]account.Group, error) {
	client, err := s.present()
	if err != nil {
		return nil, s.groupsError(err)
	}
	who, err := peopleOf(ctx, client, groups)
	if err != nil {
		return nil, s.checkError(err)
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
	return manyPeople(ctx, client, lids, pns)
}

// manyPeople is like people, but resolves exactly these LIDs and phone numbers, however many they are.
func manyPeople(ctx context.Context, client *whatsmeow.Client, lids, pns []types.JID) (payload.People, error) {
	who := people(ctx, client)
	known, err := client.Store.LIDs.GetManyLIDsForPNs(ctx, pns)
	if err != nil {
		return who, err
	}
	numbers := make(map[types.JID]types.JID)
	if many, ok := client.Store.LIDs.(manyNumbers); ok {
		if numbers, err = many.GetManyPNsForLIDs(ctx, lids); err != nil {
			return who, err
		}
	} else {
		for _, lid := range lids {
			if numbers[lid], err = client.Store.LIDs.GetPNForLID(ctx, lid); err != nil {
				return who, err
			}
		}
	}
	who.Other = func(jid types.JID) types.JID {
		if jid.Server == types.HiddenUserServer {
			return numbers[jid]
		}
		return known[jid]
	}
	return who, nil
}
