package fold

import (
	"slices"
	"strings"

	"session-manager/node/lib/numberform"
)

// minNational is the fewest digits of a phone number without its country code and prefix. Leading zeros of anything shorter are taken
// literally, as in the last digits "0042".
const minNational = 7

// Query finds people and groups by parts of their names, in any order, or by a part of their phone number.
type Query struct {
	words  []string // folded; the names must contain all of them
	number string   // digits that a phone number must contain; "" if the query isn't a number
}

// ParseQuery parses what a user has typed. A blank query matches everyone.
func ParseQuery(text string) Query {
	text = Text(text) // this also removes the direction marks around a number that was copied from a phone
	q := Query{words: strings.Fields(text)}

	var digits []rune
	for _, r := range strings.Replace(strings.Join(q.words, ""), "(0)", "", 1) { // as in +44 (0)20
		switch {
		case '0' <= r && r <= '9':
			digits = append(digits, r)
		case !strings.ContainsRune("+-()./", r):
			return q
		}
	}

	q.number = string(digits)
	if bare := strings.TrimLeft(q.number, "0"); len(bare) >= minNational { // without the prefix for national or international calls
		q.number = bare
	}
	return q
}

// Matches reports whether the query finds someone with this phone number (digits) and these names. Any of them may be empty.
func (q Query) Matches(phone string, names ...string) bool {
	if len(q.words) == 0 {
		return true
	}
	if q.number != "" && (strings.Contains(phone, q.number) || strings.Contains(numberform.Other(phone), q.number)) {
		return true
	}

	name := Text(strings.Join(names, " "))
	return !slices.ContainsFunc(q.words, func(word string) bool { return !strings.Contains(name, word) })
}
