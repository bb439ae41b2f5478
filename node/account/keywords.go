package account

import (
	"cmp"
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
		case foldKeyword(word) == "":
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

// Match reports whether a text is just one of the keywords, ignoring case, accents, punctuation, symbols and white space. A keyword
// without letters or digits, such as an emoji, matches only the same symbols, in any skin tone.
func (k Keywords) Match(text string) bool {
	if k == "" || len(text) > maxKeywordMessage {
		return false
	}

	message := foldKeyword(text)
	for word := range strings.SplitSeq(string(k), "\n") {
		if foldKeyword(word) == message {
			return true
		}
	}
	return false
}

// Warning describes a keyword that looks like a list, or returns "". Such a keyword is valid, because it may be a phrase: "no, thanks".
func (k Keywords) Warning() string {
	for _, word := range k.List() {
		if strings.ContainsAny(fold.Text(word), ",;|،、") {
			return fmt.Sprintf("The keyword %q is one phrase, and matches only as a whole. List separate keywords separately.", word)
		}
	}
	return ""
}

// overlap returns a keyword of k that also matches other.
func (k Keywords) overlap(other Keywords) (word string, found bool) {
	for _, word := range k.List() {
		if other.Match(word) {
			return word, true
		}
	}
	return "", false
}

// foldKeyword returns the form that Match compares: a text's letters and digits, or its symbols if it has neither.
func foldKeyword(text string) string {
	letters := strings.Map(func(r rune) rune {
		if fold.IsSymbol(r) || !unicode.In(r, unicode.Letter, unicode.Mark, unicode.Number) {
			return -1
		}
		return r
	}, fold.Answer(text))
	if letters != "" {
		return letters
	}

	symbols := strings.Join(strings.Fields(fold.Visible(text)), "")
	return cmp.Or(fold.Plain(symbols), symbols) // a skin tone alone is a symbol too
}
