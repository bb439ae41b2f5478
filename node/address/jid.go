// Package address names chats.
//
// A JID is one address, such as 5491100000001@s.whatsapp.net. A group has one. A person has up to three: a phone number, its other national
// form, and a LID, which WhatsApp uses in place of a number that may be hidden. Data may be stored under any of them, so code that finds or
// compares chats uses the type Chat instead of a single JID.
//
// Person is the one type for a person's addresses, and Person.Is decides whether two people are the same.
//
// addresstext.Parse returns the Chat that a caller has named, and InEvent that of an event.
// Chat.With and Chat.Exact add the addresses that only the account knows, from the Pairs that the store looks up.
package address

import "strings"

// The suffixes of JIDs.
const (
	PhoneSuffix     = "@s.whatsapp.net"
	LIDSuffix       = "@lid"
	GroupSuffix     = "@g.us"
	ChannelSuffix   = "@newsletter"
	BroadcastSuffix = "@broadcast" // broadcast lists and statuses
	// LegacySuffix stands for PhoneSuffix in requests from programs that were written for whatsapp-web.js.
	LegacySuffix = "@c.us"
)

// IsPhone reports whether a JID is a phone number.
func IsPhone(jid string) bool { return strings.HasSuffix(jid, PhoneSuffix) }

// IsLID reports whether a JID is a LID.
func IsLID(jid string) bool { return strings.HasSuffix(jid, LIDSuffix) }

// IsGroup reports whether a JID is a group's.
func IsGroup(jid string) bool { return strings.HasSuffix(jid, GroupSuffix) }

// IsChannel reports whether a JID is a channel's.
func IsChannel(jid string) bool { return strings.HasSuffix(jid, ChannelSuffix) }

// IsBroadcast reports whether a JID is that of a broadcast list or of statuses.
func IsBroadcast(jid string) bool { return strings.HasSuffix(jid, BroadcastSuffix) }

// Phone returns the JID of a phone number, or "" for no digits.
func Phone(digits string) string { return join(digits, PhoneSuffix) }

// LID returns the JID of a LID, or "" for no digits.
func LID(digits string) string { return join(digits, LIDSuffix) }

func join(user, suffix string) string {
	if user == "" {
		return ""
	}
	return user + suffix
}

// User returns a JID without its suffix.
func User(jid string) string {
	user, _, _ := strings.Cut(jid, "@")
	return user
}

// Short returns the digits of a phone number's JID, and any other JID unchanged.
func Short(jid string) string { return strings.TrimSuffix(jid, PhoneSuffix) }
