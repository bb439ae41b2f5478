package groups

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/groupchat"
)

// ChangeGroup changes what is set for a group, by one query for each field.
func (s *Service) ChangeGroup(ctx context.Context, c *account.ChangeGroup) error {
	c.Applied = nil // by an attempt whose connection dropped: all is set again
	group, err := addr.ParseGroup(c.ID)
	if err != nil {
		return err
	}
	client, err := s.conn.CurrentClient()
	if err != nil {
		return s.groupsError(err)
	}
	row, err := s.groupRow(ctx, group)
	if err != nil {
		return err
	}
	now, err := s.groupOf(ctx, row)
	if err != nil {
		return err
	}
	for _, change := range groupchat.Changes(c.GroupSettings, groupchat.DescriptionID(row), client.GenerateMessageID()) {
		if _, err := s.setGroups(ctx, group, change.Query); err != nil {
			return s.explain(ctx, group, err)
		}
		c.Applied = append(c.Applied, change.Field)
	}
	set(&now.Subject, c.Subject)
	set(&now.Description, c.Description)
	set(&now.Announce, c.Announce)
	set(&now.Locked, c.Locked)
	set(&now.JoinApproval, c.JoinApproval)
	set(&now.MembersAdd, c.MembersAdd)
	if set(&now.Disappearing, c.Disappearing); c.Disappearing != nil { // else the next message may leave before WhatsApp's notice is read
		s.timers.Save(ctx, account.Timer{Seconds: uint32(now.Disappearing), SetAt: time.Now()}, group.String())
	}
	c.Group = now
	return nil
}

// set replaces a value if there is another one.
func set[T any](value, other *T) {
	if other != nil {
		*value = *other
	}
}
