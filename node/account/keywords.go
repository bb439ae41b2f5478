package account

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"session-manager/node/lib/fold"
)

const (
	// maxKeywords is the maximum number of keywords in a list, and maxKeyword the maximum length of each, in characters.
	maxKeywords, maxKeyword = 50, 50
	// maxKeywordMessage is the size in bytes above which a message isn't compared. It leaves the longest keyword room for 200 emoji.
	maxKeywordMessage = 1024
)

// Keywords is a list of words or phrases, separated by line breaks. It is a string so that Settings can be compared.
type Keywords string

// NewKeywords returns a valid list, without white space around its entries. The error wraps ErrInvalidSetting and names the setting.
func NewKeywords(setting string, list []string) (Keywords, error) {
	trimmed := make([]string, len(list))
	for i, word := range list {
		trimmed[i] = strings.TrimSpace(word)
	}
	if err := checkKeywords(setting, trimmed); err != nil {
		return "", err
	}
	return Keywords(strings.Join(trimmed, "\n")), nil
}

func checkKeywords(setting string, list []string) error {
	if len(list) > maxKeywords {
		return fmt.Errorf("%w: %s can have at most %d keywords", ErrInvalidSetting, setting, maxKeywords)
	}
	for _, word := range list {
		switch {
		case utf8.RuneCountInString(word) > maxKeyword || strings.ContainsFunc(word, unicode.IsControl):
			return fmt.Errorf("%w: each keyword in %s must have at most %d characters and no control characters",
				ErrInvalidSetting, setting, maxKeyword)
		case foldKeyword(word).joined == "":
			return fmt.Errorf("%w: %s must not contain an empty keyword", ErrInvalidSetting, setting)
		}
	}
	return nil
}

// List returns the keywords. The result is never nil.
func (k Keywords) List() []string {
	if k == "" {
		return []string{}
	}
	return strings.Split(string(k), "\n")
}

// Match reports whether a text is just one of the keywords, ignoring case, accents, punctuation, symbols, and surrounding or repeated
// white space. A keyword without letters or digits, such as an emoji, matches only the same symbols.
func (k Keywords) Match(text string) bool {
	if k == "" || len(text) > maxKeywordMessage {
		return false
	}
	message := foldKeyword(text)
	for word := range strings.SplitSeq(string(k), "\n") {
		if keyword := foldKeyword(word); keyword.joined == message.joined || keyword.split == message.split {
			return true
		}
	}
	return false
}

// overlap returns a keyword of k that one message could match together with a keyword of other. It ignores spaces, because "opt-out"
// matches both "opt out" and "optout".
func (k Keywords) overlap(other Keywords) (word string, found bool) {
	key := func(word string) string { return strings.ReplaceAll(foldKeyword(word).joined, " ", "") }
	taken := make(map[string]bool)
	for _, word := range other.List() {
		taken[key(word)] = true
	}
	for _, word := range k.List() {
		if taken[key(word)] {
			return word, true
		}
	}
	return "", false
}

// foldedText is a text in the forms that Match compares. There are two, because punctuation between letters may be part of a word, as in
// "don't", or separate two words, as in "no,thanks".
type foldedText struct {
	joined string // punctuation and symbols are removed
	split  string // punctuation and symbols count as spaces
}

func foldKeyword(text string) foldedText {
	const gap = '-' // stands for any punctuation or symbol
	letters := strings.Map(func(r rune) rune {
		if !fold.IsSymbol(r) && (unicode.In(r, unicode.Letter, unicode.Mark, unicode.Number) || unicode.IsSpace(r)) {
			return r
		}
		return gap
	}, fold.Text(text))

	words := func(gapAs string) string {
		return strings.Join(strings.Fields(strings.ReplaceAll(letters, string(gap), gapAs)), " ")
	}
	if joined := words(""); joined != "" {
		return foldedText{joined: joined, split: words(" ")}
	}
	symbols := strings.Join(strings.Fields(fold.Visible(text)), "")
	return foldedText{joined: symbols, split: symbols}
}
