package groups

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/groupchat"
)

// The methods in this file read one group. They return the errors of queryGroups, ErrInvalidRecipient, and those named
// in their comments.

// ReadGroup reads a group with its members.
func (s *Service) ReadGroup(ctx context.Context, id string) (account.Group, error) {
	jid, err := addr.ParseGroup(id)
	if err != nil {
		return account.Group{}, err
	}
	row, err := s.fetchGroup(ctx, jid)
	if err != nil {
		return account.Group{}, err
	}
	return s.parseGroup(ctx, row)
}

// fetchGroup queries a group with its members, and returns its <group> node.
func (s *Service) fetchGroup(ctx context.Context, group types.JID) (*waBinary.Node, error) {
	resp, err := s.queryGroups(ctx, group, groupchat.Query())
	if err != nil {
		return nil, err
	}
	return groupchat.Row(resp)
}

// parseGroup parses a <group> node, with the addresses of its members that the account may see.
func (s *Service) parseGroup(ctx context.Context, row *waBinary.Node) (account.Group, error) {
	visible, err := s.visibleGroups(ctx, []groupchat.Group{groupchat.Read(row)})
	if err != nil {
		return account.Group{}, err
	}
	return visible[0], nil
}

// PreviewGroup reads the group of an invite code, without its members. It returns ErrInviteRevoked for an invalid code.
func (s *Service) PreviewGroup(ctx context.Context, code string) (account.Group, error) {
	resp, err := s.queryGroups(ctx, types.GroupServerJID, groupchat.InviteQuery(code))
	var rejection *account.RejectedError
	if errors.Is(err, account.ErrGroupUnknown) || errors.As(err, &rejection) && (rejection.Code == 400 || rejection.Code == 406) {
		return account.Group{}, fmt.Errorf("%w: %v", account.ErrInviteRevoked, err)
	}
	if err != nil {
		return account.Group{}, err
	}
	row, err := groupchat.Row(resp)
	if err != nil {
		return account.Group{}, err
	}
	g, err := s.parseGroup(ctx, row)
	g.Members = nil // WhatsApp lists only some of them
	return g, err
}

// ReadLink returns the code of a group's invite link. It returns ErrNotAdmin unless the account is an admin.
func (s *Service) ReadLink(ctx context.Context, id string) (code string, err error) {
	jid, err := addr.ParseGroup(id)
	if err != nil {
		return "", err
	}
	var link string
	err = s.conn.RunQuery(ctx, func(ctx context.Context, client *whatsmeow.Client) (err error) {
		link, err = client.GetGroupInviteLink(ctx, jid, false)
		return err
	})
	if err != nil {
		return "", s.explainForbidden(ctx, jid, s.groupsError(err))
	}
	return strings.TrimPrefix(link, whatsmeow.InviteLinkPrefix), nil
}

// ListRequests lists the pending requests to join a group. It returns ErrNotAdmin unless the account is an admin.
func (s *Service) ListRequests(ctx context.Context, id string) ([]account.JoinRequest, error) {
	jid, err := addr.ParseGroup(id)
	if err != nil {
		return nil, err
	}
	resp, err := s.queryGroups(ctx, jid, groupchat.RequestsQuery())
	if err != nil {
		return nil, s.explainForbidden(ctx, jid, err)
	}
	client, err := s.conn.CurrentClient()
	if err != nil {
		return nil, s.groupsError(err)
	}
	return groupchat.ReadRequests(resp, addr.People(ctx, client))
}
