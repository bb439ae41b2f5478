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
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/groupchat"
	"session-manager/node/session/internal/resolve"
)

// lookupsAtOnce is how many people of one request are looked up at a time. One query asks WhatsApp for as many numbers.
const lookupsAtOnce = 50

// ChangeMembers adds, removes, promotes or demotes people in a group, by one query. If an earlier attempt under the same key may have done
// that, whoever is as asked for counts as changed. If it has, nothing is changed again.
func (s *Service) ChangeMembers(ctx context.Context, c *account.ChangeMembers) error {
	request, err := s.enter(ctx, c.Key, c.BodyHash)
	if err != nil {
		return err
	}
	err = s.changeAndInvite(ctx, c, request)
	request.end(err)
	return err
}

func (s *Service) changeAndInvite(ctx context.Context, c *account.ChangeMembers, request *keyedRequest) error {
	m, err := s.findMembers(ctx, c.ID, c.People)
	if err != nil {
		return err
	}
	if request.send.Done {
		return s.showMembers(ctx, c, m, request.send.Key)
	}
	var group account.Group
	if c.Invite { // an invitation has the group's name
		if group, err = s.ReadGroup(ctx, c.ID); err != nil {
			return err
		}
	}
	if err := request.store(ctx); err != nil {
		return err
	}
	if c.Results, err = s.changeMembers(ctx, m, c.Action); err != nil {
		return err
	}
	if request.stands {
		groupchat.Settle(c.Action, c.Results)
	}
	if !c.Invite {
		return nil
	}
	return s.invite(ctx, request.send.Key, group, c.Results)
}

// showMembers answers a repeated request with who is as it wanted them now. Somebody who has left since isn't added again.
func (s *Service) showMembers(ctx context.Context, c *account.ChangeMembers, m members, key string) error {
	row, err := s.groupRow(ctx, m.group)
	if err != nil {
		return err
	}
	c.Replayed, c.Results = true, groupchat.Standing(c.Action, m.people, row.GetChildren(), m.someone(ctx))
	return s.findInvitations(ctx, key, m.group.String(), c.Results)
}

// DecideRequests lets people into a group who ask to join, or turns them away.
func (s *Service) DecideRequests(ctx context.Context, c *account.DecideRequests) error {
	m, err := s.findMembers(ctx, c.ID, c.People)
	if err != nil {
		return err
	}
	action := "reject"
	if c.Approve {
		action = "approve"
	}
	c.Results, err = s.askForPeople(ctx, m, action, groupchat.DecisionQuery(action, m.people, m.byNumber))
	return err
}

// members are people whom a caller has named in a request about a group.
type members struct {
	client   *whatsmeow.Client
	group    types.JID
	people   []groupchat.Person
	byNumber bool // the group knows its members by their phone numbers
}

func (s *Service) changeMembers(ctx context.Context, m members, action string) ([]account.MemberResult, error) {
	if action == "add" {
		if err := s.addTokens(ctx, m.people); err != nil {
			return nil, err
		}
	}
	return s.askForPeople(ctx, m, action, groupchat.MembersQuery(action, m.people, m.byNumber))
}

// askForPeople sends a query about people, unless none of them is on WhatsApp, and returns what became of each.
func (s *Service) askForPeople(ctx context.Context, m members, action string, query waBinary.Node) ([]account.MemberResult, error) {
	var rows []waBinary.Node
	if m.some() {
		answer, err := s.setGroups(ctx, m.group, query)
		s.rosters.Invalidate(m.group) // the next message asks who is in it: it may be sent before WhatsApp's notice of the change is read
		if err != nil {
			return nil, s.explain(ctx, m.group, err)
		}
		rows = groupchat.Rows(answer, action)
	}
	return groupchat.Results(action, m.people, rows, m.someone(ctx)), nil
}

// some reports whether anybody of them is on WhatsApp.
func (m *members) some() bool {
	return slices.ContainsFunc(m.people, func(p groupchat.Person) bool { return !p.Missing })
}

// someone returns a function that shows people as the account may see them.
func (m *members) someone(ctx context.Context) func(jid, other types.JID) account.Someone {
	return func(jid, other types.JID) account.Someone { return addr.People(ctx, m.client).Someone(jid, other) }
}

// findMembers resolves people whom a caller has named in a request about a group. Its errors are those of a question about the group, and
// of findPeople.
func (s *Service) findMembers(ctx context.Context, group string, names []string) (m members, err error) {
	if m.group, err = addr.ParseGroup(group); err != nil {
		return m, err
	}
	if m.client, err = s.conn.CurrentClient(); err != nil {
		return m, s.groupsError(err)
	}
	// This also brings the members' addresses, so that they needn't be looked up.
	if err := s.rosters.Prepare(ctx, m.client, m.group); err != nil && !errors.Is(err, account.ErrAdminsOnly) {
		return m, s.groupsError(err)
	}
	m.byNumber = resolve.UsesPhoneNumbers(m.client, m.group)
	m.people, err = s.findPeople(ctx, m.client, names)
	return m, err
}

// findPeople resolves people whom a caller has named, as the recipients of messages are resolved. Whoever isn't on WhatsApp is Missing.
func (s *Service) findPeople(ctx context.Context, client *whatsmeow.Client, names []string) ([]groupchat.Person, error) {
	found := make([]groupchat.Person, len(names))
	for i, name := range names {
		jid, err := addr.ParseRecipient(name)
		if err == nil && jid.Server == types.GroupServer {
			err = fmt.Errorf("%w: %q is a group", account.ErrInvalidRecipient, name)
		}
		if err != nil {
			return nil, err
		}
		found[i].JID = jid
	}
	var work errgroup.Group
	work.SetLimit(lookupsAtOnce)
	for i := range found {
		work.Go(func() error { return s.findMember(ctx, client, &found[i]) })
	}
	return found, work.Wait()
}

func (s *Service) findMember(ctx context.Context, client *whatsmeow.Client, p *groupchat.Person) error {
	known, err := s.recipients.Resolve(ctx, p.JID)
	if p.Missing = errors.Is(err, account.ErrNotOnWhatsApp) || errors.Is(err, account.ErrLIDUnknown); p.Missing {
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

// addTokens adds the tokens by which WhatsApp sees that people trust the account. It lets the account add more of those.
func (s *Service) addTokens(ctx context.Context, people []groupchat.Person) (err error) {
	for i := range people {
		if people[i].Missing {
			continue
		}
		if people[i].Token, err = s.conn.PrivacyToken(ctx, people[i].JID); err != nil {
			return s.groupsError(err)
		}
	}
	return nil
}
