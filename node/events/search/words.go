package search

import (
	"iter"
	"strings"
	"unicode"
	"unicode/utf8"

	"session-manager/node/lib/fold"
)

// The index stores hashes of the terms that this file defines. A change to them needs a migration that empties the table search_terms.

// class says how a character combines with its neighbors.
type class int

const (
	separator class = iota
	letter          // consecutive letters are one word
	digit           // so are consecutive digits, which makes 0042 a word of "factura0042"
	single          // each character counts as one word, because finding word boundaries would need a dictionary
	mark            // belongs to the previous character
)

// unspaced lists the scripts that put no spaces between words, and Korean, which attaches particles to them.
var unspaced = []*unicode.RangeTable{
	unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Thai,
	unicode.Lao, unicode.Khmer, unicode.Myanmar, unicode.Tibetan,
}

// classify returns the class of a folded character.
func classify(r rune) class {
	switch {
	case 'a' <= r && r <= 'z':
		return letter
	case unicode.IsDigit(r):
		return digit
	case r < utf8.RuneSelf:
		return separator
	case unicode.IsMark(r):
		return mark
	case unicode.Is(unicode.So, r), r == 'ℹ', r == 'ー': // emoji, without their skin tones; the long vowel of Japanese has no script
		return single
	case !unicode.IsLetter(r) && !unicode.IsNumber(r):
		return separator
	case unicode.In(r, unspaced...):
		return single
	}
	return letter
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

// arabicArticles are the definite article and its combinations with a preposition or conjunction, which are written as part of a word.
var arabicArticles = []string{"ال", "وال", "بال", "كال", "فال", "لل"}

// withoutArticle removes an Arabic article, unless the rest is so short that the article's letters probably belong to the word.
func withoutArticle(word string) string {
	for _, article := range arabicArticles {
		if rest, ok := strings.CutPrefix(word, article); ok && utf8.RuneCountInString(rest) >= 3 {
			return rest
		}
	}
	return word
}

// words is the normal form of a text: its folded words, with a space before and after each. One such form contains another exactly if the
// text has the other's words in a row.
type words string

// noWords is the normal form of a text that has only spaces and punctuation.
const noWords words = " "

func wordsOf(text string) words {
	text = strings.Map(respell, fold.Text(text))
	out := append(make([]byte, 0, len(text)+2), ' ')
	start, current := 0, separator
	flush := func(end int) {
		if current != separator {
			out = append(append(out, withoutArticle(text[start:end])...), ' ')
		}
	}
	for i, r := range text {
		if next := classify(r); next != mark && (next != current || next == single) {
			flush(i)
			start, current = i, next
		}
	}
	flush(len(text))
	return words(out)
}

// terms returns what the index stores of a text, with repetitions: each word, and each pair of adjacent single characters, because one
// such character alone occurs in too many messages.
func (w words) terms() iter.Seq[string] {
	return func(yield func(string) bool) {
		previous := 0 // where the previous word starts if it is a single character, or else 0
		for start := 1; start < len(w); {
			end := start + strings.IndexByte(string(w[start:]), ' ')
			if !yield(string(w[start:end])) {
				return
			}
			if r, _ := utf8.DecodeRuneInString(string(w[start:])); classify(r) != single {
				previous = 0
			} else if previous != 0 && !yield(string(w[previous:end])) {
				return
			} else {
				previous = start
			}
			start = end + 1
		}
	}
}
