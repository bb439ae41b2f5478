package payload

import (
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// optOutChange is the payload of contact.opted_out and contact.opted_in.
type optOutChange struct {
	Person
	Source  account.OptOutSource `json:"source"`
	Keyword *string              `json:"keyword"` // the text as the person wrote it; null for a change through the API
}

// OptOutByKeyword returns the payload of contact.opted_out or contact.opted_in for a person who has written a keyword.
func OptOutByKeyword(person Person, text string) []byte {
	return encode(optOutChange{person, account.OptOutByKeyword, &text})
}

// OptOutByAPI returns the payload of contact.opted_out or contact.opted_in for an entry that a caller has added or removed.
func OptOutByAPI(entry account.OptOut) []byte {
	person := Person{Phone: textOrNil(entry.Phone)}
	if entry.LID != "" {
		person.LID = new(types.NewJID(entry.LID, types.HiddenUserServer).String())
	}
	return encode(optOutChange{Person: person, Source: account.OptOutByAPI})
}
