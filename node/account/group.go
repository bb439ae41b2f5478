package account

import (
	"time"

	"session-manager/node/address"
)

// Group is a group as the account sees it. Fields that WhatsApp omits are zero.
type Group struct {
	ID            string // JID
	Subject       string
	Description   string
	Owner         address.Person // the group's creator
	Role          Role           // the account's role; empty if it isn't a member
	Size          int
	Announce      bool   // only admins can write
	Locked        bool   // only admins can change the group
	JoinApproval  bool   // an admin must approve people who join by link
	MembersAdd    bool   // all members can add people
	Disappearing  int    // message lifetime in seconds; 0 if messages don't disappear
	Community     string // JID of the group's community; equal to ID if the group is a community
	Announcements bool   // the group is its community's announcement group
	CreatedAt     time.Time
	Suspended     bool
	Members       []Member // nil unless requested
}

// Role is a member's role in a group.
type Role string

// The roles. The creator is an admin who can't be removed.
const (
	RoleMember  Role = "member"
	RoleAdmin   Role = "admin"
	RoleCreator Role = "superadmin"
)

// Member is a member of a group.
type Member struct {
	address.Person
	Role Role
}

// MemberResult is the outcome of a membership change for one person.
type MemberResult struct {
	address.Person
	Code   int    // WhatsApp's error code; 0 on success, or if WhatsApp's response omitted the person
	Reason string // empty on success
	Invite *Invite
}

// Invite lets a person who can't be added to a group join it.
type Invite struct {
	Code      string // issued by WhatsApp, and usable only in an Invitation
	MessageID string // the invitation message; empty if none was sent
	OutboxID  string // the item that holds the invitation, if it couldn't leave during the request
	Expires   time.Time
}

// GroupSettings are the changeable settings of a group. A nil field is left unchanged.
type GroupSettings struct {
	Subject      *string `json:"Subject"`
	Description  *string `json:"Description"`
	Announce     *bool   `json:"Announce"`
	Locked       *bool   `json:"Locked"`
	JoinApproval *bool   `json:"JoinApproval"`
	MembersAdd   *bool   `json:"MembersAdd"`
	Disappearing *int    `json:"Disappearing"` // seconds
}

// PictureLink is the download link of a profile or group picture.
type PictureLink struct {
	URL, ID string
	Expires time.Time // when URL expires; zero if unknown
}

// Group commands. They identify groups by JID, and people as SendMessage does. Besides the errors that a command lists,
// each can fail with ErrNotAdmin, ErrGroupUnknown, ErrNotInGroup or an error of SendMessage.
type (
	// ListGroups reads a page of the account's groups, ordered by JID and starting after After.
	ListGroups struct {
		After       string
		Limit       int
		WithMembers bool
		Refresh     bool // query WhatsApp again

		Groups   []Group
		Next     string // After for the next page; empty on the last page
		Complete bool   // WhatsApp's list included all groups
		AsOf     time.Time
	}
	// ReadGroup reads one group, with its members.
	ReadGroup struct {
		ID    string
		Group Group
	}
	// CreateGroup creates a group. Repeating it with the same Key creates no second group. It can fail with
	// ErrKeyReused or ErrNotACommunity.
	CreateGroup struct {
		Key      string
		BodyHash [32]byte
		GroupSettings
		People []string
		Invite bool   // send an invitation to people who can't be added
		APIKey string // for queued invitations; see OutboxRequest
		SentBy string // for invitations; see Annotations
		// IsCommunity creates a community, which takes only a subject and a description. Community is the JID of an existing community in
		// which to create the group. People can be empty with either.
		IsCommunity bool
		Community   string

		Group    Group
		Results  []MemberResult // in the order of People
		Replayed bool
	}
	// ChangeGroup applies the settings that aren't nil. It can fail with ErrGroupChanged.
	ChangeGroup struct {
		ID string
		GroupSettings

		Group   Group
		Applied []string // API names of the fields that were changed before an error
	}
	// ChangeMembers adds, removes, promotes or demotes people. It can fail with ErrGroupFull or ErrKeyReused.
	ChangeMembers struct {
		Key        string
		BodyHash   [32]byte
		ID, Action string
		People     []string
		Invite     bool
		APIKey     string // for queued invitations; see OutboxRequest
		SentBy     string // for invitations; see Annotations

		Results  []MemberResult // in the order of People
		Replayed bool           // the results are those of an earlier request with the same key, which wasn't run again
	}
	// ReadPicture finds the picture of a person or a group. It can fail with ErrNoPicture or ErrPictureHidden.
	ReadPicture struct {
		Of   string
		Full bool // request the full-size picture

		Picture PictureLink
	}
	// SetPicture sets a group's picture, or removes it if File is nil.
	SetPicture struct {
		ID        string
		File      *File
		PictureID string
	}
	// ReadLink reads the code of a group's invite link.
	ReadLink struct{ ID, Code string }
	// RenewLink revokes a group's invite link, and sets Code to that of the new link.
	RenewLink struct{ ID, Code string }
	// PreviewGroup reads the group that an invite code leads to. It can fail with ErrInviteRevoked.
	PreviewGroup struct {
		Code  string
		Group Group
	}
	// JoinGroup joins a group by an invite code. It can fail with ErrInviteRevoked or ErrGroupFull.
	JoinGroup struct {
		Code    string
		ID      string
		Waiting bool // an admin has yet to approve the request
	}
	// ListRequests reads a group's pending join requests.
	ListRequests struct {
		ID       string
		Requests []JoinRequest
	}
	// DecideRequests approves or rejects join requests.
	DecideRequests struct {
		ID      string
		People  []string
		Approve bool
		Results []MemberResult // in the order of People
	}
	// LeaveGroup leaves a group.
	LeaveGroup struct{ ID string }
)

// JoinRequest is a request to join a group that awaits an admin's approval.
type JoinRequest struct {
	address.Person
	At time.Time
}
