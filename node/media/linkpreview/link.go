package linkpreview

import (
	"regexp"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"mvdan.cc/xurls/v2"
)

// linkPattern matches a link without the punctuation and the unbalanced brackets that follow it. It doesn't match a bare domain, which
// can't be told from a file name such as README.md.
var linkPattern = sync.OnceValue(func() *regexp.Regexp {
	pattern, err := xurls.StrictMatchingScheme(`https?://|www\.`)
	if err != nil { // only for an invalid expression
		panic(err)
	}
	return pattern
})

// First returns the first link in a text as it is written there, or "" if there is none. A link starts with http://, https:// or www.
func First(text string) string {
	for _, at := range linkPattern().FindAllStringIndex(text, -1) {
		before, link := text[:at[0]], text[at[0]:at[1]]
		if !hasScheme(link) && endsInsideName(before) {
			continue
		}
		link += closingMark(link, text[at[1]:])
		if end := strings.IndexFunc(link, endsLink); end >= 0 {
			link = linkPattern().FindString(link[:end])
		}
		if link = trimFormatting(before, trimQuotation(before, link)); link != "" {
			return link
		}
	}
	return ""
}

// URL returns the address to request for a link. It adds a missing scheme and removes the fragment.
func URL(link string) string {
	link, _, _ = strings.Cut(link, "#")
	if hasScheme(link) {
		return link
	}
	return "https://" + link
}

var schemePattern = regexp.MustCompile(`^[A-Za-z]+://`)

func hasScheme(link string) bool { return schemePattern.MatchString(link) }

// endsInsideName reports whether a "www." after text would continue a word, an email address or another URL.
func endsInsideName(text string) bool {
	last, _ := utf8.DecodeLastRuneInString(text)
	return unicode.Is(unicode.Latin, last) || unicode.IsDigit(last) || last == '@' || last == '/'
}

// endsLink reports whether r is an emoji or punctuation that URLs may contain, but that people write after a link without a space.
func endsLink(r rune) bool {
	return unicode.Is(unicode.So, r) || strings.ContainsRune("，。、！？：；（）「」…", r)
}

// quotationMarks holds the opening and closing marks that linkPattern may take for a part of a link.
var quotationMarks = [][2]string{
	{"“", "”"}, {"‘", "’"}, {"„", "“"}, {"„", "”"}, {"”", "”"}, {"‚", "‘"}, {"«", "»"}, {"»", "«"}, {"‹", "›"},
	{"『", "』"}, {"【", "】"}, {"《", "》"},
}

// closingMark returns the mark at the start of after if it closes a quotation inside the link. linkPattern omits such a final mark.
func closingMark(link, after string) string {
	for _, marks := range quotationMarks {
		if strings.HasPrefix(after, marks[1]) && strings.Count(link, marks[0]) > strings.Count(link, marks[1]) {
			return marks[1]
		}
	}
	return ""
}

// trimQuotation ends a link at the mark that closes a quotation around it. A link outside a quotation may contain such marks.
func trimQuotation(before, link string) string {
	for _, marks := range quotationMarks {
		inside, after, found := strings.Cut(link, marks[1])
		if found && strings.Contains(before, marks[0]) && !strings.Contains(inside+after, marks[0]) {
			link = linkPattern().FindString(inside)
		}
	}
	return link
}

// trimFormatting removes the markers from the end of a link that close _italics_ or ~strikethrough~. A link may also end in these
// characters, so they are removed only if the text before it has opened them. linkPattern never matches a final * or `.
func trimFormatting(before, link string) string {
	line := before[strings.LastIndexByte(before, '\n')+1:]
	for link != "" {
		marker := link[len(link)-1]
		opening := strings.LastIndexByte(line, marker)
		if marker != '_' && marker != '~' || opening < 0 {
			break
		}
		if previous, _ := utf8.DecodeLastRuneInString(line[:opening]); unicode.IsLetter(previous) || unicode.IsDigit(previous) {
			break // that marker closes a span, or is part of a word
		}
		line, link = line[opening+1:], linkPattern().FindString(link[:len(link)-1])
	}
	return link
}
