package chats

import "slices"

// thread accumulates what a request has read of one chat, newest event first.
type thread struct {
	earlier *entry   // the message by which an earlier page listed the chat, or nil
	last    *message // the newest message, by which the chat is listed
	changes changes
	notices []int64 // sequence numbers of other events that later pages need, such as a new subject
	name    *string // the group's subject, or the contact's push name
	unread  int
	seen    bool // older messages count as read, because the account has sent something since
}

// change records an event that isn't a message.
func (t *thread) change(e *entry) {
	t.seen = t.seen || e.FromMe
	if e.RefersTo != nil {
		t.changes.add(e)
		return
	}
	if t.name == nil && e.Subject != nil {
		t.name = e.Subject
		t.notices = append(t.notices, e.sequence)
	}
}

// count counts a message as unread unless the account has read it.
func (t *thread) count(e *entry) {
	if t.seen = t.seen || e.FromMe; !t.seen {
		t.unread++
	}
	if t.name == nil && !e.FromMe && !isGroup(e.Chat) {
		t.name = e.Name
	}
}

// stillCounting reports whether any of the threads may have more unread messages.
func stillCounting(threads []*thread) bool {
	return slices.ContainsFunc(threads, func(t *thread) bool { return !t.seen })
}

// threadIndex maps each address of a chat to its thread.
type threadIndex map[string]*thread

// threadFor returns the thread of an entry and creates it if needed.
func (b threadIndex) threadFor(e *entry) *thread {
	addresses := e.addresses()
	var t *thread
	for _, a := range addresses {
		if t = b[a]; t != nil {
			break
		}
	}
	if t == nil {
		t = &thread{changes: make(changes)}
	}
	for _, a := range addresses {
		if b[a] == nil {
			b[a] = t
		}
	}
	return t
}

// sequences returns the sequence numbers of the events that the next page needs: one for each chat that has been
// listed, and the pending events of the other chats. A contact with two addresses appears twice.
func (b threadIndex) sequences() (list []int64) {
	for _, t := range b {
		switch {
		case t.earlier != nil:
			list = append(list, t.earlier.sequence)
		case t.last != nil:
			list = append(list, t.last.sequence)
		default:
			list = append(append(list, t.changes.sequences()...), t.notices...)
		}
	}
	return list
}
