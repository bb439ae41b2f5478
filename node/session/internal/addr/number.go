package addr

import (
	"strings"
	"unicode"
)

// NormalizeNumber reduces a number with country code to its digits. It drops separators (spaces, dashes, dots,
// parentheses, slashes), the text direction marks that get copied from address books (such as U+202A to U+202C), a
// leading + or 00, and the trunk prefix in "+49 (0) 151". It accepts the digits of any script. It keeps other
// characters, so that the caller can reject the number.
func NormalizeNumber(number string) string {
	number = strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Pd, r) || strings.ContainsRune("./\u2212", r) { // dashes, and the minus sign
			return -1
		}
		return LatinDigit(r)
	}, StripInvisible(number))
	number, international := strings.CutPrefix(number, "+")
	if !international {
		number = strings.TrimPrefix(number, "00")
	}
	if country, rest, ok := strings.Cut(number, "(0)"); ok && country != "" && country != italy {
		number = country + rest
	}
	return strings.NewReplacer("(", "", ")", "").Replace(number)
}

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
