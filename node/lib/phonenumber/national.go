package phonenumber

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/nyaruka/phonenumbers"

	"session-manager/node/lib/numberform"
)

// Country parses a two-letter country code in any case, and returns it in capitals.
func Country(text string) (country string, ok bool) {
	country = strings.ToUpper(strings.TrimSpace(text))
	return country, phonenumbers.GetSupportedRegions()[country]
}

// HasPlus reports whether a text starts with + or 00, so that it certainly has a country code.
func HasPlus(text string) bool {
	text = strings.TrimPrefix(strings.Map(LatinDigit, StripInvisible(text)), "(")
	return strings.HasPrefix(text, "+") || strings.HasPrefix(text, "00")
}

// ErrAmbiguous means that the same digits are a valid number both with and without a country code.
var ErrAmbiguous = errors.New("is ambiguous")

// ParseIn is like Parse, but also reads the numbers of a country without their country code. With ErrAmbiguous, it still returns the
// reading that belongs to the country.
func ParseIn(text, country string) (number string, err error) {
	international, err := Parse(text)
	national := withCountryCode(normalize(text), country)
	if HasPlus(text) || national == "" || national == international {
		return international, err
	}

	hasOwnCode := strings.HasPrefix(international, strconv.Itoa(phonenumbers.GetCountryCodeForRegion(country)))
	switch {
	case IsValid(international) && IsValid(national) && numberform.Other(national) != international:
		err = fmt.Errorf("%w: write +%s or +%s", ErrAmbiguous, national, international)
		if hasOwnCode {
			return international, err
		}
		return national, err
	case IsValid(international):
		return international, nil
	case IsValid(national), IsPossible(national) && !(hasOwnCode && IsPossible(international)):
		return Parse(national)
	}
	return international, err
}

// mexicanPrefix matches the prefixes of domestic calls in Mexico until 2019. Address books still have them.
var mexicanPrefix = regexp.MustCompile(`^(044|045|01)(\d{10})$`)

// withCountryCode returns the number that digits reach when they are dialed in a country, or "" if there is none.
func withCountryCode(digits, country string) string {
	if country == "MX" {
		digits = mexicanPrefix.ReplaceAllString(digits, "$2")
	}
	parsed, err := phonenumbers.Parse(digits, country)
	if err != nil || !IsDigits(digits) { // the library would convert letters to the digits on a keypad
		return ""
	}
	return digitsOf(parsed)
}

func digitsOf(parsed *phonenumbers.PhoneNumber) string {
	return strings.TrimPrefix(phonenumbers.Format(parsed, phonenumbers.E164), "+")
}

// IsValid reports whether its country's numbering plan has a number.
func IsValid(number string) bool { return inEitherForm(number, phonenumbers.IsValidNumber) }

// IsPossible reports whether a number has a country code, and one of the lengths that numbers have there.
func IsPossible(number string) bool {
	return inEitherForm(number, func(parsed *phonenumbers.PhoneNumber) bool {
		return phonenumbers.IsPossibleNumberWithReason(parsed) == phonenumbers.IS_POSSIBLE
	})
}

// inEitherForm reports whether a number or its other form passes a check. WhatsApp keeps forms that the numbering plans have dropped.
func inEitherForm(number string, check func(*phonenumbers.PhoneNumber) bool) bool {
	for _, form := range []string{number, numberform.Other(number)} {
		// The library silently drops a trunk prefix, which WhatsApp doesn't.
		if parsed, err := phonenumbers.Parse("+"+form, ""); err == nil && digitsOf(parsed) == form && check(parsed) {
			return true
		}
	}
	return false
}
