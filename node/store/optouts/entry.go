package optouts

import (
	"cmp"
	"slices"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/store/contacts"
)

// entry is a row of opt_outs.
type entry struct {
	account.OptOut
	otherPhone string // the other national form of Phone
}

// merge combines a new entry with the stored ones that match it, which are sorted oldest first. It returns the result and the entries
// that the result replaces. The oldest of those provides the source and the time.
//
// An entry with another LID or another number is not replaced, because one of its addresses would be lost. That happens if a person
// changes their number, or a number changes hands.
func merge(added entry, stored []entry) (merged entry, replaced []entry) {
	merged = added
	for _, e := range stored {
		if !merged.agreesWith(e) {
			continue
		}
		if len(replaced) == 0 {
			merged.Source, merged.CreatedAt = e.Source, e.CreatedAt
		}
		phone := cmp.Or(merged.Phone, e.Phone)
		if added.LID == "" { // nothing shows that the caller's national form is the better one
			phone = cmp.Or(e.Phone, merged.Phone)
		}
		merged.otherPhone = contacts.OtherThan(phone, merged.Phone, merged.otherPhone, e.Phone, e.otherPhone)
		merged.Phone, merged.LID = phone, cmp.Or(merged.LID, e.LID)
		replaced = append(replaced, e)
	}
	return merged, replaced
}

// matches reports whether the entry has one of a person's addresses, as matchesSQL does.
func (e *entry) matches(p *contacts.Match) bool {
	return slices.ContainsFunc(p.Chat, func(jid string) bool {
		user := address.User(jid)
		return (user == e.Phone || user == e.otherPhone) && address.IsPhone(jid) || user == e.LID && address.IsLID(jid)
	})
}

// agreesWith reports whether one entry can hold the addresses of both.
func (e *entry) agreesWith(other entry) bool {
	sameLID := e.LID == "" || other.LID == "" || e.LID == other.LID
	samePhone := e.Phone == "" || other.Phone == "" || e.Phone == other.Phone || e.Phone == other.otherPhone || e.otherPhone == other.Phone
	return sameLID && samePhone
}
