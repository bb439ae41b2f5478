package api

import "session-manager/node/account"

// groupBody is a group in an answer.
type groupBody struct {
	ID           string       `json:"id"`
	Subject      string       `json:"subject"`
	Description  *string      `json:"description"`
	Owner        *Person      `json:"owner"`
	Role         *string      `json:"role"`
	Size         int          `json:"size"`
	Announce     bool         `json:"announce"`
	Locked       bool         `json:"locked"`
	JoinApproval bool         `json:"join_approval"`
	MembersAdd   bool         `json:"members_can_add"`
	Disappearing int          `json:"disappearing_seconds"`
	Community    *string      `json:"community"`
	CreatedAt    *string      `json:"created_at"`
	Suspended    bool         `json:"suspended"`
	Members      []memberBody `json:"participants,omitzero"`
}

// Person is a person by both addresses.
type Person struct {
	Phone *string `json:"phone"`
	LID   *string `json:"lid"`
	JID   string  `json:"jid"` // that a message can be sent to
}

type memberBody struct {
	Person
	Role account.Role `json:"role"`
}

func groupBodyOf(g account.Group) groupBody {
	b := groupBody{
		ID: g.ID, Subject: g.Subject, Description: orNull(g.Description), Role: orNull(string(g.Role)), Size: g.Size, Announce: g.Announce,
		Locked: g.Locked, JoinApproval: g.JoinApproval, MembersAdd: g.MembersAdd, Disappearing: g.Disappearing,
		Community: orNull(g.Community), CreatedAt: milliseconds(g.CreatedAt), Suspended: g.Suspended,
	}
	if g.Owner != (account.Someone{}) {
		owner := PersonOf(g.Owner)
		b.Owner = &owner
	}
	if g.Members != nil {
		b.Members = make([]memberBody, len(g.Members))
	}
	for i, m := range g.Members {
		b.Members[i] = memberBody{PersonOf(m.Someone), m.Role}
	}
	return b
}

func PersonOf(p account.Someone) Person {
	b := Person{Phone: orNull(p.Phone), LID: orNull(p.LID), JID: p.LID}
	if p.Phone != "" {
		b.JID = p.Phone + "@s.whatsapp.net"
	}
	return b
}
