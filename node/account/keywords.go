package account

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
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

// caseFolder is stateless, and so safe for concurrent use.
var caseFolder = cases.Fold()

func foldKeyword(text string) foldedText {
	const gap = '-' // stands for any punctuation or symbol
	visible := strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cf, unicode.Variation_Selector) || r == '\u0640' { // the Arabic tatweel only stretches a word
			return -1
		}
		return r
	}, text)
	// Symbols go before the decomposition, which would turn some of them into letters, such as ™ into TM.
	letters := strings.Map(func(r rune) rune {
		if unicode.IsSymbol(r) || r == 'ℹ' { // Unicode classifies this emoji as a letter
			return gap
		}
		return r
	}, visible)
	var base rune // the character to which a mark belongs
	letters = strings.Map(func(r rune) rune {
		if unicode.IsMark(r) {
			if isAccent(base, r) {
				return -1
			}
			return r
		}
		switch base = r; {
		case r == 'ı': // Turkish has it as the lower case of I
			return 'i'
		case unicode.IsLetter(r) || unicode.IsNumber(r) || unicode.IsSpace(r):
			return r
		}
		return gap
	}, caseFolder.String(norm.NFKD.String(letters)))

	words := func(gapAs string) string {
		return strings.Join(strings.Fields(strings.ReplaceAll(letters, string(gap), gapAs)), " ")
	}
	if joined := words(""); joined != "" {
		return foldedText{joined: joined, split: words(" ")}
	}
	symbols := strings.Join(strings.Fields(visible), "")
	return foldedText{joined: symbols, split: symbols}
}

// isAccent reports whether people may omit a mark from a base character and still mean the same word. In scripts such as Devanagari, Thai
// and Japanese, marks are vowels, tones or voicing, and distinguish words.
func isAccent(base, mark rune) bool {
	if unicode.Is(unicode.Cyrillic, base) {
		return mark != '\u0306' // й and ў are letters of their own
	}
	return !unicode.IsLetter(base) || unicode.In(base, unicode.Latin, unicode.Greek, unicode.Arabic, unicode.Hebrew)
}
