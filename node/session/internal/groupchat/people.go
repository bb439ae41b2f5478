package groupchat

import (
	"cmp"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// Person is somebody whom a caller has named.
type Person struct {
	JID     types.JID // as the caller did; a phone number in the form that WhatsApp knows
	Other   types.JID // the other address. WhatsApp may be told it, and callers not; zero: unknown
	Token   []byte    // by which WhatsApp sees that the person trusts the account; nil: none
	Missing bool      // WhatsApp has no such account
}

// in returns the address by which a group knows a person, if that is known, and the other one.
func (p Person) in(byNumber bool) (jid, other types.JID) {
	if p.Other.IsEmpty() || (p.JID.Server == types.DefaultUserServer) == byNumber {
		return p.JID, p.Other
	}
	return p.Other, p.JID
}

// participants returns the nodes that name people in a query, each person once. Whoever is to be added comes with all that helps to find
// them.
func participants(people []Person, byNumber, isNew bool) []waBinary.Node {
	var nodes []waBinary.Node
	seen := make(map[types.JID]bool, len(people))
	for _, p := range people {
		jid, other := p.in(byNumber)
		if p.Missing || seen[jid] {
			continue
		}
		seen[jid] = true
		n := waBinary.Node{Tag: "participant", Attrs: waBinary.Attrs{"jid": jid}}
		if isNew && other.Server == types.DefaultUserServer {
			n.Attrs["phone_number"] = other
		}
		if isNew && len(p.Token) > 0 {
			n.Content = []waBinary.Node{{Tag: "privacy", Content: p.Token}}
		}
		nodes = append(nodes, n)
	}
	return nodes
}

// Results returns what became of people, in their order. action is that of MembersQuery or of DecisionQuery, and rows are the nodes in the
// answer to it. someone returns a person as callers may see them, from the address that they used and the other one, if WhatsApp has sent
// it.
func Results(
	action string, people []Person, rows []waBinary.Node, someone func(jid, other types.JID) account.Someone,
) []account.MemberResult {
	answers := make(map[types.JID]*waBinary.Node, 2*len(rows)) // by each address: WhatsApp may use another one than the query
	for i := range rows {
		if rows[i].Tag != "participant" {
			continue
		}
		for _, jid := range addressesOf(&rows[i]) {
			answers[jid] = &rows[i]
		}
	}
	results := make([]account.MemberResult, len(people))
	for i, p := range people {
		row := cmp.Or(answers[p.JID], answers[p.Other])
		other := types.EmptyJID
		if row != nil {
			for _, jid := range addressesOf(row) {
				if jid != p.JID && jid != p.Other { // the query may have named p.Other, which the account needn't know
					other = jid
				}
			}
		}
		results[i].Someone = someone(p.JID, other)
		switch {
		case p.Missing:
			results[i].Reason = notOnWhatsApp
		case row == nil: // nobody has changed anything for this person
			results[i].Reason = Unknown
		default:
			refuse(&results[i], action, row)
		}
	}
	return results
}

func addressesOf(row *waBinary.Node) (list []types.JID) {
	attrs := row.AttrGetter()
	for _, key := range []string{"jid", "phone_number", "lid"} {
		if jid := attrs.OptionalJIDOrEmpty(key); !jid.IsEmpty() {
			list = append(list, jid.ToNonAD())
		}
	}
	return list
}
