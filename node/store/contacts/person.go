package contacts

import (
	"cmp"
	"context"

	"go.mau.fi/util/exslices"

	"session-manager/node/address"
	"session-manager/node/ownership"
)

// Match holds all addresses that may belong to the person whom a caller has named.
type Match struct {
	// Phone, OtherPhone and LID are the digits to store. Each is "" if it is unknown. OtherPhone is the other national form of
	// Phone. It is worth storing because a later lookup by LID yields only the form that WhatsApp knows, which may be either one.
	Phone, OtherPhone, LID string
	// Chat has the addresses to look for. There are two LIDs if both national forms are on WhatsApp.
	address.Chat
}

// Identify returns the person in a chat, who is empty for a group. It adds only pairs that the account knows.
func (d *Directory) Identify(ctx context.Context, c ownership.Cliente, jids address.Chat) (Match, error) {
	people, err := d.IdentifyAll(ctx, c, []address.Chat{jids})
	return people[0], err
}

// IdentifyAll is like Identify for several chats. The result has an element for each, even after an error.
func (d *Directory) IdentifyAll(ctx context.Context, c ownership.Cliente, chats []address.Chat) ([]Match, error) {
	people := make([]Match, len(chats))
	var jids []string
	for i, chat := range chats {
		people[i].Chat = address.Of(exslices.CastFunc(chat, PlainJID)...)
		jids = append(jids, people[i].Chat...)
	}

	pairs, err := d.KnownPairs(ctx, c, jids)
	for i := range people {
		p := &people[i]
		p.LID, p.Phone = likeliest(p.Chat, pairs)
		p.Chat = p.With(pairs)
		p.OtherPhone = OtherThan(p.Phone, p.Phones()...)
	}
	return people, err
}

// Likeliest returns the addresses under which to store something about the person or group.
func (p *Match) Likeliest() address.Chat {
	if p.IsEmpty() {
		return p.Chat
	}
	return address.Of(address.Phone(p.Phone), address.LID(p.LID))
}

// IsEmpty reports whether the person has no address.
func (p *Match) IsEmpty() bool { return p.Phone == "" && p.LID == "" }

// likeliest chooses among the given addresses and their known pairs. A LID is unambiguous, so it decides if there is one. Otherwise
// the national form that has a pair is the one that WhatsApp knows.
func likeliest(chat address.Chat, pairs address.Pairs) (lid, phone string) {
	phones := chat.Phones()
	if lids := chat.LIDs(); len(lids) > 0 {
		return lids[0], cmp.Or(address.User(pairs[address.LID(lids[0])]), cmp.Or(phones...))
	}

	for _, phone := range phones {
		if lid := pairs[address.Phone(phone)]; lid != "" {
			return address.User(lid), phone
		}
	}
	return "", cmp.Or(phones...)
}

// OtherThan returns the first of the candidates that is neither phone nor empty, or "" if there is none.
func OtherThan(phone string, candidates ...string) string {
	for _, other := range candidates {
		if other != "" && other != phone {
			return other
		}
	}
	return ""
}
