package session

import "session-manager/node/session/internal/addr"

// ParsePerson returns the JID of the person that a phone number or a JID names. It rejects groups.
func ParsePerson(text string) (string, error) { return addr.ParsePerson(text) }

// ParseChat returns the JIDs under which the event log may have the chat that a phone number or a JID names.
func ParseChat(text string) ([]string, error) { return addr.ParseChat(text) }
