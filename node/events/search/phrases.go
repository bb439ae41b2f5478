package search

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	maxQueryLength = 200 // characters
	// maxTerms is how many terms of a query are looked up. Each costs a row per block, and more would hardly remove any candidates.
	maxTerms = 4
)

// Errors of ParsePhrases. Their texts are meant for the caller of the API.
var (
	ErrNoWords = errors.New("q must contain a word, a number or an emoji")
	ErrTooLong = fmt.Errorf("q must have at most %d characters", maxQueryLength)
)

// Phrases is what a message's text must contain. Each part of a query between spaces is a phrase, whose words must occur in a row. That
// way, an e-mail address, a file name or a Chinese word matches as a whole. The zero value matches every message.
type Phrases []words

// ParsePhrases parses a query. A blank one has no phrases.
func ParsePhrases(query string) (Phrases, error) {
	if utf8.RuneCountInString(query) > maxQueryLength {
		return nil, ErrTooLong
	}
	var list Phrases
	for part := range strings.FieldsSeq(query) {
		if w := wordsOf(part); w != noWords {
			list = append(list, w)
		}
	}
	if list == nil && strings.TrimSpace(query) != "" {
		return nil, ErrNoWords
	}
	return list, nil
}

// match reports whether each phrase occurs in one of the texts.
func (p Phrases) match(texts []string) bool {
	if len(p) == 0 {
		return true
	}
	var all string
	for _, text := range texts {
		all += string(wordsOf(text)) // no phrase spans two texts, because two spaces separate them
	}
	return !slices.ContainsFunc(p, func(phrase words) bool { return !strings.Contains(all, string(phrase)) })
}

// terms returns the longest terms of the phrases, which are likely to be the rarest.
func (p Phrases) terms() []string {
	var list []string
	for _, phrase := range p {
		list = slices.AppendSeq(list, phrase.terms())
	}
	slices.SortFunc(list, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
	list = slices.Compact(list)
	return list[:min(len(list), maxTerms)]
}
