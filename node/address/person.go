package address

import "cmp"

// Person identifies a person. An unknown address is empty.
type Person struct {
	Phone string // digits, in the national form that WhatsApp knows
	LID   string // a JID
}

// PersonAt returns the person with the first phone number and the first LID among the JIDs. It ignores all other JIDs.
func PersonAt(jids ...string) (p Person) {
	for _, jid := range jids {
		if IsPhone(jid) {
			p.Phone = cmp.Or(p.Phone, User(jid))
		} else if IsLID(jid) {
			p.LID = cmp.Or(p.LID, jid)
		}
	}
	return p
}

// Chat returns the person's JIDs, the phone number's first.
func (p Person) Chat() Chat { return Of(Phone(p.Phone), p.LID) }

// Is reports whether two people are known to be the same, because they share an address.
func (p Person) Is(other Person) bool {
	return p.Phone != "" && p.Phone == other.Phone || p.LID != "" && p.LID == other.LID
}

// MayBe is like Is, but is also true if no addresses can be compared, as when one person has only a number and the other only a LID.
func (p Person) MayBe(other Person) bool {
	return p.Is(other) || (p.Phone == "" || other.Phone == "") && (p.LID == "" || other.LID == "")
}
