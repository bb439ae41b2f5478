package finder

import (
	"strings"

	"session-manager/node/address"
	"session-manager/node/address/addresstext"
	"session-manager/node/lib/numberplan"
	"session-manager/node/lib/phonenumber"
)

const (
	maxCallingCode = 3
	// minBareLID is the fewest digits that may be a LID without its suffix. It spares most national numbers the probes for one.
	minBareLID = 12
)

// readings returns the JIDs that a text may mean in an account whose own number starts with prefix: the address as written, a number of the
// account's country, and a LID.
func readings(text, prefix string) []string {
	written, _ := addresstext.Parse(text) // the text may be an ID
	jids := []string{written.JID()}

	for length := 1; length <= len(prefix); length++ {
		if country, ok := numberplan.Country(prefix[:length]); ok {
			number, _ := numberplan.ParseIn(text, country) // an ambiguous number still has its national reading
			if jid := address.Phone(number); !written.Has(jid) {
				jids = append(jids, mobileForm(jid))
			}
		}
	}

	if phonenumber.IsDigits(text) && len(text) >= minBareLID {
		jids = append(jids, address.LID(text))
	}
	return address.Of(jids...)
}

// mobileForm returns the longer of a number's two national forms. Argentines omit the 9 at home, while WhatsApp shows it.
func mobileForm(jid string) string {
	for _, form := range address.Of(jid).WithForms() {
		if len(form) > len(jid) {
			return form
		}
	}
	return jid
}

// withoutCountryCode returns the JIDs under which sends to these people were rejected if the caller omitted the account's country code.
func withoutCountryCode(people address.Chat, prefix string) (jids []string) {
	for length := 1; length <= len(prefix); length++ {
		if _, isCode := numberplan.Country(prefix[:length]); !isCode {
			continue
		}

		for _, number := range people.WithForms().Phones() {
			digits, ok := strings.CutPrefix(number, prefix[:length])
			if jid := address.Phone(digits); ok && !people.Has(jid) {
				jids = append(jids, jid)
			}
		}
	}
	return jids
}
