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

type groupJoined struct {
	groupEvent
	Reason       string   `json:"reason"` // new: the group was created with the account in it; invite: by a link; added
	Subject      *string  `json:"subject"`
	Description  *string  `json:"description"`
	Owner        *Person  `json:"owner"`
	Announce     bool     `json:"announce"`
	Locked       bool     `json:"locked"`
	Community    string   `json:"community,omitempty"` // equal to Chat if the group is a community
	Participants []member `json:"participants"`
}

type member struct {
	Person
	Role string `json:"role"` // superadmin, admin, member
}

type groupLeft struct {
	groupEvent
	Reason string `json:"reason"` // left, removed, deleted
}

type participantsChange struct {
	groupEvent
	Action       string   `json:"action"` // add, remove, promote, demote; for requests to join: created, revoked (by the person or an admin)
	Participants []Person `json:"participants"`
	Method       string   `json:"method,omitempty"` // how the person asked to join, as WhatsApp calls it
}

// groupUpdate has only the fields that have changed.
type groupUpdate struct {
	groupEvent
	Subject     *string    `json:"subject,omitempty"`
	Description *string    `json:"description,omitempty"`
	Announce    *bool      `json:"announce,omitempty"` // only admins may write
	Locked      *bool      `json:"locked,omitempty"`   // only admins may change the group
	Expiry      *uint32    `json:"ephemeral_seconds,omitempty"`
	Invite      *string    `json:"invite,omitempty"` // the new link
	Suspended   *bool      `json:"suspended,omitempty"`
	Linked      *groupLink `json:"linked,omitempty"`
	Unlinked    *groupLink `json:"unlinked,omitempty"`
}

// groupLink is the other end of a link in a community.
type groupLink struct {
	ID       string `json:"id"`
	Relation string `json:"relation"` // what that group is to the event's chat
}

// relations maps WhatsApp's link types to groupLink.Relation.
var relations = map[types.GroupLinkChangeType]string{
	types.GroupLinkChangeTypeSub:     "subgroup",
	types.GroupLinkChangeTypeParent:  "community",
	types.GroupLinkChangeTypeSibling: "sibling",
}

// linkOf returns nil if change is nil or has an unknown type.
func linkOf(change *types.GroupLinkChange) *groupLink {
	if change == nil || relations[change.Type] == "" {
		return nil
	}
	return &groupLink{change.Group.JID.String(), relations[change.Type]}
}

// Joined returns the event for the account joining a group. WhatsApp gives the time only for a new group.
func Joined(e *events.JoinedGroup, people People, now time.Time) Event {
	at := now
	if e.Type == "new" && !e.GroupCreated.IsZero() {
		at = e.GroupCreated
	}
	j := groupJoined{
		groupEvent: groupEvent{Chat: e.JID.String(), By: people.actor(e.Sender, e.SenderPN), At: Time(at)},
		Reason:     "added", Subject: textOrNil(e.Name), Description: textOrNil(e.Topic), Owner: people.actor(&e.OwnerJID, &e.OwnerPN),
		Announce: e.IsAnnounce, Locked: e.IsLocked, Participants: make([]member, 0, len(e.Participants)),
	}
	if e.IsParent {
		j.Community = j.Chat
	} else if !e.LinkedParentJID.IsEmpty() {
		j.Community = e.LinkedParentJID.String()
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

// Changed returns the events for one of WhatsApp's group notifications.
func Changed(e *events.GroupInfo, people People) (list []Event) {
	common := groupEvent{Chat: e.JID.String(), By: people.actor(e.Sender, e.SenderPN), At: Time(e.Timestamp)}
	add := func(name string, payload any) { list = append(list, Event{name, e.Timestamp, encode(payload)}) }
	for _, change := range []struct {
		action string
		jids   []types.JID
	}{{"add", e.Join}, {"remove", e.Leave}, {"promote", e.Promote}, {"demote", e.Demote}} {
		if len(change.jids) == 0 {
			continue
		}
		add(account.EventParticipants, &participantsChange{groupEvent: common, Action: change.action, Participants: people.list(change.jids)})
		if change.action == "remove" && slices.ContainsFunc(change.jids, people.isSelf) {
			reason := "removed"
			if e.Sender != nil && people.isSelf(*e.Sender) {
				reason = "left"
			}
			add(account.EventGroupLeft, &groupLeft{common, reason})
		}
	}
	if u := settingsUpdate(e, common); u != (groupUpdate{groupEvent: common}) {
		add(account.EventGroupUpdate, &u)
	}
	for _, r := range joinRequests(e, common, people) {
		add(account.EventGroupJoinRequest, &r)
	}
	if e.Delete != nil {
		add(account.EventGroupLeft, &groupLeft{common, "deleted"})
	}
	return list
}

// settingsUpdate returns the changes to the group's settings.
func settingsUpdate(e *events.GroupInfo, common groupEvent) groupUpdate {
	u := groupUpdate{groupEvent: common, Invite: e.NewInviteLink, Linked: linkOf(e.Link), Unlinked: linkOf(e.Unlink)}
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

// joinRequests returns new and revoked requests to join. whatsmeow doesn't parse these stanzas.
func joinRequests(e *events.GroupInfo, common groupEvent, people People) (list []participantsChange) {
	for _, n := range e.UnknownChanges {
		r := participantsChange{groupEvent: common, Participants: []Person{}, Method: n.AttrGetter().OptionalString("request_method")}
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
				person := people.person(attributes.OptionalJIDOrEmpty("jid"), attributes.OptionalJIDOrEmpty("phone_number"))
				r.Participants = append(r.Participants, person)
			}
		}
		if len(r.Participants) == 0 && common.By != nil {
			r.Participants = append(r.Participants, *common.By)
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
