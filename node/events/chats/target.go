package chats

import (
	"strings"

	"session-manager/node/account"
)

// targets reports whether a change applies to message m, which has the ID that the change refers to. Senders choose message IDs, so only
// the ID and the author together identify a message.
func (e *entry) targets(m *entry) bool {
	author := e.RefersTo.Sender
	switch {
	case e.event == account.EventEdited, e.event == account.EventRevoked && !isGroup(e.Chat):
		return e.sameAuthor(m) // only the author may make these changes
	case author == "":
		return true
	case author == e.From, !e.FromMe && e.LID != nil && author == *e.LID:
		return e.sameAuthor(m)
	case !isGroup(e.Chat):
		return !e.sameAuthor(m)
	case m.FromMe:
		return author == m.From
	case author == e.Own+phoneSuffix:
		return false
	case strings.HasSuffix(author, phoneSuffix):
		return m.Phone == nil || author == *m.Phone+phoneSuffix // the number may have become known after the message
	}
	return m.LID == nil || author == *m.LID
}
