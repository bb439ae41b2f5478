// Package fold removes the differences between texts that people ignore when they type a word, such as case and accents.
// Keywords, choices and all searches compare texts in this form, and Query finds people by it.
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

// Text returns text in lower case, with ASCII digits, without accents, strokes, skin tones and invisible characters, and with variants such
// as full-width letters and ligatures replaced by ordinary ones. Spaces, punctuation and symbols stay. The result is not for display.
//
// The search index stores hashes of folded words, so a change to the result must raise account.SearchVersion.
func Text(text string) string { return Plain(basic(text)) }

// Answer is like Text, for a reply that triggers an action. It keeps đ apart from d, because the Vietnamese "đúng" (correct) would
// otherwise equal "dừng" (stop).
func Answer(text string) string { return Plain(strings.ReplaceAll(basic(text), "đ", "dd")) }

// plainForms lists the characters that Unicode doesn't decompose, each with what people type in its place.
var plainForms = strings.NewReplacer(
	"ł", "l", "ø", "o", "đ", "d", "ð", "d", "ħ", "h", "ŧ", "t", "æ", "ae", "œ", "oe", "þ", "th",
	"ɓ", "b", "ɗ", "d", "ƙ", "k", "ƴ", "y",
	"‘", "'", "’", "'", "ʻ", "'", "ʼ", "'", "‐", "-", "–", "-",
	"🏻", "", "🏼", "", "🏽", "", "🏾", "", "🏿", "",
)

// Plain is the second step of Text. It replaces letters such as ł and æ and typographic punctuation, and removes skin tones.
func Plain(text string) string {
	if isASCII(text) {
		return text
	}
	return plainForms.Replace(text)
}

func isASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf })
}

// basic is the first step of Text.
func basic(text string) string {
	if isASCII(text) {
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
	return strings.Map(respell, folded.String())
}

// respell replaces characters that keyboards and writers use interchangeably.
func respell(r rune) rune {
	switch {
	case r < utf8.RuneSelf:
		return r
	case r == '\u0649', r == '\u06cc': // alef maksura and Persian yeh
		return '\u064a'
	case r == '\u06a9': // Persian kaf
		return '\u0643'
	case r == '\u0629': // teh marbuta
		return '\u0647'
	case r == '\u093c': // the nukta of Devanagari
		return -1
	case unicode.IsDigit(r): // Unicode encodes digits in runs from 0 to 9
		first := r
		for unicode.IsDigit(first - 1) {
			first--
		}
		return '0' + (r-first)%10
	}
	return r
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
