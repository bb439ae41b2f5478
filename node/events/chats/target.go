package chats

import (
	"slices"

	"session-manager/node/account"
	"session-manager/node/address"
)

// changesOf returns the edits, deletions, reactions and votes of message m, in their order. related holds other events with its ID.
func changesOf(m *entry, related []*entry) (changes []*entry) {
	var reused []*entry // later messages of the chat with the same ID
	for _, e := range related {
		switch {
		case !e.sameChat(m):
		case e.isMessage():
			reused = append(reused, e)
		case e.RefersTo == nil || !e.targets(m):
		case e.sequence > m.sequence || e.mayPrecede(m):
			changes = append(changes, e)
		}
	}
	// A change that fits several messages belongs to the last one before it.
	return slices.DeleteFunc(changes, func(change *entry) bool {
		return slices.ContainsFunc(reused, func(later *entry) bool { return later.sequence < change.sequence && change.targets(later) })
	})
}

// mayPrecede reports whether a change counts although it was stored before its target m, as happens if m had to be resent. Nothing could
// check then that an admin made a deletion, and a reaction that names no author may be meant for an earlier message with the ID.
func (e *entry) mayPrecede(m *entry) bool {
	if e.event == account.EventReaction {
		return e.RefersTo.Sender != ""
	}
	return e.sameAuthor(m)
}

// targets reports whether a change applies to message m, which has the ID that the change refers to. Senders choose message IDs, so only
// the ID and the author together identify a message.
func (e *entry) targets(m *entry) bool {
	author := e.RefersTo.Sender
	switch {
	case e.event == account.EventEdited, e.event == account.EventRevoked && !address.IsGroup(e.Chat):
		return e.sameAuthor(m) // only the author may make these changes
	case author == "":
		return true
	case author == e.From, !e.FromMe && e.LID != nil && author == *e.LID:
		return e.sameAuthor(m)
	case !address.IsGroup(e.Chat):
		return !e.sameAuthor(m)
	case m.FromMe:
		return author == m.From
	case author == e.Own+address.PhoneSuffix:
		return false
	case address.IsPhone(author):
		return m.Phone == nil || author == *m.Phone+address.PhoneSuffix // the number may have become known after the message
	}
	return m.LID == nil || author == *m.LID
}
