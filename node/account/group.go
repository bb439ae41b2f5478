package account

import "time"

// Group is a group as the account sees it. Fields are zero where WhatsApp doesn't say.
type Group struct {
	ID           string // JID
	Subject      string
	Description  string
	Owner        Someone // who has created it
	Role         Role    // the account's own; "": it isn't a member
	Size         int
	Announce     bool // only admins write
	Locked       bool // only admins change the group
	JoinApproval bool // an admin lets in whoever comes by the link
	MembersAdd   bool // members add people, too
	Disappearing int  // seconds that messages last; 0: for good
	Community    string
	CreatedAt    time.Time
	Suspended    bool
	Members      []Member // nil: not asked for
}

// Someone is a person by both addresses; "" where the account doesn't know one.
type Someone struct {
	Phone string // digits
	LID   string // a JID
}

// Role is what a member may do in a group.
type Role string

// The roles. A Creator is an admin whom nobody removes.
const (
	IsMember  Role = "member"
	IsAdmin   Role = "admin"
	IsCreator Role = "superadmin"
)

// Member is somebody in a group.
type Member struct {
	Someone
	Role Role
}

// MemberResult is what became of one person in a change of a group's members.
type MemberResult struct {
	Someone
	Code   int    // WhatsApp's; 0: it was done, or WhatsApp left the person out
	Reason string // "": it was done
	Invite *Invite
}

// Invite is how somebody joins a group who can't be added.
type Invite struct {
	Code      string // WhatsApp's; it is of use in an Invitation alone
	MessageID string // of the invitation that was sent; "": none was
	Expires   time.Time
}

// GroupSettings are what may be set for a group. nil leaves a field as it is.
type GroupSettings struct {
	Subject      *string `json:"Subject"`
	Description  *string `json:"Description"`
	Announce     *bool   `json:"Announce"`
	Locked       *bool   `json:"Locked"`
	JoinApproval *bool   `json:"JoinApproval"`
	MembersAdd   *bool   `json:"MembersAdd"`
	Disappearing *int    `json:"Disappearing"` // seconds
}

// PictureLink is where a picture is.
type PictureLink struct {
	URL, ID string
	Expires time.Time // of URL; zero: not known
}

// What a session does with groups. Groups are named by their JIDs, people as in SendMessage. Errors are those of SendMessage, besides
// ErrNotAdmin, ErrGroupUnknown, ErrNotInGroup and those that are named here.
type (
	// ListGroups reads a page of the account's groups, in the order of their JIDs, from the one after After on.
	ListGroups struct {
		After       string
		Limit       int
		WithMembers bool
		Refresh     bool // ask WhatsApp again

		Groups   []Group
		Next     string // After of the next page; "": this was the last one
		Complete bool   // WhatsApp has named all groups
		AsOf     time.Time
	}
	// ReadGroup reads one group, with its members.
	ReadGroup struct {
		ID    string
		Group Group
	}
	// CreateGroup creates a group; several times under one Key, it creates one. ErrKeyReused.
	CreateGroup struct {
		Key      string
		BodyHash [32]byte
		GroupSettings
		People []string
		Invite bool // send an invitation to whoever can only be invited

		Group    Group
		Results  []MemberResult // in the order of People
		Replayed bool
	}
	// ChangeGroup changes what is set. ErrGroupChanged.
	ChangeGroup struct {
		ID string
		GroupSettings

		Group   Group
		Applied []string // names of the fields, as callers know them, that were changed before an error
	}
	// ChangeMembers adds, removes, promotes or demotes people. ErrGroupFull, ErrKeyReused.
	ChangeMembers struct {
		Key        string
		BodyHash   [32]byte
		ID, Action string
		People     []string
		Invite     bool

		Results  []MemberResult // in the order of People
		Replayed bool           // it was done before, under the same key, and nobody was asked for anything again
	}
	// ReadPicture finds the picture of a person or a group. ErrNoPicture, ErrPictureHidden.
	ReadPicture struct {
		Of   string
		Full bool // as large as WhatsApp has it

		Picture PictureLink
	}
	// SetPicture gives a group a picture; without a file, it removes it.
	SetPicture struct {
		ID        string
		File      *File
		PictureID string
	}
	// ReadLink reads the code of a group's link.
	ReadLink struct{ ID, Code string }
	// RenewLink revokes a group's link, and sets the code of the next.
	RenewLink struct{ ID, Code string }
	// PreviewGroup reads the group behind a link's code. ErrInviteRevoked.
	PreviewGroup struct {
		Code  string
		Group Group
	}
	// JoinGroup joins a group by a link's code. ErrInviteRevoked, ErrGroupFull.
	JoinGroup struct {
		Code    string
		ID      string
		Waiting bool // for an admin
	}
	// ListRequests reads who asks to join a group.
	ListRequests struct {
		ID       string
		Requests []JoinRequest
	}
	// DecideRequests lets people into a group who ask to join, or turns them away.
	DecideRequests struct {
		ID      string
		People  []string
		Approve bool
		Results []MemberResult // in the order of People
	}
	// LeaveGroup leaves a group.
	LeaveGroup struct{ ID string }
)

// JoinRequest is somebody who waits for a group's admin.
type JoinRequest struct {
	Someone
	At time.Time
}
