package session

import "session-manager/node/session/internal/addr"

// ParsePerson returns the JID for a person's phone number or JID. It rejects groups.
func ParsePerson(text string) (string, error) { return addr.ParsePerson(text) }
