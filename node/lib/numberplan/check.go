package numberplan

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/nyaruka/phonenumbers"

	"session-manager/node/lib/phonenumber"
)

// These errors of Check complete a sentence that starts with the number.
var (
	ErrRounded    = errors.New("was rounded by a spreadsheet; format its cell as text, and type it again with a plus")
	ErrIncomplete = errors.New("is incomplete")
)

// UnlistedError means that a number has a possible length, but is in no known range. The range may be newer than our numbering plans.
type UnlistedError struct{ Number string }

func (e UnlistedError) Error() string { return fmt.Sprintf(notInAnyPlan, e.Number) }

const notInAnyPlan = "is read as +%.20s, which is not in any numbering plan"

// rounded matches what spreadsheets make of a number with 12 or more digits: 5,49116E+12, or 5491160000000 once that is read again.
var rounded = regexp.MustCompile(`^(\+?\d([.,]\d+)?[eE]\+?\d+|[1-9]\d{5}0{6,9})$`)

// Check is like ParseIn, but returns only numbers that can exist. country may be empty. With national, the country wins over a foreign
// reading of the same digits. corrected means that a prefix for domestic calls was removed after the country code.
func Check(text, country string, national bool) (number string, corrected bool, err error) {
	if rounded.MatchString(phonenumber.TrimFraction(strings.TrimSpace(text))) {
		return "", false, ErrRounded
	}
	digits := phonenumber.Normalize(text)
	if !phonenumber.IsDigits(digits) {
		return "", false, phonenumber.ErrNotANumber
	}
	if country == "" && phonenumber.LooksNational(text) {
		return "", false, fmt.Errorf("%w: it seems to have no country code; write it with a plus, or pass default_country", ErrIncomplete)
	}

	number, err = ParseIn(text, country)
	if errors.Is(err, ErrAmbiguous) && !national {
		return "", false, err
	}
	if number == "" {
		number = digits
	}

	// A national number that lacks a digit is often a landline somewhere else.
	own := withCountryCode(digits, country)
	isDoubtful := !mayBeMobile(number) || phonenumber.LooksNational(text)
	if number == digits && own != "" && !phonenumber.HasPlus(text) && isDoubtful {
		number = own
	}

	if IsValid(number) {
		return number, false, nil
	}
	if short, ok := correct(number); ok {
		return short, true, nil
	}
	return "", false, whyInvalid(number)
}

// Parse is like phonenumber.Parse, but also removes a prefix for domestic calls, such as the 15 in +54 11 15 5555-0202.
func Parse(text string) (number string, err error) {
	if short, ok := correct(phonenumber.Normalize(text)); ok {
		return short, nil
	}
	return phonenumber.Parse(text)
}

// correct returns a number without its domestic prefix. ok means that the number can't exist with the prefix, and is valid without it.
func correct(number string) (short string, ok bool) {
	if !phonenumber.IsDigits(number) {
		return "", false
	}
	short = withoutDomesticPrefix(number)
	return short, len(short) < len(number) && IsValid(short) && !IsPossible(number)
}

// extraPrefix matches the prefixes that the library doesn't remove: Argentina's 9 together with a 0 or 15, and those of mexicanPrefix.
var extraPrefix = regexp.MustCompile(`^(?:(54)9(\d{11,13})|(52)(?:044|045|01)(\d{10}))$`)

// withoutDomesticPrefix removes what is dialed only within a country, such as a 0 before the area code, or Argentina's 15 after it.
func withoutDomesticPrefix(number string) string {
	parsed, err := phonenumbers.Parse("+"+extraPrefix.ReplaceAllString(number, "$1$2$3$4"), "")
	if err != nil {
		return ""
	}
	return digitsOf(parsed)
}

func whyInvalid(number string) error {
	parsed, err := phonenumbers.Parse("+"+number, "")
	if err == nil {
		// Possible lengths include those of short service numbers, so an ordinary number is the better measure.
		usual := phonenumbers.GetExampleNumber(phonenumbers.GetRegionCodeForCountryCode(int(parsed.GetCountryCode())))
		if usual != nil && len(number) < len(digitsOf(usual)) {
			return fmt.Errorf("%w: +%s lacks its area code or other digits", ErrIncomplete, number)
		}
	}

	if _, err := phonenumber.Parse(number); err == nil && IsPossible(number) {
		return UnlistedError{number}
	}
	return fmt.Errorf(notInAnyPlan, number)
}
