package message

import (
	"slices"

	"go.mau.fi/util/ptr"

	"session-manager/node/account"
	"session-manager/node/address"
)

// changesOf returns the changes of message m, in their order. related holds other events with its ID.
func changesOf(m *Stored, related []*Stored) (changes []*Stored) {
	var reused []*Stored // later messages of the chat with the same ID
	for _, e := range related {
		switch {
		case !e.Addresses().Is(m.Addresses()):
		case e.IsMessage():
			reused = append(reused, e)
		case !e.targets(m):
		case e.follows(m) || e.mayPrecede(m):
			changes = append(changes, e)
		}
	}

	// A change that fits several messages belongs to the last one before it.
	return slices.DeleteFunc(changes, func(change *Stored) bool {
		return slices.ContainsFunc(reused, func(later *Stored) bool { return change.follows(later) && change.targets(later) })
	})
}

func (m *Stored) follows(other *Stored) bool { return m.Entry.Sequence > other.Entry.Sequence }

// mayPrecede reports whether change m counts although it was stored before its target, as happens if the target had to be resent. Nothing
// could check then that an admin made a deletion, and a reaction that names no author may be meant for an earlier message with the ID.
func (m *Stored) mayPrecede(target *Stored) bool {
	if m.Entry.Name == account.EventReaction {
		return ptr.Val(m.RefersTo.Sender) != ""
	}
	return m.SameAuthor(&target.Message)
}

// targets reports whether change m applies to a message of its chat. Senders choose message IDs, so only the ID and the author together
// identify a message.
func (m *Stored) targets(target *Stored) bool {
	if m.RefersTo == nil || m.RefersTo.ID != target.ID {
		return false
	}

	byAuthor := m.SameAuthor(&target.Message)
	inGroup := address.IsGroup(m.Chat)
	sender := ptr.Val(m.RefersTo.Sender)
	named := address.PersonAt(sender)

	switch {
	case m.Entry.Name == account.EventEdited && m.AddedOption == "", m.Entry.Name == account.EventRevoked && !inGroup:
		return byAuthor // only the author may make these changes
	case sender == "":
		return true
	case sender == m.From, named.Is(m.Author()):
		return byAuthor
	case !inGroup:
		return !byAuthor
	case target.FromMe, named == address.Person{}, sender == address.Phone(m.Own): // the account and bots always have the same address
		return sender == target.From
	}
	return named.MayBe(target.Author()) // the number may have become known after the message
}
