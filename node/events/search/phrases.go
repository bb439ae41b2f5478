package search

import (
	"errors"
	"fmt"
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
