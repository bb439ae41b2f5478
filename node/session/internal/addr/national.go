package addr

import (
	"regexp"
	"strings"

	"github.com/nyaruka/phonenumbers"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// mexicanPrefix matches the prefixes of domestic calls in Mexico until 2019. Address books still have them.
var mexicanPrefix = regexp.MustCompile(`^(044|045|01)(\d{10})$`)

// ParseNational is like ParseRecipient, but also accepts numbers of country without their country code. country is two
// capital letters, or empty. Some digits are valid both with and without a country code. In that case the reading that
// is valid in country wins, and foreign numbers need a + or 00.
//
// ParseNational never rejects a number because of a country's numbering plan, since WhatsApp accepts more than the
// plans list.
func ParseNational(text, country string) (types.JID, error) {
	if country == "" {
		return ParseRecipient(text)
	}
	if !phonenumbers.GetSupportedRegions()[country] {
		return types.JID{}, account.ErrInvalidCountry
	}
	digits := NormalizeNumber(text)
	visible := strings.Map(LatinDigit, StripInvisible(text))
	if strings.Contains(text, "@") || strings.HasPrefix(visible, "+") || strings.HasPrefix(visible, "00") {
		return ParseRecipient(text)
	}
	intl, intlErr := phonenumbers.Parse("+"+digits, "")
	if intlErr == nil && phonenumbers.IsValidNumberForRegion(intl, country) {
		return ParseRecipient(digits)
	}
	if country == "MX" {
		digits = mexicanPrefix.ReplaceAllString(digits, "$2")
	}
	national, err := phonenumbers.Parse(digits, country)
	if err != nil {
		return ParseRecipient(digits)
	}
	isForeign := intlErr == nil && phonenumbers.IsValidNumber(intl)
	if phonenumbers.IsValidNumberForRegion(national, country) || !isForeign && phonenumbers.IsPossibleNumber(national) {
		return ParseRecipient(phonenumbers.Format(national, phonenumbers.E164))
	}
	return ParseRecipient(digits)
}
