package session

import "session-manager/node/session/internal/addr"

// ParsePerson returns the JID for a person's phone number or JID. It rejects groups.
func ParsePerson(text string) (string, error) { return addr.ParsePerson(text) }

// ParseChat returns the JIDs under which the event log may store a chat, given its phone number or JID.
func ParseChat(text string) ([]string, error) { return addr.ParseChat(text) }
