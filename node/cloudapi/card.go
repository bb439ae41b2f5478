package cloudapi

import (
	"cmp"
	"strings"

	"session-manager/node/lib/contactcard"
)

// card is a contact card in a message.
type card struct {
	Name   cardName `json:"name"`
	Phones []phone  `json:"phones"` // never empty, because some clients read the first element without a check
}

type cardName struct {
	Formatted string `json:"formatted_name"`
	First     string `json:"first_name"`
}

type phone struct {
	Number string `json:"phone"`
	ID     string `json:"wa_id,omitempty"`
	Type   string `json:"type,omitempty"`
}

// newCard builds a card from a vCard. number holds the digits of its first phone number, or is empty.
func newCard(name, number, vcard string) card {
	var c card
	for _, p := range contactcard.First(vcard).Phones {
		c.Phones = append(c.Phones, phone{Number: p.Number, ID: p.WAID, Type: p.Type})
	}
	if len(c.Phones) == 0 {
		c.Phones = []phone{{Number: number}}
	}
	c.Name.Formatted = cmp.Or(name, c.Phones[0].Number)
	c.Name.First, _, _ = strings.Cut(c.Name.Formatted, " ")
	return c
}
