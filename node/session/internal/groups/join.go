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
	"session-manager/node/ownership"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/groupchat"
)

// JoinGroup joins a group by the code of its link.
func (s *Service) JoinGroup(ctx context.Context, c *account.JoinGroup) error {
	resp, err := s.mutateGroups(ctx, types.GroupServerJID, groupchat.InviteQuery(c.Code))
	var rejection *account.RejectedError
	if errors.As(err, &rejection) {
		switch rejection.Code {
		case 400, 404, 406, 410:
			return account.ErrInviteRevoked
		case 409: // the account is already a member
			group, err := s.PreviewGroup(ctx, c.Code)
			c.ID = group.ID
			return err
		case 419:
			return account.ErrGroupFull
		}
	}
	if err != nil {
		return err
	}
	group, pending, err := groupchat.ReadJoined(resp)
	if err != nil {
		return fmt.Errorf("%w: %w", ownership.ErrUnknownOutcome, err)
	}
	c.ID, c.Waiting = group.String(), pending
	return nil
}

// LeaveGroup leaves a group. It succeeds if the account has already left.
func (s *Service) LeaveGroup(ctx context.Context, id string) error {
	group, err := addr.ParseGroup(id)
	if err != nil {
		return err
	}
	resp, err := s.mutateGroups(ctx, types.GroupServerJID, waBinary.Node{Tag: "leave", Content: []waBinary.Node{
		{Tag: "group", Attrs: waBinary.Attrs{"id": group}},
	}})
	if err != nil {
		return s.explainRejection(ctx, group, err)
	}
	s.rosters.Invalidate(group)
	row, ok := resp.GetOptionalChildByTag("leave", "group")
	if !ok {
		return nil
	}
	code := row.AttrGetter().OptionalInt("error")
	if code == 0 {
		return nil
	}
	switch _, err := s.fetchGroup(ctx, group); {
	case errors.Is(err, account.ErrNotInGroup):
		return nil
	case err != nil:
		return err
	}
	return s.conn.QueryRejection("change", code, &row)
}

// RenewLink revokes the invite link of a group, and sets c.Code to the code of the new one.
func (s *Service) RenewLink(ctx context.Context, c *account.RenewLink) error {
	group, err := addr.ParseGroup(c.ID)
	if err != nil {
		return err
	}

	err = s.conn.RunOnce(ctx, func(ctx context.Context, client *whatsmeow.Client) error {
		link, err := client.GetGroupInviteLink(ctx, group, true)
		c.Code = strings.TrimPrefix(link, whatsmeow.InviteLinkPrefix)
		return err
	})
	return s.explainRejection(ctx, group, err)
}
