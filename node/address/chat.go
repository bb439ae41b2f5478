package address

import (
	"slices"

	"session-manager/node/lib/numberform"
)

// Chat holds the JIDs of one group or person, the likeliest first. Its methods never modify it.
type Chat []string

// Of returns the chat with these JIDs. It skips empty and repeated ones.
func Of(jids ...string) Chat { return Chat(nil).add(jids...) }

// InEvent returns the chat of an event, given the payload's fields chat, phone and lid.
func InEvent(chat, phone, lid string) Chat {
	if IsGroup(chat) || IsBroadcast(chat) || IsChannel(chat) { // the person is only the sender
		return Chat{chat}
	}
	return Of(chat, Phone(phone), lid)
}

func (c Chat) add(jids ...string) Chat {
	c = slices.Clip(c)
	for _, jid := range jids {
		if jid != "" && !c.Has(jid) {
			c = append(c, jid)
		}
	}
	return c
}

// JID returns the likeliest address, or "" if there is none. After parsing, it is the one that the caller wrote.
func (c Chat) JID() string {
	if len(c) == 0 {
		return ""
	}
	return c[0]
}

// IsGroup reports whether the chat is a group.
func (c Chat) IsGroup() bool { return IsGroup(c.JID()) }

// Has reports whether a JID is one of the chat's.
func (c Chat) Has(jid string) bool { return slices.Contains(c, jid) }

// Is reports whether two chats share an address.
func (c Chat) Is(other Chat) bool { return slices.ContainsFunc(other, c.Has) }

// Phones returns the digits of the chat's phone numbers.
func (c Chat) Phones() []string { return c.users(IsPhone) }

// LIDs returns the digits of the chat's LIDs.
func (c Chat) LIDs() []string { return c.users(IsLID) }

func (c Chat) users(matches func(jid string) bool) (users []string) {
	for _, jid := range c {
		if matches(jid) {
			users = append(users, User(jid))
		}
	}
	return users
}

// IndexKey returns the JID under which the chat's messages are indexed. It prefers the LID, which stays the same when a number becomes
// known.
func (c Chat) IndexKey() string {
	if i := slices.IndexFunc(c, IsLID); i >= 0 {
		return c[i]
	}
	return c.JID()
}

// OutboxKey returns the JID under which the outbox orders the chat's items. It prefers a phone number, because a recipient is looked up
// only when an item leaves, and picks the same one for both national forms.
func (c Chat) OutboxKey() string {
	key := c.JID()
	for _, jid := range c {
		if IsPhone(jid) && (!IsPhone(key) || jid < key) {
			key = jid
		}
	}
	return key
}

// WithForms adds the other national form of the chat's number. People type either form, and WhatsApp knows only one.
func (c Chat) WithForms() Chat {
	for _, phone := range c.Phones() {
		c = c.add(Phone(numberform.Other(phone)))
	}
	return c
}

// Pairs maps the JID of a phone number to that of its LID, and back.
type Pairs map[string]string

// With adds the counterpart of every address. In the rare case that the two forms of a number belong to two people, the result covers both.
// Use it where that does less harm than missing the person, as for an opt-out.
func (c Chat) With(pairs Pairs) Chat {
	all := c
	for _, jid := range c {
		all = all.add(pairs[jid])
	}
	return all
}

// Exact is like With, but ends with the first address that has a counterpart. WhatsApp knows that form of the number, so a later one may
// belong to another person. Use it to show a chat, or to grant access to one.
func (c Chat) Exact(pairs Pairs) Chat {
	for i, jid := range c {
		if other := pairs[jid]; other != "" {
			return c[:i+1].add(other)
		}
	}
	return c
}
