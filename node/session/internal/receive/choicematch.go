package receive

import (
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"session-manager/node/account"
	"session-manager/node/lib/fold"
)

// chosenOption returns the option that a text chooses. See chosenIndex for the rules.
func chosenOption(c *account.Choices, text string) (o account.Option, ok bool) {
	i, ok := chosenIndex(c, text)
	if !ok {
		return o, false
	}
	return c.Options[i], true
}

// chosenIndex returns the position in Options of the option that a text chooses. It tries the exact title, then the number ("2", "2.",
// "2)", "*2*", a keycap emoji), then the title without accents, emoji and punctuation, alone or after its number. Case never matters. A
// title that several options share, such as 10:00 on two days, chooses none.
func chosenIndex(c *account.Choices, text string) (i int, ok bool) {
	titled := func(text string) func(int, string) bool {
		return func(_ int, title string) bool { return strings.EqualFold(text, strings.TrimSpace(title)) }
	}
	rules := []func(number int, title string) bool{titled(strings.TrimSpace(text))}
	typed := simplify(text)
	if found := numberAlone.FindStringSubmatch(typed); found != nil {
		rules = append(rules, titled(found[1]), func(number int, _ string) bool { return found[1] == strconv.Itoa(number) })
	}
	line := numberAndTitle.FindStringSubmatch(typed)
	rules = append(rules,
		func(_ int, title string) bool { return sameTitle(typed, title) },
		func(number int, title string) bool {
			return line != nil && line[1] == strconv.Itoa(number) && sameTitle(line[2], title)
		})
	for _, matches := range rules {
		count := 0
		for at, o := range c.Options {
			if matches(c.Number(at), o.Title) {
				i = at
				count++
			}
		}
		if count > 0 {
			return i, count == 1
		}
	}
	return 0, false
}

// These patterns match simplified texts.
var (
	numberAlone    = regexp.MustCompile(`^[*_~(\[# ]*0?(\d+)[*_~.)\]!\- ]*$`)
	numberAndTitle = regexp.MustCompile(`^[*_~(]*(\d+)[*_~.)\- ]+(.+)$`)
)

// sameTitle reports whether a simplified text is a title. A question such as "cancel?" is not the answer "Cancel".
func sameTitle(typed, title string) bool {
	const decoration = `*_~.,!¡¿?" `
	if strings.Contains(typed, "?") && !strings.Contains(title, "?") {
		return false
	}
	typed = strings.Trim(typed, decoration)
	return typed != "" && typed == strings.Trim(simplify(title), decoration)
}

// simplify returns a text in lower case, with ASCII digits and single spaces, and without accents, emoji and invisible characters.
func simplify(text string) string {
	text = strings.Map(func(r rune) rune {
		if r > unicode.MaxASCII && unicode.In(r, unicode.So, unicode.Sk) {
			return -1
		}
		return r
	}, fold.Answer(norm.NFKC.String(strings.ReplaceAll(text, "🔟", "10")))) // NFKC turns symbols such as Ⓐ into letters
	return strings.Join(strings.Fields(text), " ")
}
