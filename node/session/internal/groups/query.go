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

// queryGroups sends a read-only group query. to is a group, or types.GroupServerJID. It fails with ErrNotReady,
// ErrNotInGroup, ErrGroupUnknown, ErrNoResponse, an *account.RejectedError or an ownership error.
func (s *Service) queryGroups(ctx context.Context, to types.JID, query waBinary.Node) (resp *waBinary.Node, err error) {
	resp, err = s.conn.Query(ctx, conn.IQ{Namespace: "w:g2", Type: "get", To: to, Content: []waBinary.Node{query}})
	return resp, s.groupsError(err)
}

// mutateGroups sends a query that changes groups. to is a group, or types.GroupServerJID. It returns the errors of
// conn.Conn.Mutate.
func (s *Service) mutateGroups(ctx context.Context, to types.JID, query waBinary.Node) (resp *waBinary.Node, err error) {
	return s.conn.Mutate(ctx, conn.IQ{Namespace: "w:g2", Type: "set", To: to, Content: []waBinary.Node{query}})
}

// groupsError translates the error of a read-only group query.
func (s *Service) groupsError(err error) error {
	if known := resolve.GroupError(err); known != err {
		return known
	}
	return s.conn.QueryError(err)
}

// explainForbidden turns ErrNotInGroup into ErrNotAdmin if the account is a member. WhatsApp responds with 401 or 403
// in both cases.
func (s *Service) explainForbidden(ctx context.Context, group types.JID, err error) error {
	if !errors.Is(err, account.ErrNotInGroup) {
		return err
	}
	if g, readErr := s.ReadGroup(ctx, group.String()); readErr == nil && g.Role != "" {
		return fmt.Errorf("%w: %v", account.ErrNotAdmin, err)
	}
	return err
}

// explainRejection replaces the rejection of a group change with a more specific error, if there is one that callers
// can act on.
func (s *Service) explainRejection(ctx context.Context, group types.JID, err error) error {
	var rejection *account.RejectedError
	if !errors.As(err, &rejection) {
		return err
	}
	switch rejection.Code {
	case 401, 403, 405: // returned both to ordinary members and to nonmembers
		current, readErr := s.ReadGroup(ctx, group.String())
		switch {
		case errors.Is(readErr, account.ErrNotInGroup), errors.Is(readErr, account.ErrGroupUnknown):
			return readErr
		case readErr == nil && current.Role == account.RoleMember:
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
