package numberplan

import (
	"fmt"
	"strings"

	"github.com/nyaruka/phonenumbers"

	"session-manager/node/lib/numberform"
	"session-manager/node/lib/phonenumber"
)

// Readings are the two people whom a text without a plus may mean. In Brazil, 51 is an area code and also Peru:
//
//	(51) 96123-4567   +51961234567 as written, or +5551961234567; ambiguous
//	11961234567       +11961234567 as written, which isn't valid, or +5511961234567
type Readings struct {
	Written     string // with the first digits as the country code
	National    string // always valid
	HasAreaCode bool   // the text begins with the area code of National in parentheses
}

// MayBeNational reports whether a text is a number that doesn't say whether it has a country code, and returns it as written.
func MayBeNational(text string) (written string, ok bool) {
	if phonenumber.HasPlus(text) {
		return "", false
	}
	written, err := Parse(text)
	return written, err == nil
}

// ReadingsIn reports whether a text would be another, valid number in a country, which may be empty.
func ReadingsIn(text, country string) (r Readings, ok bool) {
	if r.Written, ok = MayBeNational(text); !ok || country == "" {
		return r, false
	}

	r.National = withCountryCode(phonenumber.Normalize(text), country)
	if r.National == r.Written || numberform.Other(r.National) == r.Written || !IsValid(r.National) {
		return r, false
	}
	r.HasAreaCode = strings.HasPrefix(phonenumber.StripInvisible(text), "("+areaCodeOf(r.National)+")")

	// Where landlines have any length, as in Germany, most full numbers would be one of them too.
	return r, r.HasAreaCode || !IsValid(r.Written) || mayBeMobile(r.National) && CountryOf(r.Written) != country
}

// IsAmbiguous reports whether the text looks national, but would reach a real number abroad.
func (r Readings) IsAmbiguous() bool { return r.HasAreaCode && IsValid(r.Written) }

// Ambiguity returns the error for an ambiguous text.
func (r Readings) Ambiguity() error {
	return fmt.Errorf("the number %w: write +%s or +%s", ErrAmbiguous, r.National, r.Written)
}

// Advice returns a sentence with both readings.
func (r Readings) Advice() string {
	return fmt.Sprintf("Without a plus, this number is read as +%s; if you mean the one in the account's country, write +%s",
		r.Written, r.National)
}

// areaCodeOf returns the first group of a valid number's national format, without a trunk prefix.
func areaCodeOf(number string) string {
	parsed, _ := phonenumbers.Parse("+"+number, "")
	national := strings.TrimPrefix(phonenumbers.Format(parsed, phonenumbers.NATIONAL), "8 (") // Russia's trunk prefix
	national = strings.TrimLeft(national, "(0")
	return strings.TrimSuffix(national, strings.TrimLeft(national, "0123456789"))
}
