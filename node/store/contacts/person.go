package contacts

import (
	"context"
	"slices"

	"session-manager/node/ownership"
)

// Person holds the addresses of one person, as digits.
type Person struct {
	// Phone, OtherPhone and LID are the addresses to store. Each is "" if it is unknown. OtherPhone is the other national form of
	// Phone. It is worth storing because a later lookup by LID yields only the form that WhatsApp knows, which may be either one.
	Phone, OtherPhone, LID string
	// Phones and LIDs are the addresses to look for. There are two LIDs if both national forms are on WhatsApp.
	Phones, LIDs []string
}

// Identify returns the person with the given addresses, of which the likeliest comes first. It adds only pairs that the account knows,
// and ignores JIDs that don't name a person. It returns errors untranslated.
func (d *Directory) Identify(ctx context.Context, c ownership.Cliente, jids []string) (Person, error) {
	people, err := d.IdentifyAll(ctx, c, [][]string{jids})
	return people[0], err
}

// IdentifyAll is like Identify for several people. The result has an element for each, even after an error.
func (d *Directory) IdentifyAll(ctx context.Context, c ownership.Cliente, addresses [][]string) ([]Person, error) {
	people := make([]Person, len(addresses))
	var phones, lids []string
	for i, jids := range addresses {
		people[i] = personAt(jids)
		phones = append(phones, people[i].Phones...)
		lids = append(lids, people[i].LIDs...)
	}
	if len(phones)+len(lids) == 0 {
		return people, nil
	}

	device, err := d.DeviceJID(ctx, c)
	if err != nil {
		return people, err
	}
	pairs, err := d.queryPairs(ctx, knownPairsSQL, int64(c), device, phones, lids)
	if err != nil {
		return people, err
	}

	for i := range people {
		if !people[i].IsEmpty() {
			people[i].complete(pairs)
		}
	}
	return people, nil
}

// personAt returns a person who has only the addresses to look for.
func personAt(jids []string) (p Person) {
	for _, jid := range jids {
		lid, pn, _ := SplitAddresses(jid, "")
		if lid, ok := lid.(string); ok {
			p.LIDs = appendNew(p.LIDs, lid)
		}
		if pn, ok := pn.(string); ok {
			p.Phones = appendNew(p.Phones, pn)
		}
	}
	return p
}

// complete adds the addresses in those pairs of a LID and a number that belong to the person, and chooses the addresses to store.
func (p *Person) complete(pairs [][2]string) {
	var own [][2]string
	for _, pair := range pairs {
		if slices.Contains(p.LIDs, pair[0]) || slices.Contains(p.Phones, pair[1]) {
			own = append(own, pair)
		}
	}

	p.LID, p.Phone = p.likeliest(own)
	for _, pair := range own {
		p.LIDs = appendNew(p.LIDs, pair[0])
		p.Phones = appendNew(p.Phones, pair[1])
	}
	p.OtherPhone = OtherThan(p.Phone, p.Phones...)
}

// IsEmpty reports whether the person has no address.
func (p *Person) IsEmpty() bool { return len(p.Phones)+len(p.LIDs) == 0 }

// likeliest chooses among the given addresses and their known pairs. A LID is unambiguous, so it decides if there is one. Otherwise
// the national form that has a pair is the one that WhatsApp knows.
func (p *Person) likeliest(pairs [][2]string) (lid, phone string) {
	if len(p.LIDs) > 0 {
		if i := slices.IndexFunc(pairs, func(pair [2]string) bool { return pair[0] == p.LIDs[0] }); i >= 0 {
			return pairs[i][0], pairs[i][1]
		}
		return p.LIDs[0], OtherThan("", p.Phones...)
	}
	for _, phone := range p.Phones {
		if i := slices.IndexFunc(pairs, func(pair [2]string) bool { return pair[1] == phone }); i >= 0 {
			return pairs[i][0], phone
		}
	}
	return "", p.Phones[0]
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

func appendNew(list []string, s string) []string {
	if slices.Contains(list, s) {
		return list
	}
	return append(list, s)
}
