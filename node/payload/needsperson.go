package payload

import (
	"cmp"

	"session-manager/node/address"
)

// The reasons why a chat needs a person.
const (
	PersonRequested = "requested"
	TurnLimit       = "turn_limit"
)

// NeedsPerson returns the payload of chat.needs_person.
func NeedsPerson(chat address.Chat, reason string) []byte {
	person := Person{Phone: textOrNil(cmp.Or(chat.Phones()...)), LID: textOrNil(address.LID(cmp.Or(chat.LIDs()...)))}
	return encode(struct {
		ChatHeader
		Reason string `json:"reason"`
	}{ChatHeader{chat.JID(), person}, reason})
}
