package groups

import (
	"context"
	"errors"
	"fmt"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/resolve"
)

// askGroups sends a query about groups that changes nothing. to is a group, or types.GroupServerJID. Its errors are ErrNotReady,
// ErrNotInGroup, ErrGroupUnknown, ErrNoAnswer, a *Refusal, and those of the ownership.
func (s *Service) askGroups(ctx context.Context, to types.JID, query waBinary.Node) (answer *waBinary.Node, err error) {
	answer, err = s.conn.Query(ctx, conn.IQ{Namespace: "w:g2", Type: "get", To: to, Content: []waBinary.Node{query}})
	return answer, s.groupsError(err)
}

// setGroups sends a query that changes groups. to is a group, or types.GroupServerJID. Errors are those of change.
func (s *Service) setGroups(ctx context.Context, to types.JID, query waBinary.Node) (answer *waBinary.Node, err error) {
	return s.conn.Mutate(ctx, conn.IQ{Namespace: "w:g2", Type: "set", To: to, Content: []waBinary.Node{query}})
}

// groupsError translates the error of a query about groups that changes nothing.
func (s *Service) groupsError(err error) error {
	if known := resolve.GroupError(err); known != err {
		return known
	}
	return s.conn.QueryError(err)
}

// forbidden finds out what ErrNotInGroup means. WhatsApp answers 401 or 403 to members, too, if only admins may do something, which is
// ErrNotAdmin.
func (s *Service) forbidden(ctx context.Context, group types.JID, err error) error {
	if !errors.Is(err, account.ErrNotInGroup) {
		return err
	}
	if g, failed := s.ReadGroup(ctx, group.String()); failed == nil && g.Role != "" {
		return fmt.Errorf("%w: %v", account.ErrNotAdmin, err)
	}
	return err
}

// explain replaces the refusal of a change in a group by its reason, if there is one that callers can do something about.
func (s *Service) explain(ctx context.Context, group types.JID, err error) error {
	var refusal *account.Refusal
	if !errors.As(err, &refusal) {
		return err
	}
	switch refusal.Code {
	case 401, 403, 405: // what a plain member gets, and what somebody who isn't in the group
		now, failed := s.ReadGroup(ctx, group.String())
		switch {
		case errors.Is(failed, account.ErrNotInGroup), errors.Is(failed, account.ErrGroupUnknown):
			return failed
		case failed == nil && now.Role == account.IsMember:
			return account.ErrNotAdmin
		}
	case 404:
		return account.ErrGroupUnknown
	case 409:
		return account.ErrGroupChanged
	case 419:
		return account.ErrGroupFull
	}
	return err
}
