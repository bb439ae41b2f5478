package groups

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/groupchat"
)

// ChangeGroup changes the settings of a group, with one query per field.
func (s *Service) ChangeGroup(ctx context.Context, c *account.ChangeGroup) error {
	c.Applied = nil // an interrupted attempt may have filled it; all fields are set again
	group, err := addr.ParseGroup(c.ID)
	if err != nil {
		return err
	}
	client, err := s.conn.CurrentClient()
	if err != nil {
		return s.groupsError(err)
	}
	row, err := s.fetchGroup(ctx, group)
	if err != nil {
		return err
	}
	current, err := s.parseGroup(ctx, row)
	if err != nil {
		return err
	}
	for _, change := range groupchat.Changes(c.GroupSettings, groupchat.DescriptionID(row), client.GenerateMessageID()) {
		if _, err := s.mutateGroups(ctx, group, change.Query); err != nil {
			return s.explainRejection(ctx, group, err)
		}
		c.Applied = append(c.Applied, change.Field)
	}
	set(&current.Subject, c.Subject)
	set(&current.Description, c.Description)
	set(&current.Announce, c.Announce)
	set(&current.Locked, c.Locked)
	set(&current.JoinApproval, c.JoinApproval)
	set(&current.MembersAdd, c.MembersAdd)
	if set(&current.Disappearing, c.Disappearing); c.Disappearing != nil { // the next message may precede WhatsApp's notification
		s.timers.Save(ctx, account.ChatTimer{Seconds: uint32(current.Disappearing), SetAt: time.Now()}, group.String())
	}
	c.Group = current
	return nil
}

// set copies *other to *value unless other is nil.
func set[T any](value, other *T) {
	if other != nil {
		*value = *other
	}
}
