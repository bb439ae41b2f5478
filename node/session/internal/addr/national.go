package addr

import (
	"cmp"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/lib/numberplan"
)

// ParseNational is like ParseRecipient, but also accepts numbers of country without their country code. country may
// be empty. Some digits are valid both with and without a country code. In that case the reading that
// is valid in country wins, and foreign numbers need a + or 00.
//
// ParseNational never rejects a number because of a country's numbering plan, since WhatsApp accepts more than the
// plans list.
func ParseNational(text, country string) (types.JID, error) {
	if country == "" {
		return ParseRecipient(text)
	}
	country, ok := numberplan.Country(country)
	if !ok {
		return types.JID{}, account.ErrInvalidCountry
	}

	number, _ := numberplan.ParseIn(text, country)
	return ParseRecipient(cmp.Or(number, text))
}
