package payload

import (
	"cmp"

	"go.mau.fi/util/ptr"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/address"
)

// People resolves the addresses of people.
type People struct {
	Own, OwnLID types.JID // the account's two addresses
	BaseURL     string    // base URL of the product's API, for links; "" makes them relative
	// Other returns a person's other address: the LID of a phone number, or the phone number of a LID. It returns the
	// zero JID if that is unknown. Other may be nil.
	Other func(types.JID) types.JID
}

// Person is the form of an address.Person in payloads, where an unknown address is null.
type Person struct {
	Phone *string `json:"phone"` // digits
	LID   *string `json:"lid"`   // a JID
}

// Complete fills in the addresses that were unknown when the payload was written.
func (p *Person) Complete(known address.Person) {
	p.Phone = cmp.Or(p.Phone, textOrNil(known.Phone))
	p.LID = cmp.Or(p.LID, textOrNil(known.LID))
}

// In returns the addresses of the chat in which an event names the person.
func (p Person) In(chat string) address.Chat {
	return address.InEvent(chat, ptr.Val(p.Phone), ptr.Val(p.LID))
}

// addresses returns a person's phone number and LID, without the device. alt is the other address, if WhatsApp has sent
// it.
func (p People) addresses(jid, alt types.JID) (pn, lid types.JID) {
	for _, j := range []types.JID{jid, alt} {
		switch j.Server {
		case types.DefaultUserServer, types.HostedServer, types.LegacyUserServer:
			pn = types.NewJID(j.User, types.DefaultUserServer)
		case types.HiddenUserServer, types.HostedLIDServer:
			lid = types.NewJID(j.User, types.HiddenUserServer)
		}
	}
	switch {
	case p.isSelf(pn), p.isSelf(lid):
		return p.Own, p.OwnLID
	case p.Other == nil:
	case pn.IsEmpty() && !lid.IsEmpty():
		pn = p.Other(lid).ToNonAD()
	case lid.IsEmpty() && !pn.IsEmpty():
		lid = p.Other(pn).ToNonAD()
	}
	return pn, lid
}

// isSelf reports whether a JID is the account itself.
func (p People) isSelf(jid types.JID) bool {
	return jid.User != "" && (jid.User == p.Own.User || jid.User == p.OwnLID.User)
}

// Identify returns both addresses of a person, as far as the account knows them. alt is the other address, if WhatsApp has sent it.
func (p People) Identify(jid, alt types.JID) address.Person {
	pn, lid := p.addresses(jid, alt)
	return address.Person{Phone: pn.User, LID: lid.String()}
}

// Same reports whether two JIDs belong to one person.
func (p People) Same(a, b types.JID) bool {
	return a == b || p.Identify(a, types.EmptyJID).Is(address.PersonAt(b.ToNonAD().String()))
}

// person returns both addresses of a person.
func (p People) person(jid, alt types.JID) Person {
	pn, lid := p.addresses(jid, alt)
	return Person{Phone: textOrNil(pn.User), LID: textOrNil(lid.String())}
}

// address returns the JID at which callers can message a person.
func (p People) address(jid, alt types.JID) string {
	pn, lid := p.addresses(jid, alt)
	return cmp.Or(pn.String(), lid.String(), jid.ToNonAD().String())
}

// resolveText is like address, but takes a JID in text form. It returns any other text unchanged.
func (p People) resolveText(text string) string {
	jid, err := types.ParseJID(text)
	if err != nil || jid.User == "" {
		return text
	}
	return p.address(jid, types.EmptyJID)
}

// Chat returns the JID at which callers can message a chat, and the other person in it. For a group there is no such
// person, and alt is ignored.
func (p People) Chat(chat, alt types.JID) (name string, other Person) {
	switch chat.Server {
	case types.DefaultUserServer, types.HiddenUserServer, types.HostedServer, types.HostedLIDServer, types.LegacyUserServer:
		return p.address(chat, alt), p.person(chat, alt)
	}
	return chat.ToNonAD().String(), Person{}
}

// actor returns the person who made a change, or nil if WhatsApp doesn't name one.
func (p People) actor(jid, alt *types.JID) *Person {
	if jid == nil || jid.IsEmpty() {
		return nil
	}
	if alt == nil {
		alt = &types.EmptyJID
	}
	person := p.person(*jid, *alt)
	return &person
}
