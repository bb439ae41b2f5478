// Package numberplan reads national phone numbers, and checks numbers against their country's numbering plan.
package numberplan

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/nyaruka/phonenumbers"
	"golang.org/x/text/language"

	"session-manager/node/lib/numberform"
	"session-manager/node/lib/phonenumber"
)

// Country returns the two capital letters of a country, given its code of two or three letters in any case, or its calling code.
func Country(text string) (country string, ok bool) {
	text = strings.TrimSpace(text)
	if code, err := strconv.Atoi(strings.TrimSuffix(text, ".0")); err == nil {
		country = phonenumbers.GetRegionCodeForCountryCode(code)
	} else if region, err := language.ParseRegion(text); err == nil {
		country = region.Canonicalize().String()
	}
	return country, phonenumbers.GetSupportedRegions()[country]
}

// CountryOf returns the two capital letters of a full number's country, or "".
func CountryOf(number string) string {
	parsed, err := phonenumbers.Parse("+"+phonenumber.Normalize(number), "")
	if err != nil {
		return ""
	}

	// Some countries share a calling code. Its main country stands in if no numbering plan has the number.
	main := phonenumbers.GetRegionCodeForCountryCode(int(parsed.GetCountryCode()))
	if country := cmp.Or(phonenumbers.GetRegionCodeForNumber(parsed), main); phonenumbers.GetSupportedRegions()[country] {
		return country
	}
	return ""
}

// ErrAmbiguous means that the same digits are a valid number both with and without a country code.
var ErrAmbiguous = errors.New("is ambiguous")

// ParseIn is like phonenumber.Parse, but also reads the numbers of a country without their country code.
// With ErrAmbiguous, it still returns the reading that belongs to the country.
func ParseIn(text, country string) (number string, err error) {
	international, err := phonenumber.Parse(text)
	national := withCountryCode(phonenumber.Normalize(text), country)
	if phonenumber.HasPlus(text) || national == "" || national == international {
		return international, err
	}

	hasOwnCode := strings.HasPrefix(international, strconv.Itoa(phonenumbers.GetCountryCodeForRegion(country)))
	switch {
	case !hasOwnCode && IsPossible(national) && isPunctuatedNationally(text, national, international):
		return phonenumber.Parse(national)
	case IsValid(international) && IsValid(national) && numberform.Other(national) != international:
		return chooseReading(national, international, hasOwnCode)
	case IsValid(international):
		return international, nil
	case IsValid(national), IsPossible(national) && !(hasOwnCode && IsPossible(international)):
		return phonenumber.Parse(national)
	}
	return international, err
}

// chooseReading decides between two valid readings of the same digits. A foreign one never wins. If both are in the same country, a mobile
// number beats a landline.
func chooseReading(national, international string, isSameCountry bool) (string, error) {
	err := fmt.Errorf("%w: write +%s or +%s", ErrAmbiguous, national, international)
	switch {
	case !isSameCountry && mayBeMobile(international):
		return national, err
	case !isSameCountry:
		return national, nil
	case mayBeMobile(national) == mayBeMobile(international):
		return international, err
	case mayBeMobile(national):
		return national, nil
	}
	return international, nil
}

// isPunctuatedNationally reports whether a text groups its digits as the country of its national reading does.
func isPunctuatedNationally(text, national, international string) bool {
	own, err := phonenumbers.Parse("+"+national, "")
	foreign, foreignErr := phonenumbers.Parse("+"+international, "")
	if err != nil || foreignErr != nil {
		return false
	}

	written := gaps(phonenumber.TrimFraction(text))
	usual := gaps(phonenumbers.Format(own, phonenumbers.NATIONAL))
	afterForeignCode := uint64(1) << len(phonenumbers.GetNationalSignificantNumber(foreign))
	if written&usual == 0 || written == afterForeignCode && !strings.Contains(text, "(") {
		return false
	}
	return written&usual == usual || written&usual == written // people add gaps or omit some, but don't move them
}

// gaps returns a set in which bit n means that a separator splits the last n digits of a text from the others.
func gaps(text string) (set uint64) {
	for i, group := range strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsDigit(r) }) {
		if i > 0 {
			set |= 1
		}
		set <<= utf8.RuneCountInString(group)
	}
	return set
}

// mexicanPrefix matches the prefixes of domestic calls in Mexico until 2019. Address books still have them.
var mexicanPrefix = regexp.MustCompile(`^(044|045|01)(\d{10})$`)

// withCountryCode returns the number that digits reach when they are dialed in a country, or "" if there is none.
func withCountryCode(digits, country string) string {
	if country == "MX" {
		digits = mexicanPrefix.ReplaceAllString(digits, "$2")
	}
	parsed, err := phonenumbers.Parse(digits, country)
	if err != nil || !phonenumber.IsDigits(digits) { // the library would convert letters to the digits on a keypad
		return ""
	}
	return digitsOf(parsed)
}

func digitsOf(parsed *phonenumbers.PhoneNumber) string {
	return strings.TrimPrefix(phonenumbers.Format(parsed, phonenumbers.E164), "+")
}

// IsValid reports whether its country's numbering plan has a number.
func IsValid(number string) bool { return inEitherForm(number, phonenumbers.IsValidNumber) }

func mayBeMobile(number string) bool {
	return inEitherForm(number, func(parsed *phonenumbers.PhoneNumber) bool {
		kind := phonenumbers.GetNumberType(parsed)
		return kind == phonenumbers.MOBILE || kind == phonenumbers.FIXED_LINE_OR_MOBILE
	})
}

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
