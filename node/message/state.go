package message

import (
	"cmp"
	"slices"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// State is a message after its changes. Its lists are ordered newest first.
type State struct {
	Content payload.Content // as the latest edit has left it, even if the message was deleted
	Edit    *Stored         // the latest readable edit, or nil

	// Deletions are those for everyone. In a group, one by another member than the author counts only if that member is an admin, which
	// the event log can't prove.
	Deletions []*Stored
	Reactions []*Stored // each person's current one
	Votes     []*Stored // each person's current one
}

// Fold returns the state of message m. related holds the other events with its ID, newest first, and may include those of other chats
// and authors.
func Fold(m *Stored, related []*Stored) State {
	s := State{Content: m.Content}
	reacted := make(authors)
	voted := make(authors)

	for _, c := range changesOf(m, related) {
		switch c.Entry.Name {
		case account.EventEdited:
			if s.Edit == nil && c.Reason == "" { // an edit with a reason could not be decrypted
				s.Edit = c
				applyEdit(&s.Content, c)
			}
		case account.EventRevoked:
			s.Deletions = append(s.Deletions, c)
		case account.EventReaction:
			if c.Emoji != nil && reacted.add(c) && *c.Emoji != "" { // nil is unreadable, and empty is a removal
				s.Reactions = append(s.Reactions, c)
			}
		case account.EventVote:
			if c.Options != nil && voted.add(c) && len(c.Options) > 0 {
				s.Votes = append(s.Votes, c)
			}
		}
	}
	return s
}

// IsDeleted reports whether the message was deleted for everyone.
func (s *State) IsDeleted() bool { return len(s.Deletions) > 0 }

// applyEdit replaces the parts of a message that an edit can change.
func applyEdit(c *payload.Content, edit *Stored) {
	c.Text = edit.Text
	c.Caption = edit.Caption
	c.Mentions = edit.Mentions
	c.LinkPreview = edit.LinkPreview
	c.Poll = cmp.Or(edit.Poll, c.Poll)
}

// authors is a set of people, by each of their JIDs. A group's message may have thousands of reactions, which are too many to compare in
// pairs.
type authors map[string]bool

// add adds the author of a change, and reports whether that person is new.
func (a authors) add(change *Stored) bool {
	jids := append(change.Author().Chat(), change.From)
	isNew := !slices.ContainsFunc(jids, func(jid string) bool { return a[jid] })

	for _, jid := range jids {
		a[jid] = true
	}
	return isNew
}
