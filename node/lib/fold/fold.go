// Package fold removes the differences between texts that people ignore when they type a word, such as case and accents.
package fold

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// caseFolder is stateless, and so safe for concurrent use.
var caseFolder = cases.Fold()

// Text returns text in lower case, without accents and invisible characters, and with variants such as full-width letters and ligatures
// replaced by ordinary ones. Spaces, punctuation and symbols stay. The result is for comparisons, not for display.
//
// The search index stores hashes of folded words, so a change to the result must also rebuild that index.
func Text(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return strings.ToLower(text)
	}
	text = Visible(text)
	var folded strings.Builder
	folded.Grow(len(text))
	start := 0
	for i, r := range text {
		// Symbols bypass the decomposition, which would turn some of them into letters, such as ™ into TM.
		if r >= utf8.RuneSelf && IsSymbol(r) {
			folded.WriteString(letters(text[start:i]))
			folded.WriteRune(r)
			_, size := utf8.DecodeRuneInString(text[i:])
			start = i + size
		}
	}
	folded.WriteString(letters(text[start:]))
	return folded.String()
}

// Visible returns text without format characters, variation selectors and the Arabic tatweel, which only stretches a word.
func Visible(text string) string {
	return strings.Map(func(r rune) rune {
		if r >= utf8.RuneSelf && (unicode.In(r, unicode.Cf, unicode.Variation_Selector) || r == '\u0640') {
			return -1
		}
		return r
	}, text)
}

// IsSymbol reports whether r is a symbol or an emoji. That includes ℹ, which Unicode classifies as a letter.
func IsSymbol(r rune) bool { return unicode.IsSymbol(r) || r == 'ℹ' }

// letters folds a text without symbols.
func letters(text string) string {
	var base rune // the character to which a mark belongs
	return norm.NFC.String(strings.Map(func(r rune) rune {
		if r >= utf8.RuneSelf && unicode.IsMark(r) {
			if isAccent(base, r) {
				return -1
			}
			return r
		}
		if base = r; r == 'ı' { // Turkish has it as the lower case of I
			return 'i'
		}
		return r
	}, caseFolder.String(norm.NFKD.String(text))))
}

// isAccent reports whether people may omit a mark from a base character and still mean the same word. In scripts such as Devanagari, Thai
// and Japanese, marks are vowels, tones or voicing, and distinguish words.
func isAccent(base, mark rune) bool {
	if unicode.Is(unicode.Cyrillic, base) {
		return mark != '\u0306' // й and ў are letters of their own
	}
	return !unicode.IsLetter(base) || unicode.In(base, unicode.Latin, unicode.Greek, unicode.Arabic, unicode.Hebrew)
}
