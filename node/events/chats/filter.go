package chats

import (
	"slices"
	"strings"

	"session-manager/node/lib/fold"
	"session-manager/node/lib/numberform"
)

// Filter selects chats. The zero Filter selects all of them.
type Filter struct {
	Query  string   // parts of a name, in any order, or a part of a phone number
	Names  []string // the JIDs that may identify one chat; see Reader.Addresses
	Within []string // if not nil, only the chats at these addresses
	Unread bool     // only chats with unread messages
}

// minNational is the fewest digits of a phone number without its country code and prefix. Leading zeros of anything shorter are taken
// literally, as in the last digits "0042".
const minNational = 7

// query is a parsed Filter.Query.
type query struct {
	words  []string // folded; a name must contain all of them
	number string   // digits that a phone number must contain; "" if the query isn't a number
}

func parseQuery(text string) query {
	text = fold.Text(text) // this also removes the direction marks around a number that was copied from a phone
	q := query{words: strings.Fields(text)}
	var digits []rune
	for _, r := range strings.Replace(strings.Join(q.words, ""), "(0)", "", 1) { // as in +44 (0)20
		switch {
		case '0' <= r && r <= '9':
			digits = append(digits, r)
		case !strings.ContainsRune("+-‐–()./", r):
			return q
		}
	}
	q.number = string(digits)
	if bare := strings.TrimLeft(q.number, "0"); len(bare) >= minNational { // without the prefix for national or international calls
		q.number = bare
	}
	return q
}

// matches reports whether a chat with this name and phone number (digits) matches. Either may be empty.
func (q query) matches(name, phone string) bool {
	if len(q.words) == 0 {
		return true
	}
	if q.number != "" && (strings.Contains(phone, q.number) || strings.Contains(numberform.Other(phone), q.number)) {
		return true
	}
	name = fold.Text(name)
	return !slices.ContainsFunc(q.words, func(word string) bool { return !strings.Contains(name, word) })
}
