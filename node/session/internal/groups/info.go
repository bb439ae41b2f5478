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

// What WhatsApp says of one group. Errors are those of askGroups, ErrInvalidRecipient, and those that are named here.

// ReadGroup reads a group with its members.
func (s *Service) ReadGroup(ctx context.Context, id string) (account.Group, error) {
	jid, err := addr.ParseGroup(id)
	if err != nil {
		return account.Group{}, err
	}
	row, err := s.groupRow(ctx, jid)
	if err != nil {
		return account.Group{}, err
	}
	return s.groupOf(ctx, row)
}

// groupRow asks WhatsApp for a group with its members, and returns its <group> node.
func (s *Service) groupRow(ctx context.Context, group types.JID) (*waBinary.Node, error) {
	answer, err := s.askGroups(ctx, group, groupchat.Query())
	if err != nil {
		return nil, err
	}
	return groupchat.Row(answer)
}

// groupOf reads a <group> node, with its people as far as the account may see them.
func (s *Service) groupOf(ctx context.Context, row *waBinary.Node) (account.Group, error) {
	seen, err := s.seen(ctx, []groupchat.Group{groupchat.Read(row)})
	if err != nil {
		return account.Group{}, err
	}
	return seen[0], nil
}

// PreviewGroup reads the group behind a link's code, without its members. ErrInviteRevoked.
func (s *Service) PreviewGroup(ctx context.Context, code string) (account.Group, error) {
	answer, err := s.askGroups(ctx, types.GroupServerJID, groupchat.InviteQuery(code))
	var refusal *account.Refusal
	if errors.Is(err, account.ErrGroupUnknown) || errors.As(err, &refusal) && (refusal.Code == 400 || refusal.Code == 406) {
		return account.Group{}, fmt.Errorf("%w: %v", account.ErrInviteRevoked, err)
	}
	if err != nil {
		return account.Group{}, err
	}
	row, err := groupchat.Row(answer)
	if err != nil {
		return account.Group{}, err
	}
	g, err := s.groupOf(ctx, row)
	g.Members = nil // WhatsApp names some of them
	return g, err
}

// ReadLink reads the code of a group's link. ErrNotAdmin.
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
		return "", s.forbidden(ctx, jid, s.groupsError(err))
	}
	return strings.TrimPrefix(link, whatsmeow.InviteLinkPrefix), nil
}

// ListRequests reads who asks to join a group. ErrNotAdmin.
func (s *Service) ListRequests(ctx context.Context, id string) ([]account.JoinRequest, error) {
	jid, err := addr.ParseGroup(id)
	if err != nil {
		return nil, err
	}
	answer, err := s.askGroups(ctx, jid, groupchat.RequestsQuery())
	if err != nil {
		return nil, s.forbidden(ctx, jid, err)
	}
	client, err := s.conn.CurrentClient()
	if err != nil {
		return nil, s.groupsError(err)
	}
	return groupchat.ReadRequests(answer, addr.People(ctx, client))
}
