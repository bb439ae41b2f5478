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
	// UnreadableEdit means that a later edit can't be read, so phones may show other content.
	UnreadableEdit bool

	// Deletions are those for everyone. In a group, one by another member than the author counts only if that member is an admin, which
	// the event log can't prove.
	Deletions []*Stored
	Reactions []*Stored // each person's current one
	Votes     []*Stored // each person's current one
}

// Fold returns the state of message m. related holds the other events with its ID, newest first, and may include those of other chats
// and authors. A change that WhatsApp has rejected has no effect. A pending one counts, because acknowledgments are stored late.
func Fold(m *Stored, related []*Stored) State {
	s := State{Content: m.Content}
	changes := slices.DeleteFunc(changesOf(m, related), (*Stored).IsRejected)

	for _, c := range slices.Backward(changes) {
		if c.Entry.Name == account.EventEdited {
			s.applyEdit(c)
		}
	}

	// A missed vote or reaction may have been stored after the live one that replaces it.
	if slices.ContainsFunc(changes, func(c *Stored) bool { return c.Missed }) {
		slices.SortStableFunc(changes, func(a, b *Stored) int { return cmp.Compare(b.Entry.At.Unix(), a.Entry.At.Unix()) })
	}

	reacted := make(authors)
	voted := make(authors)
	for _, c := range changes {
		switch c.Entry.Name {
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

// applyEdit applies the next edit.
func (s *State) applyEdit(edit *Stored) {
	switch {
	case edit.AddedOption != "":
		if poll := s.Content.Poll; poll != nil && !slices.Contains(poll.Options, edit.AddedOption) {
			s.Edit = edit
			s.Content.Poll = new(*poll)
			s.Content.Poll.Options = append(slices.Clip(poll.Options), edit.AddedOption)
		}
	case edit.Reason != "", edit.Type == payload.TypeUnknown, edit.Type == "" && edit.Text == nil && edit.Caption == nil:
		s.UnreadableEdit = true
	default:
		s.Edit = edit
		s.UnreadableEdit = false
		replaceContent(&s.Content, &edit.Content)
	}
}

// replaceContent replaces the parts of a message that an edit can change.
func replaceContent(c, edit *payload.Content) {
	c.Text = edit.Text
	c.Caption = edit.Caption
	c.Mentions = edit.Mentions
	c.LinkPreview = edit.LinkPreview

	if c.Event != nil && edit.Event != nil {
		c.Event = edit.Event
		c.Location = edit.Location
	}

	switch {
	case c.Poll == nil, edit.Poll == nil:
	case len(edit.Poll.Options) == 0: // only the question has changed
		c.Poll = new(*c.Poll)
		c.Poll.Name = edit.Poll.Name
	default:
		c.Poll = edit.Poll
	}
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
