package groups

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"
	"golang.org/x/sync/errgroup"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/groupchat"
	"session-manager/node/session/internal/keyed"
	"session-manager/node/session/internal/resolve"
)

// maxConcurrentLookups is how many people of one request are looked up concurrently. It matches the batch size of a
// lookup query.
const maxConcurrentLookups = 50

// ChangeMembers adds, removes, promotes or demotes people in a group, in one query. If an earlier attempt with the same
// key may have been applied, people who are already in the requested state count as changed. If it has completed,
// nothing is changed again.
func (s *Service) ChangeMembers(ctx context.Context, c *account.ChangeMembers) error {
	return s.keyed.Run(ctx, c.Key, c.BodyHash, func(request *keyed.Request) error { return s.changeAndInvite(ctx, c, request) })
}

func (s *Service) changeAndInvite(ctx context.Context, c *account.ChangeMembers, request *keyed.Request) error {
	m, err := s.findMembers(ctx, c.ID, c.People)
	if err != nil {
		return err
	}
	if request.Acked {
		return s.replayMembers(ctx, c, m, request.Key)
	}
	var group account.Group
	if c.Invite { // an invitation has the group's name
		if group, err = s.ReadGroup(ctx, c.ID); err != nil {
			return err
		}
	}
	if err := request.Put(ctx); err != nil {
		return err
	}
	if c.Results, err = s.changeMembers(ctx, m, c.Action); err != nil {
		return err
	}
	if request.Duplicate {
		groupchat.IgnoreAlreadyApplied(c.Action, c.Results)
	}
	if !c.Invite {
		return nil
	}
	return s.invite(ctx, request.Key, c.APIKey, c.SentBy, group, c.Results)
}

// replayMembers responds to a repeated request with the current state of each person. It doesn't add people who have
// left since.
func (s *Service) replayMembers(ctx context.Context, c *account.ChangeMembers, m members, key string) error {
	row, err := s.fetchGroup(ctx, m.group)
	if err != nil {
		return err
	}

	c.Replayed = true
	c.Results = groupchat.CurrentResults(c.Action, m.people, row.GetChildren(), m.personIDFunc(ctx))
	if c.Action != "add" {
		return nil
	}
	return s.explainAbsences(ctx, key, m, c.Results)
}

// DecideRequests approves or rejects requests to join a group.
func (s *Service) DecideRequests(ctx context.Context, c *account.DecideRequests) error {
	m, err := s.findMembers(ctx, c.ID, c.People)
	if err != nil {
		return err
	}
	action := "reject"
	if c.Approve {
		action = "approve"
	}
	c.Results, err = s.mutateMembers(ctx, m, action, groupchat.DecisionQuery(action, m.people, m.byNumber))
	return err
}

// members holds the people that a group request names.
type members struct {
	client   *whatsmeow.Client
	group    types.JID
	people   []groupchat.Candidate
	byNumber bool // the group addresses its members by phone number
}

func (s *Service) changeMembers(ctx context.Context, m members, action string) ([]account.MemberResult, error) {
	change := func(error) ([]account.MemberResult, error) {
		return s.mutateMembers(ctx, m, action, groupchat.MembersQuery(action, m.people, m.byNumber))
	}
	if action == "add" {
		return s.addPeople(ctx, m.people, change)
	}
	return change(nil)
}

// mutateMembers sends a query that changes members, unless all of them are skipped, and returns the result for
// each.
func (s *Service) mutateMembers(ctx context.Context, m members, action string, query waBinary.Node) ([]account.MemberResult, error) {
	var rows []waBinary.Node
	if m.anyRemain() {
		resp, err := s.mutateGroups(ctx, m.group, query)
		s.rosters.Invalidate(m.group) // the next send must fetch the members, because it may precede WhatsApp's notification
		if err != nil {
			return nil, s.explainRejection(ctx, m.group, err)
		}
		rows = groupchat.Rows(resp, action)
	}
	return groupchat.Results(action, m.people, rows, m.personIDFunc(ctx)), nil
}

// anyRemain reports whether any of the people is not skipped.
func (m *members) anyRemain() bool {
	return slices.ContainsFunc(m.people, func(p groupchat.Candidate) bool { return p.Skipped == "" })
}

// personIDFunc returns a function that describes a person with the addresses that the account may see.
func (m *members) personIDFunc(ctx context.Context) func(jid, other types.JID) address.Person {
	return func(jid, other types.JID) address.Person { return addr.People(ctx, m.client).Identify(jid, other) }
}

// findMembers resolves the people that a group request names. It returns the errors of queryGroups and findPeople.
func (s *Service) findMembers(ctx context.Context, group string, names []string) (m members, err error) {
	if m.group, err = addr.ParseGroup(group); err != nil {
		return m, err
	}
	if m.client, err = s.conn.CurrentClient(); err != nil {
		return m, s.groupsError(err)
	}
	// This also stores the members' addresses, so that they need no lookup.
	err = s.rosters.Prepare(ctx, m.client, m.group)
	if err != nil && !errors.Is(err, account.ErrAdminsOnly) && !errors.Is(err, account.ErrCommunityHasNoChat) {
		return m, s.groupsError(err)
	}
	m.byNumber = resolve.UsesPhoneNumbers(m.client, m.group)
	m.people, err = s.findPeople(ctx, m.client, names)
	return m, err
}

// findPeople resolves people like the recipients of messages. It marks those who aren't on WhatsApp as skipped.
func (s *Service) findPeople(ctx context.Context, client *whatsmeow.Client, names []string) ([]groupchat.Candidate, error) {
	found := make([]groupchat.Candidate, len(names))
	jids := make([]types.JID, len(names))
	for i, name := range names {
		jid, err := addr.ParseRecipient(name)
		if err == nil && jid.Server == types.GroupServer {
			err = fmt.Errorf("%w: %q is a group", account.ErrInvalidRecipient, name)
		}
		if err != nil {
			return nil, err
		}
		found[i].JID = jid
		jids[i] = jid
	}
	if _, err := addr.PrefetchPairs(ctx, client, jids); err != nil {
		return nil, err
	}

	var work errgroup.Group
	work.SetLimit(maxConcurrentLookups)
	for i := range found {
		work.Go(func() error { return s.findMember(ctx, client, &found[i]) })
	}
	return found, work.Wait()
}

func (s *Service) findMember(ctx context.Context, client *whatsmeow.Client, p *groupchat.Candidate) error {
	known, err := s.recipients.Resolve(ctx, p.JID)
	if errors.Is(err, account.ErrNotOnWhatsApp) || errors.Is(err, account.ErrLIDUnknown) {
		p.Skipped = groupchat.NotOnWhatsApp
		return nil
	}
	if err != nil {
		return err
	}
	if p.JID = known; known.Server == types.HiddenUserServer {
		p.Other, err = client.Store.LIDs.GetPNForLID(ctx, known)
	} else {
		p.Other, err = client.Store.LIDs.GetLIDForPN(ctx, known)
	}
	return err
}
