package groups

import (
	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/router/api/contacts"
	"session-manager/router/internal/rest"
)

// groupBody is the JSON form of a group.
type groupBody struct {
	ID            string           `json:"id"`
	Subject       string           `json:"subject"`
	Description   *string          `json:"description"`
	Owner         *contacts.Person `json:"owner"`
	Role          *string          `json:"role"`
	Size          int              `json:"size"`
	Announce      bool             `json:"announce"`
	Locked        bool             `json:"locked"`
	JoinApproval  bool             `json:"join_approval"`
	MembersAdd    bool             `json:"members_can_add"`
	Disappearing  int              `json:"disappearing_seconds"`
	Community     *string          `json:"community"`
	IsCommunity   bool             `json:"is_community"`
	Announcements bool             `json:"is_announcement_group"`
	CreatedAt     *string          `json:"created_at"`
	Suspended     bool             `json:"suspended"`
	Members       []memberBody     `json:"participants,omitzero"`
}

type memberBody struct {
	contacts.Person
	Role account.Role `json:"role"`
}

func groupBodyOf(g account.Group) groupBody {
	b := groupBody{
		ID: g.ID, Subject: g.Subject, Description: rest.OrNull(g.Description), Role: rest.OrNull(string(g.Role)),
		Size: g.Size, Announce: g.Announce,
		Locked: g.Locked, JoinApproval: g.JoinApproval, MembersAdd: g.MembersAdd, Disappearing: g.Disappearing,
		Community: rest.OrNull(g.Community), CreatedAt: rest.TimeOrNull(g.CreatedAt), Suspended: g.Suspended,
		IsCommunity: g.Community == g.ID, Announcements: g.Announcements,
	}
	if g.Owner != (address.Person{}) {
		owner := contacts.PersonOf(g.Owner)
		b.Owner = &owner
	}
	if g.Members != nil {
		b.Members = make([]memberBody, len(g.Members))
	}
	for i, m := range g.Members {
		b.Members[i] = memberBody{contacts.PersonOf(m.Person), m.Role}
	}
	return b
}
