package addr

import (
	"regexp"
	"strings"

	"github.com/nyaruka/phonenumbers"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// mexican matches the prefixes that Mexico dialled before its own numbers until 2019. Address books still have them.
var mexican = regexp.MustCompile(`^(044|045|01)(\d{10})$`)

// ParseNational parses a recipient like ParseRecipient, but also accepts numbers without country code that belong to
// country, two capital letters ("": none). Some digits are valid both with and without a country code. Then the reading
// that is valid in country wins, and foreign numbers need a + or 00.
//
// It refuses no number because of a country's numbering plan, which is less complete than what WhatsApp accepts.
func ParseNational(text, country string) (types.JID, error) {
	if country == "" {
		return ParseRecipient(text)
	}
	if !phonenumbers.GetSupportedRegions()[country] {
		return types.JID{}, account.ErrInvalidCountry
	}
	digits := NormalizeNumber(text)
	shown := strings.Map(LatinDigit, StripInvisible(text))
	if strings.Contains(text, "@") || strings.HasPrefix(shown, "+") || strings.HasPrefix(shown, "00") {
		return ParseRecipient(text)
	}
	whole, wholeErr := phonenumbers.Parse("+"+digits, "")
	if wholeErr == nil && phonenumbers.IsValidNumberForRegion(whole, country) {
		return ParseRecipient(digits)
	}
	if country == "MX" {
		digits = mexican.ReplaceAllString(digits, "$2")
	}
	national, err := phonenumbers.Parse(digits, country)
	if err != nil {
		return ParseRecipient(digits)
	}
	isForeign := wholeErr == nil && phonenumbers.IsValidNumber(whole)
	if phonenumbers.IsValidNumberForRegion(national, country) || !isForeign && phonenumbers.IsPossibleNumber(national) {
		return ParseRecipient(phonenumbers.Format(national, phonenumbers.E164))
	}
	return ParseRecipient(digits)
}
