package session

import (
	"context"

	"session-manager/node/account"
)

var communityHandlers = []handler{
	on(chatLimited, func(ctx context.Context, s *Session, c *account.ListSubgroups) (err error) {
		c.Subgroups, err = s.groups.ListSubgroups(ctx, c.Community)
		return err
	}),
	on(admitted|chatLimited, func(ctx context.Context, s *Session, c *account.LinkSubgroup) error {
		return s.groups.LinkSubgroup(ctx, c)
	}),
}
