package groups

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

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

	if c.Description != nil && *c.Description+groupchat.DescriptionID(row) != "" { // skip deleting a description that doesn't exist
		query := groupchat.DescriptionQuery(*c.Description, groupchat.DescriptionID(row), client.GenerateMessageID())
		if _, err := s.mutateGroups(ctx, group, query); err != nil {
			return s.explainRejection(ctx, group, err)
		}
		c.Applied = append(c.Applied, "description")
	}

	for _, change := range settingChanges(group, c.GroupSettings) {
		if !change.wanted {
			continue
		}
		if err := s.conn.RunOnce(ctx, change.apply); err != nil {
			return s.explainRejection(ctx, group, err)
		}
		c.Applied = append(c.Applied, change.field)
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

// settingChange is the whatsmeow call that changes one setting of a group.
type settingChange struct {
	field  string // the setting's name in the API
	wanted bool
	apply  func(context.Context, *whatsmeow.Client) error
}

// settingChanges returns the calls for all settings except the description, in the order in which they are applied.
func settingChanges(group types.JID, want account.GroupSettings) []settingChange {
	return []settingChange{
		{"subject", want.Subject != nil, func(ctx context.Context, client *whatsmeow.Client) error {
			return client.SetGroupName(ctx, group, *want.Subject)
		}},
		{"announce", want.Announce != nil, func(ctx context.Context, client *whatsmeow.Client) error {
			return client.SetGroupAnnounce(ctx, group, *want.Announce)
		}},
		{"locked", want.Locked != nil, func(ctx context.Context, client *whatsmeow.Client) error {
			return client.SetGroupLocked(ctx, group, *want.Locked)
		}},
		{"join_approval", want.JoinApproval != nil, func(ctx context.Context, client *whatsmeow.Client) error {
			return client.SetGroupJoinApprovalMode(ctx, group, *want.JoinApproval)
		}},
		{"members_can_add", want.MembersAdd != nil, func(ctx context.Context, client *whatsmeow.Client) error {
			return client.SetGroupMemberAddMode(ctx, group, groupchat.AddMode(*want.MembersAdd))
		}},
		{"disappearing_seconds", want.Disappearing != nil, func(ctx context.Context, client *whatsmeow.Client) error {
			return client.SetDisappearingTimer(ctx, group, time.Duration(*want.Disappearing)*time.Second, time.Time{})
		}},
	}
}

// set copies *other to *value unless other is nil.
func set[T any](value, other *T) {
	if other != nil {
		*value = *other
	}
}
