package groups

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/groupchat"
)

// ListSubgroups lists the groups of a community. It returns the errors of queryGroups, ErrInvalidRecipient and ErrNotACommunity.
func (s *Service) ListSubgroups(ctx context.Context, id string) ([]account.Subgroup, error) {
	community, err := addr.ParseGroup(id)
	if err != nil {
		return nil, err
	}
	resp, err := s.queryGroups(ctx, community, groupchat.SubgroupsQuery())
	if err != nil {
		return nil, s.explainCommunityRejection(ctx, community, err)
	}
	subgroups, err := groupchat.ReadSubgroups(resp)
	if err == nil && len(subgroups) == 0 { // a community has at least its announcement group
		_, err = s.readCommunity(ctx, community)
	}
	return subgroups, err
}

// LinkSubgroup links a group to a community, or unlinks it. Both are idempotent.
func (s *Service) LinkSubgroup(ctx context.Context, c *account.LinkSubgroup) error {
	community, err := addr.ParseGroup(c.Community)
	if err != nil {
		return err
	}
	group, err := addr.ParseGroup(c.Group)
	if err != nil {
		return err
	}
	resp, err := s.mutateGroups(ctx, community, groupchat.LinkQuery(group, c.Unlink))
	if err != nil {
		return s.explainCommunityRejection(ctx, community, err)
	}
	s.InvalidateList() // the next list may precede WhatsApp's notification
	code, found := groupchat.ReadLinked(resp)
	if found && code == 0 {
		return nil
	}
	if code == 401 || code == 403 {
		return s.explainRejection(ctx, group, s.conn.QueryRejection("change", code, resp))
	}

	// WhatsApp also refuses a change that an earlier attempt has made, so only the list tells whether the request has failed.
	isRefusal := conn.IsRejectionCode(code)
	subgroups, err := s.ListSubgroups(ctx, c.Community)
	if err != nil && !isRefusal && !conn.IsOwnershipError(err) {
		return fmt.Errorf("%w: WhatsApp didn't confirm the change: %v", ownership.ErrUnknownOutcome, err)
	}
	if err != nil {
		return err
	}
	isLinked := slices.ContainsFunc(subgroups, func(g account.Subgroup) bool { return g.ID == group.String() })
	switch {
	case isLinked != c.Unlink:
		return nil
	case !isRefusal:
		return fmt.Errorf("%w: WhatsApp didn't make the change (code %d)", account.ErrNoResponse, code)
	case code == 404:
		return account.ErrGroupUnknown
	case code == 409 && !c.Unlink:
		return account.ErrAlreadyLinked
	}
	return s.conn.QueryRejection("change", code, resp)
}

// readCommunity is like ReadGroup, but returns ErrNotACommunity for any other group.
func (s *Service) readCommunity(ctx context.Context, community types.JID) (account.Group, error) {
	g, err := s.ReadGroup(ctx, community.String())
	if err == nil && g.Community != g.ID {
		err = account.ErrNotACommunity
	}
	return g, err
}

// explainCommunityRejection replaces the rejection of a query about a community with a more specific error, if there is one. It reads the
// community, because WhatsApp's codes don't identify the cause.
func (s *Service) explainCommunityRejection(ctx context.Context, community types.JID, err error) error {
	rejection, ok := errors.AsType[*account.RejectedError](err)
	if !ok || rejection.Code == conn.CodeRateOverLimit {
		return err
	}
	g, readErr := s.readCommunity(ctx, community)
	switch {
	case errors.Is(readErr, account.ErrNotACommunity), errors.Is(readErr, account.ErrNotInGroup), errors.Is(readErr, account.ErrGroupUnknown):
		return readErr
	case readErr == nil && (rejection.Code == 401 || rejection.Code == 403) && g.Role != account.RoleAdmin && g.Role != account.RoleCreator:
		return account.ErrNotAdmin
	}
	return err
}
