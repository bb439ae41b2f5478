package payload

import (
	"slices"
	"time"

	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
)

// Event is an event that doesn't belong to a message, ready to be stored.
type Event struct {
	Name    string
	At      time.Time
	Payload []byte
}

// groupEvent has the fields that all group events share.
type groupEvent struct {
	Chat string  `json:"chat"`
	By   *Person `json:"by"` // null: unknown
	At   string  `json:"timestamp"`
}

type joined struct {
	groupEvent
	Reason       string   `json:"reason"` // new: the group was created with the account in it; invite: by a link; added
	Subject      *string  `json:"subject"`
	Description  *string  `json:"description"`
	Owner        *Person  `json:"owner"`
	Announce     bool     `json:"announce"`
	Locked       bool     `json:"locked"`
	Participants []member `json:"participants"`
}

type member struct {
	Person
	Role string `json:"role"` // superadmin, admin, member
}

type left struct {
	groupEvent
	Reason string `json:"reason"` // left, removed, deleted
}

type participants struct {
	groupEvent
	Action       string   `json:"action"` // add, remove, promote, demote; for requests to join: created, revoked (by the person or an admin)
	Participants []Person `json:"participants"`
	Method       string   `json:"method,omitempty"` // how the person asked to join, as WhatsApp calls it
}

// update has only the fields that have changed.
type update struct {
	groupEvent
	Subject     *string `json:"subject,omitempty"`
	Description *string `json:"description,omitempty"`
	Announce    *bool   `json:"announce,omitempty"` // only admins may write
	Locked      *bool   `json:"locked,omitempty"`   // only admins may change the group
	Expiry      *uint32 `json:"ephemeral_seconds,omitempty"`
	Invite      *string `json:"invite,omitempty"` // the new link
	Suspended   *bool   `json:"suspended,omitempty"`
}

// Joined returns the event that the account has joined a group. WhatsApp gives the time only for a new group.
func Joined(e *events.JoinedGroup, people People, now time.Time) Event {
	at := now
	if e.Type == "new" && !e.GroupCreated.IsZero() {
		at = e.GroupCreated
	}
	j := joined{
		groupEvent: groupEvent{Chat: e.JID.String(), By: people.by(e.Sender, e.SenderPN), At: Time(at)},
		Reason:     "added", Subject: textOrNil(e.Name), Description: textOrNil(e.Topic), Owner: people.by(&e.OwnerJID, &e.OwnerPN),
		Announce: e.IsAnnounce, Locked: e.IsLocked, Participants: make([]member, 0, len(e.Participants)),
	}
	switch {
	case e.Type == "new":
		j.Reason = "new"
	case e.Reason == "invite":
		j.Reason = "invite"
	}
	for _, p := range e.Participants {
		alt := p.PhoneNumber
		if p.JID.Server == types.DefaultUserServer {
			alt = p.LID
		}
		m := member{Person: people.person(p.JID, alt), Role: "member"}
		if p.IsSuperAdmin {
			m.Role = "superadmin"
		} else if p.IsAdmin {
			m.Role = "admin"
		}
		j.Participants = append(j.Participants, m)
	}
	return Event{account.EventGroupJoined, at, encode(&j)}
}

// Changed returns the events for one of WhatsApp's notices about a group.
func Changed(e *events.GroupInfo, people People) (list []Event) {
	about := groupEvent{Chat: e.JID.String(), By: people.by(e.Sender, e.SenderPN), At: Time(e.Timestamp)}
	add := func(name string, payload any) { list = append(list, Event{name, e.Timestamp, encode(payload)}) }
	for _, change := range []struct {
		action string
		whom   []types.JID
	}{{"add", e.Join}, {"remove", e.Leave}, {"promote", e.Promote}, {"demote", e.Demote}} {
		if len(change.whom) == 0 {
			continue
		}
		add(account.EventParticipants, &participants{groupEvent: about, Action: change.action, Participants: people.list(change.whom)})
		if change.action == "remove" && slices.ContainsFunc(change.whom, people.own) {
			reason := "removed"
			if e.Sender != nil && people.own(*e.Sender) {
				reason = "left"
			}
			add(account.EventGroupLeft, &left{about, reason})
		}
	}
	if u := changes(e, about); u != (update{groupEvent: about}) {
		add(account.EventGroupUpdate, &u)
	}
	for _, r := range requests(e, about, people) {
		add(account.EventGroupJoinRequest, &r)
	}
	if e.Delete != nil {
		add(account.EventGroupLeft, &left{about, "deleted"})
	}
	return list
}

// changes returns the changes to the group's settings.
func changes(e *events.GroupInfo, about groupEvent) update {
	u := update{groupEvent: about, Invite: e.NewInviteLink}
	if e.Name != nil {
		u.Subject = &e.Name.Name
	}
	if e.Topic != nil {
		u.Description = &e.Topic.Topic
	}
	if e.Announce != nil {
		u.Announce = &e.Announce.IsAnnounce
	}
	if e.Locked != nil {
		u.Locked = &e.Locked.IsLocked
	}
	if e.Ephemeral != nil {
		u.Expiry = &e.Ephemeral.DisappearingTimer
	}
	if e.Suspended || e.Unsuspended {
		u.Suspended = &e.Suspended
	}
	return u
}

// requests returns new and revoked requests to join. whatsmeow doesn't parse these stanzas.
func requests(e *events.GroupInfo, about groupEvent, people People) (list []participants) {
	for _, n := range e.UnknownChanges {
		r := participants{groupEvent: about, Participants: []Person{}, Method: n.AttrGetter().OptionalString("request_method")}
		switch n.Tag {
		case "created_membership_requests", "membership_approval_request":
			r.Action = "created"
		case "revoked_membership_requests":
			r.Action = "revoked"
		default:
			continue
		}
		for _, child := range n.GetChildren() {
			if attributes := child.AttrGetter(); child.Tag == "requested_user" || child.Tag == "participant" {
				who := people.person(attributes.OptionalJIDOrEmpty("jid"), attributes.OptionalJIDOrEmpty("phone_number"))
				r.Participants = append(r.Participants, who)
			}
		}
		if len(r.Participants) == 0 && about.By != nil {
			r.Participants = append(r.Participants, *about.By)
		}
		list = append(list, r)
	}
	return list
}

func (p People) list(jids []types.JID) []Person {
	list := make([]Person, len(jids))
	for i, jid := range jids {
		list[i] = p.person(jid, types.EmptyJID)
	}
	return list
}
