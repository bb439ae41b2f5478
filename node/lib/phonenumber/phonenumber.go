// Package phonenumber reads phone numbers as people and programs write them. A number is a string of digits that starts with its
// country code.
package phonenumber

import (
	"errors"
	"regexp"
	"strings"
	"unicode"
)

// E.164 allows at most 15 digits. The shortest numbers have 5, country code included.
const minDigits, maxDigits = 5, 15

// The errors of Parse complete a sentence that starts with the text.
var (
	ErrNotANumber  = errors.New("is not a phone number")
	ErrTrunkPrefix = errors.New("begins with 0 instead of a country code")
)

// Parse reads a number with its country code, in any common format. It ignores numbering plans, because WhatsApp accepts more numbers
// than they list.
func Parse(text string) (number string, err error) {
	number = Normalize(text)
	switch {
	case strings.HasPrefix(number, "0"):
		return "", ErrTrunkPrefix
	case !IsDigits(number) || len(number) < minDigits || len(number) > maxDigits:
		return "", ErrNotANumber
	}
	return number, nil
}

// HasPlus reports whether a text starts with + or 00, so that it certainly has a country code.
func HasPlus(text string) bool {
	text = strings.TrimPrefix(strings.Map(LatinDigit, trimApostrophe(StripInvisible(text))), "(")
	return strings.HasPrefix(text, "+") || strings.HasPrefix(text, "00")
}

// LooksNational reports whether a text starts like a number without its country code: with a trunk prefix, or an area code in parentheses.
func LooksNational(text string) bool {
	return !HasPlus(text) && !strings.Contains(text, "@") && strings.IndexAny(StripInvisible(text), "(0") == 0
}

// IsDigits reports whether s consists of one or more ASCII digits.
func IsDigits(s string) bool {
	return s != "" && strings.Trim(s, "0123456789") == ""
}

// zeroFraction matches a number that went through a column of floats. In 1202555.0000, the zeros are the number's last group instead.
var zeroFraction = regexp.MustCompile(`^([^\d.]*)(?:(\d{5,})\.00?|(\d{10,})\.0+)(\D*)$`)

// TrimFraction removes the ".0" that spreadsheets append to a number. Taken as a separator and a digit, it would name another person.
func TrimFraction(text string) string {
	if !strings.Contains(text, ".0") {
		return text
	}
	return zeroFraction.ReplaceAllString(text, "$1$2$3$4")
}

// Normalize reduces a number with country code to its digits. It drops separators (spaces, dashes, dots,
// parentheses, slashes), the text direction marks that get copied from address books (such as U+202A to U+202C), a
// leading + or 00, and the trunk prefix in "+49 (0) 151". It accepts the digits of any script. It keeps other
// characters, so that the caller can reject the number.
func Normalize(number string) string {
	number = strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Pd, r) || strings.ContainsRune("./\u2212", r) { // dashes, and the minus sign
			return -1
		}
		return LatinDigit(r)
	}, trimApostrophe(StripInvisible(TrimFraction(number))))
	number, international := strings.CutPrefix(strings.TrimPrefix(number, "("), "+")
	if !international {
		number = strings.TrimPrefix(number, "00")
	}
	if country, rest, ok := strings.Cut(number, "(0)"); ok && country != "" && country != italy {
		number = country + rest
	}
	return parenthesesRemover.Replace(number)
}

var parenthesesRemover = strings.NewReplacer("(", "", ")", "")

// trimApostrophe removes the mark with which spreadsheets, and our own CSV files, keep a number as text.
func trimApostrophe(text string) string { return strings.TrimPrefix(text, "'") }

// italy is the one large country whose numbers keep their 0 in calls from abroad.
const italy = "39"

// LatinDigit converts a digit of any script to 0 to 9: ٣ and ３ are both 3. It returns other characters unchanged.
func LatinDigit(r rune) rune {
	if r <= unicode.MaxASCII || !unicode.IsDigit(r) {
		return r
	}
	for _, digits := range unicode.Nd.R16 { // each range starts with a 0, and its length is a multiple of ten
		if lo := rune(digits.Lo); lo <= r && r <= rune(digits.Hi) {
			return '0' + (r-lo)%10
		}
	}
	for _, digits := range unicode.Nd.R32 {
		if lo := rune(digits.Lo); lo <= r && r <= rune(digits.Hi) {
			return '0' + (r-lo)%10
		}
	}
	return r
}

// StripInvisible removes spaces and invisible characters.
func StripInvisible(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || unicode.Is(unicode.Zs, r) || unicode.Is(unicode.Cf, r) {
			return -1
		}
		return r
	}, text)
}
