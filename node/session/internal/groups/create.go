package groups

import (
	"cmp"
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
	"session-manager/node/session/internal/keyed"
)

// CreateGroup creates a group or a community. A retry with the same key returns the same group. The store has the group's JID once
// WhatsApp has responded. Before that, or if the owner crashed in between, WhatsApp recognizes the retry by a key that is derived from the
// request's.
func (s *Service) CreateGroup(ctx context.Context, c *account.CreateGroup) error {
	return s.keyed.Run(ctx, c.Key, c.BodyHash, func(request *keyed.Request) error { return s.createGroup(ctx, c, request) })
}

func (s *Service) createGroup(ctx context.Context, c *account.CreateGroup, request *keyed.Request) (err error) {
	var m members
	if m.client, err = s.conn.CurrentClient(); err != nil {
		return s.groupsError(err)
	}
	if m.people, err = s.findPeople(ctx, m.client, c.People); err != nil {
		return err
	}
	switch m.group, err = addr.ParseGroup(request.MessageID); {
	case request.Acked:
		return s.replayCreation(ctx, c, m, request.Key)
	case err == nil:
		err = afterCreation(s.resumeCreation(ctx, c, m))
	default: // the common case
		_, err = s.addPeople(ctx, m.people, func(rejection error) ([]account.MemberResult, error) {
			if len(m.people) > 0 && !m.anyRemain() && !request.Duplicate { // a group with only the account in it is useless
				return nil, cmp.Or(rejection, account.ErrNotOnWhatsApp)
			}
			err := s.create(ctx, c, &m, request)
			return c.Results, err
		})
	}
	if err != nil || !c.Invite {
		return err
	}
	return s.invite(ctx, request.Key, c.APIKey, c.SentBy, c.Group, c.Results)
}

// create asks WhatsApp to create the group, and stores its JID.
func (s *Service) create(ctx context.Context, c *account.CreateGroup, m *members, request *keyed.Request) error {
	if err := request.Put(ctx); err != nil {
		return err
	}
	resp, err := s.sendCreation(ctx, c, request.MessageID, m.people)
	if err != nil {
		return err
	}
	group, row, err := groupchat.ReadCreated(resp)
	if err == nil {
		err = request.PutResult(ctx, group.String())
	}
	if err != nil && !conn.IsOwnershipError(err) {
		err = fmt.Errorf("%w: the group was created: %w", ownership.ErrUnknownOutcome, err)
	}
	if err != nil {
		return err
	}
	if m.group = group; row == nil || c.IsCommunity { // the response describes a community only in part
		return afterCreation(s.resumeCreation(ctx, c, *m))
	}
	return afterCreation(s.fillCreation(ctx, c, *m, row))
}

// sendCreation sends the query that creates the group. key is the one by which WhatsApp recognizes a retry.
func (s *Service) sendCreation(
	ctx context.Context, c *account.CreateGroup, key string, people []groupchat.Candidate,
) (*waBinary.Node, error) {
	if c.IsCommunity {
		return s.mutateGroups(ctx, types.GroupServerJID, groupchat.CreateCommunityQuery(key, c.GroupSettings))
	}
	if c.Community == "" {
		return s.mutateGroups(ctx, types.GroupServerJID, groupchat.CreateQuery(key, c.GroupSettings, people, types.EmptyJID))
	}
	community, err := addr.ParseGroup(c.Community)
	if err != nil {
		return nil, err
	}
	resp, err := s.mutateGroups(ctx, types.GroupServerJID, groupchat.CreateQuery(key, c.GroupSettings, people, community))
	return resp, s.explainCommunityRejection(ctx, community, err)
}

// afterCreation turns errors that imply that nothing was done into ErrUnknownOutcome, because the group exists.
func afterCreation(err error) error {
	if errors.Is(err, account.ErrNoResponse) || errors.Is(err, account.ErrStoreUnavailable) {
		return fmt.Errorf("%w: the group was created: %v", ownership.ErrUnknownOutcome, err)
	}
	return err
}

// resumeCreation continues an interrupted attempt that had already created the group. The results for the members were
// in the lost response, so it adds them again.
func (s *Service) resumeCreation(ctx context.Context, c *account.CreateGroup, m members) (err error) {
	if c.Results, err = s.changeMembers(ctx, m, "add"); err != nil {
		return err
	}
	groupchat.IgnoreAlreadyApplied("add", c.Results)
	c.Group, err = s.ReadGroup(ctx, m.group.String())
	return err
}

// replayCreation responds to a repeated request with the group's current state. It doesn't add people who have left
// since.
func (s *Service) replayCreation(ctx context.Context, c *account.CreateGroup, m members, key string) error {
	c.Replayed = true
	row, err := s.fetchGroup(ctx, m.group)
	if err != nil {
		return err
	}
	if err := s.fillCreation(ctx, c, m, row); err != nil {
		return err
	}
	return s.explainAbsences(ctx, key, m, c.Results)
}

// fillCreation sets the results of c from a <group> node.
func (s *Service) fillCreation(ctx context.Context, c *account.CreateGroup, m members, row *waBinary.Node) (err error) {
	c.Group, err = s.parseGroup(ctx, row)
	c.Results = groupchat.Results("add", m.people, row.GetChildren(), m.personIDFunc(ctx))
	return err
}
