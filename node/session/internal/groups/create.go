package groups

import (
	"context"
	"errors"
	"fmt"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/groupchat"
)

// CreateGroup creates a group. Repeated under its key, it is the same group: the store has its JID once WhatsApp has answered, and until
// then, or if the owner died meanwhile, WhatsApp knows the group again by a key that is derived from the request's.
func (s *Service) CreateGroup(ctx context.Context, c *account.CreateGroup) error {
	request, err := s.enter(ctx, c.Key, c.BodyHash)
	if err != nil {
		return err
	}
	err = s.createGroup(ctx, c, request)
	request.end(err)
	return err
}

func (s *Service) createGroup(ctx context.Context, c *account.CreateGroup, request *keyedRequest) (err error) {
	var m members
	if m.client, err = s.conn.CurrentClient(); err != nil {
		return s.groupsError(err)
	}
	if m.people, err = s.findPeople(ctx, m.client, c.People); err != nil {
		return err
	}
	switch m.group, err = addr.ParseGroup(request.send.MessageID); {
	case request.send.Done:
		return s.showCreation(ctx, c, m, request.send.Key)
	case err == nil:
		err = halfway(s.resumeCreation(ctx, c, m))
	case !m.some() && !request.stands:
		return account.ErrNotOnWhatsApp // a group of the account alone is of no use
	default: // as nearly always
		err = s.create(ctx, c, &m, request)
	}
	if err != nil || !c.Invite {
		return err
	}
	return s.invite(ctx, request.send.Key, c.Group, c.Results)
}

// create has WhatsApp create the group, and stores its JID.
func (s *Service) create(ctx context.Context, c *account.CreateGroup, m *members, request *keyedRequest) error {
	if err := s.addTokens(ctx, m.people); err != nil {
		return err
	}
	if err := request.store(ctx); err != nil {
		return err
	}
	answer, err := s.setGroups(ctx, types.GroupServerJID, groupchat.CreateQuery(request.send.MessageID, c.GroupSettings, m.people))
	if err != nil {
		return err
	}
	group, row, err := groupchat.ReadCreated(answer)
	if err == nil {
		err = s.store.PutResult(ctx, request.send.Key, group.String())
	}
	if err != nil && !conn.IsOwnershipError(err) {
		err = fmt.Errorf("%w: the group was created: %w", ownership.ErrUnknownOutcome, err)
	}
	if err != nil {
		return err
	}
	if m.group = group; row == nil {
		return halfway(s.resumeCreation(ctx, c, *m))
	}
	return halfway(s.fillCreation(ctx, c, *m, row))
}

// halfway replaces errors that would tell the caller that nothing was done: the group is there.
func halfway(err error) error {
	if errors.Is(err, account.ErrNoAnswer) || errors.Is(err, account.ErrStoreUnavailable) {
		return fmt.Errorf("%w: the group was created: %v", ownership.ErrUnknownOutcome, err)
	}
	return err
}

// resumeCreation goes on where an attempt was cut off that had created the group. What became of the people stood in an answer that is
// lost, so they are added again.
func (s *Service) resumeCreation(ctx context.Context, c *account.CreateGroup, m members) (err error) {
	if c.Results, err = s.changeMembers(ctx, m, "add"); err != nil {
		return err
	}
	groupchat.Settle("add", c.Results)
	c.Group, err = s.ReadGroup(ctx, m.group.String())
	return err
}

// showCreation answers a repeated request with the group as it is now. Nobody is added again who isn't in it any more.
func (s *Service) showCreation(ctx context.Context, c *account.CreateGroup, m members, key string) error {
	c.Replayed = true
	row, err := s.groupRow(ctx, m.group)
	if err != nil {
		return err
	}
	if err := s.fillCreation(ctx, c, m, row); err != nil {
		return err
	}
	return s.findInvitations(ctx, key, c.Group.ID, c.Results)
}

// fillCreation sets the results of c from a <group> node.
func (s *Service) fillCreation(ctx context.Context, c *account.CreateGroup, m members, row *waBinary.Node) (err error) {
	c.Group, err = s.groupOf(ctx, row)
	c.Results = groupchat.Results("add", m.people, row.GetChildren(), m.someone(ctx))
	return err
}
