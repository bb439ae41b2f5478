package search

import (
	"cmp"
	"slices"
	"strings"
)

// matcher compares texts with the phrases of a query, and names the terms that a matching text has in the index.
type matcher struct {
	phrases [][]string // the words of each, with the groups of a number joined
	number  string     // the digits of a query that may also be one number with spaces, or ""
	prefix  bool       // see Query.Prefix
}

func newMatcher(phrases Phrases, prefix bool) matcher {
	m := matcher{prefix: prefix}
	for _, phrase := range phrases {
		m.phrases = append(m.phrases, joinNumbers(strings.Fields(string(phrase))))
	}

	if all := joinNumbers(slices.Concat(m.phrases...)); len(phrases) > 1 && len(all) == 1 {
		m.number = all[0]
	}
	return m
}

// joinNumbers replaces each run of groups of digits with the number that they form, if isNumber accepts it.
func joinNumbers(list []string) (joined []string) {
	for len(list) > 0 {
		n := 1
		for n < len(list) && isDigits(list[0]) && isDigits(list[n]) {
			n++
		}

		if number := strings.Join(list[:n], ""); isNumber(number) {
			joined = append(joined, number)
		} else {
			joined = append(joined, list[:n]...)
		}
		list = list[n:]
	}
	return joined
}

// match reports whether each phrase occurs in one of the texts.
func (m matcher) match(texts []string) bool {
	if len(m.phrases) == 0 {
		return true
	}

	var all []string
	for _, text := range texts {
		if text != "" {
			all = slices.AppendSeq(all, strings.FieldsSeq(string(wordsOf(text))))
			all = append(all, "") // matches no word, so no phrase spans two texts
		}
	}

	lacks := func(phrase []string) bool {
		for i := range all {
			if m.startsWith(all[i:], phrase) {
				return false
			}
		}
		return true
	}
	return !slices.ContainsFunc(m.phrases, lacks) || m.number != "" && !lacks([]string{m.number})
}

// startsWith reports whether the words of a text, which end with an empty one, start with a phrase.
func (m matcher) startsWith(text, phrase []string) bool {
	for _, word := range phrase {
		if isNumber(word) { // skip all of its groups but the last
			for text[0] != "" && text[0] != word && strings.HasPrefix(word, text[0]) {
				word = word[len(text[0]):]
				text = text[1:]
			}
		}

		matches := text[0] == word || m.prefix && strings.HasPrefix(text[0], word) && stem(word) != ""
		if !matches {
			return false
		}
		text = text[1:]
	}
	return true
}

// lookups returns sets of terms. A matching text has at least one term of each set. They come from the longest words, which are likely to
// be the rarest.
func (m matcher) lookups() (sets [][]string) {
	var terms []string
	for _, phrase := range m.phrases {
		terms = slices.AppendSeq(terms, words(" "+strings.Join(phrase, " ")+" ").terms())
	}
	slices.SortFunc(terms, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
	terms = slices.Compact(terms)

	for _, term := range terms[:min(len(terms), maxTerms)] {
		switch {
		case m.number != "":
			sets = append(sets, []string{term, m.number})
		case m.prefix:
			sets = append(sets, []string{cmp.Or(stem(term), term)})
		default:
			sets = append(sets, []string{term})
		}
	}
	return sets
}
