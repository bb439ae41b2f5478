package groupchat

import (
	"cmp"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
)

// Candidate is a person that a request names.
type Candidate struct {
	JID     types.JID // as the caller named the person, with a phone number in the form that WhatsApp knows
	Other   types.JID // the other address, if known; it may be sent to WhatsApp but not shown to callers
	Token   []byte    // privacy token that shows that the person trusts the account, or nil
	Skipped string    // the reason for leaving the person out of queries, such as NotOnWhatsApp; usually empty
}

// address returns the address by which a group knows a person, if that is known, and the other one.
func (p Candidate) address(byNumber bool) (jid, other types.JID) {
	if p.Other.IsEmpty() || (p.JID.Server == types.DefaultUserServer) == byNumber {
		return p.JID, p.Other
	}
	return p.Other, p.JID
}

// participants returns the nodes that name people in a query, each person once. If isNew is set, the people are being
// added, and the nodes include their phone numbers and privacy tokens.
func participants(people []Candidate, byNumber, isNew bool) []waBinary.Node {
	var nodes []waBinary.Node
	seen := make(map[types.JID]bool, len(people))
	for _, p := range people {
		jid, other := p.address(byNumber)
		if p.Skipped != "" || seen[jid] {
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

// Results returns the result of a change for each person, in order. action is that of MembersQuery or DecisionQuery,
// and rows are the nodes of the response. personID describes a person as callers may see them, given the address that
// the caller used and the other one, if WhatsApp has sent it.
func Results(
	action string, people []Candidate, rows []waBinary.Node, personID func(jid, other types.JID) address.Person,
) []account.MemberResult {
	// Index the rows by every address, because WhatsApp may use a different one than the query.
	byAddress := make(map[types.JID]*waBinary.Node, 2*len(rows))
	for i := range rows {
		if rows[i].Tag != "participant" {
			continue
		}
		for _, jid := range addressesOf(&rows[i]) {
			byAddress[jid] = &rows[i]
		}
	}
	results := make([]account.MemberResult, len(people))
	for i, p := range people {
		row := cmp.Or(byAddress[p.JID], byAddress[p.Other])
		other := types.EmptyJID
		if row != nil {
			for _, jid := range addressesOf(row) {
				if jid != p.JID && jid != p.Other { // the response may echo p.Other, which the account may not be allowed to see
					other = jid
				}
			}
		}
		results[i].Person = personID(p.JID, other)
		switch {
		case p.Skipped != "" && row == nil:
			results[i].Reason = p.Skipped
		case row == nil: // the response doesn't mention this person
			results[i].Reason = Unknown
		default:
			setReason(&results[i], action, row)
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
