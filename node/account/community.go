package account

import (
	"fmt"

	"session-manager/node/codes"
)

var (
	// ErrNotACommunity means that an ordinary group was named in place of a community.
	ErrNotACommunity = codes.NotACommunity.New("the group is not a community")
	// ErrAlreadyLinked means that a group belongs to another community.
	ErrAlreadyLinked = codes.AlreadyLinked.New("the group belongs to another community")
	// ErrCommunityHasNoChat means that a community was named as a recipient. It wraps ErrInvalidRecipient.
	ErrCommunityHasNoChat = fmt.Errorf("%w: a community has no chat; use its announcement group", ErrInvalidRecipient)
)

// Subgroup is a group of a community. The account doesn't have to be a member of it.
type Subgroup struct {
	ID            string // JID
	Subject       string
	Size          int  // 0 if WhatsApp omits it
	Announcements bool // the group is the community's announcement group
}

// Community commands. Each can fail with ErrNotACommunity, and like the group commands.
type (
	// ListSubgroups reads all groups of a community, ordered by JID.
	ListSubgroups struct {
		Community string
		Subgroups []Subgroup
	}
	// LinkSubgroup adds an existing group to a community, or removes it if Unlink is set. It succeeds if the group is already in the
	// requested state. It can fail with ErrAlreadyLinked.
	LinkSubgroup struct {
		Community, Group string
		Unlink           bool
	}
)
