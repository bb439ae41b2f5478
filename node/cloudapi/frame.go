package cloudapi

import (
	"cmp"

	"go.mau.fi/util/ptr"
)

// envelope is the body of a webhook call. Clients read only the first entry, the first change and the first message or
// status, so there is one of each.
type envelope struct {
	Object string   `json:"object"`
	Entry  [1]entry `json:"entry"`
}

type entry struct {
	ID      string    `json:"id"`
	Changes [1]change `json:"changes"`
}

type change struct {
	Field string `json:"field"`
	Value value  `json:"value"`
}

type value struct {
	Product  string    `json:"messaging_product"`
	Metadata metadata  `json:"metadata"`
	Contacts []contact `json:"contacts"` // exactly one; some clients fail without it, even for statuses
	Messages []message `json:"messages,omitempty"`
	Echoes   []message `json:"message_echoes,omitempty"`
	Statuses []status  `json:"statuses,omitempty"`
}

type metadata struct {
	Phone string `json:"display_phone_number"`
	ID    string `json:"phone_number_id"`
}

type contact struct {
	Profile profile `json:"profile"`
	Phone   string  `json:"wa_id,omitempty"` // never a LID's digits, which clients would use as a phone number
	UserID  string  `json:"user_id"`
}

type profile struct {
	Name string `json:"name"`
}

// otherParty returns the contact that the event is about. For an outgoing group message, that is the account itself.
func (e *event) otherParty() contact {
	phone, lid, name := ptr.Val(e.Phone), ptr.Val(e.LID), ptr.Val(e.Name)
	switch {
	case e.FromMe && e.Group:
		phone, lid = e.Own, ""
	case e.FromMe:
		name = "" // Name is the account's own
	}
	id := UserID(lid, phone)
	return contact{Profile: profile{cmp.Or(name, phone, id)}, Phone: e.address(phone, lid), UserID: id}
}
