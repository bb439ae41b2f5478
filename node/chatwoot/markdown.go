package chatwoot

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Chatwoot renders every text with markdown-it, including its typographic replacements. Signs that a phone shows literally are escaped, but
// only those that may have a meaning, because Chatwoot's search and bots read the source.

const (
	urlCharacter = "[^\\pZ\\pC<>()\"`]"
	urlRest      = `(?:` + urlCharacter + `|\(` + urlCharacter + `*\))+`

	// mask takes the place of each byte of code and links, in which signs mean nothing.
	mask = "\x00"

	noBreakSpace = "\u00a0"
	hairSpace    = "\u200a"
)

var (
	monospace = regexp.MustCompile("```[^`]+```")
	// verbatim matches code, a URL, or a URL without its scheme.
	verbatim    = regexp.MustCompile("(?i)(```[^`]+```|`[^`]+`)|((?:https?|ftp)://" + urlRest + `)|(?:[a-z\d-]+\.)+[a-z]{2,}/` + urlRest)
	italicStart = regexp.MustCompile(`(?:^|[\s*~])_`)

	// bulletOrQuote matches the marks that start the same block in WhatsApp and in Markdown.
	bulletOrQuote = regexp.MustCompile(`^[-*>] +\S`)
	// blockStart matches a line that Markdown may take for a heading, a quote, a list, a rule, a table's second line, or the definition of a
	// link. It captures an item's number, which Markdown would replace.
	blockStart = regexp.MustCompile(`^(?:(\d+)[.)](?:\s|$)|(?:#+|[-+])(?:\s|$)|>|[-=|:][-=|:\s]*$|\[[^\]\\]*(?:\]:|\\|$))`)
	// entityOrSymbol matches what Markdown replaces by one character.
	entityOrSymbol = regexp.MustCompile(`(?i)^(?:&#?\w+;|\((?:c|r|tm)\))`)

	lineBreaks = strings.NewReplacer("\r\n", "\n", "\r", "\n")
)

// marks maps WhatsApp's marks to Markdown's.
var marks = map[byte]string{'*': "**", '_': "_", '~': "~~"}

// toMarkdown returns Markdown that looks in Chatwoot as the text does on a phone.
func toMarkdown(text string) string {
	text = lineBreaks.Replace(text)

	var out strings.Builder
	start := 0
	for _, match := range monospace.FindAllStringIndex(text, -1) {
		if code := text[match[0]:match[1]]; strings.Contains(code, "\n") {
			out.WriteString(convertLines(text[start:match[0]]) + "\n```\n" + strings.Trim(code, "`\n") + "\n```\n")
			start = match[1]
		}
	}
	return out.String() + convertLines(text[start:])
}

// literal is like toMarkdown for a text that phones don't format, such as a name. The result is one line.
func literal(text string) string {
	l := newLine(strings.Join(strings.Fields(text), " "))
	l.escapeSigns()
	return l.String()
}

func convertLines(text string) string {
	var lines []string
	wasInBlock := false
	for text := range strings.SplitSeq(text, "\n") {
		content := strings.TrimLeft(text, " \t")
		prefix := strings.Repeat(noBreakSpace, len(text)-len(content)) // spaces would start a code block

		isInBlock := bulletOrQuote.MatchString(text)
		if isInBlock {
			prefix = text[:2]
			content = strings.TrimSpace(text[2:])
		} else if wasInBlock && text != "" {
			lines = append(lines, "") // otherwise, the line would continue the item or the quote
		}
		wasInBlock = isInBlock

		l := newLine(content)
		l.escapeSigns()
		l.convertMarks(0, len(l.masked))
		lines = append(lines, prefix+l.String())
	}
	return strings.Join(lines, "\n")
}

// line is a line that is being converted.
type line struct {
	masked string
	out    []string // the Markdown for each byte
}

// newLine returns a line whose code and links are converted.
func newLine(text string) *line {
	text = strings.TrimSpace(text)
	out := make([]string, len(text))
	masked := []byte(text)

	afterURL := `.,:;!?'*~]`
	if italicStart.MatchString(text) {
		afterURL += "_"
	}

	for _, match := range verbatim.FindAllStringSubmatchIndex(text, -1) {
		start := match[0]
		found := strings.TrimRight(text[start:match[1]], afterURL)
		switch {
		case match[2] >= 0 && strings.HasSuffix(text[:start], "`"): // Markdown would join the backticks
			out[start] = hairSpace + "`" + strings.Trim(found, "`") + "`"
		case match[2] >= 0:
			out[start] = "`" + strings.Trim(found, "`") + "`"
		case match[4] >= 0:
			out[start] = "<" + found + ">"
		default:
			out[start] = linkWithoutScheme(found)
		}
		copy(masked[start:], strings.Repeat(mask, len(found)))
	}
	return &line{string(masked), out}
}

// linkWithoutScheme converts a URL such as shop.example/a. Chatwoot links it automatically, but only up to the first escaped sign.
func linkWithoutScheme(url string) string {
	var escaped strings.Builder
	for i := range len(url) {
		if needsEscape(url, i) || strings.Contains("[]:", url[i:i+1]) {
			escaped.WriteByte('\\')
		}
		escaped.WriteByte(url[i])
	}

	if escaped.Len() == len(url) {
		return url
	}
	return "[" + escaped.String() + "](http://" + escaped.String() + ")"
}

// escapeSigns converts everything but code and links to literal text.
func (l *line) escapeSigns() {
	for i := range len(l.masked) {
		if c := l.masked[i : i+1]; needsEscape(l.masked, i) {
			l.out[i] = `\` + c
		} else if c != mask {
			l.out[i] = c
		}
	}
}

// needsEscape reports whether Markdown may interpret the byte at offset i, wherever in a line the text stands.
func needsEscape(text string, i int) bool {
	previous, next := around(text, i, i)
	switch c := rune(text[i]); c {
	case '\\', '`', '*', '~', '<', '"':
		return true
	case '_', '\'':
		return !isAlphanumeric(previous) || !isAlphanumeric(next)
	case '(', '&':
		return previous == ']' || entityOrSymbol.MatchString(text[i:min(i+40, len(text))])
	case '-':
		return previous == c || previous == '+'
	case '.', ',':
		return previous == c
	case '?', '!': // a row of four is shortened, and ! turns a link into an image
		return i >= 3 && strings.Trim(text[i-3:i], "?!") == "" || c == '!' && string(next) == mask
	}
	return false
}

// convertMarks converts the formatting between two offsets. WhatsApp formats the text between two marks, unless a mark has a space on its
// inside, or a word or the same mark on its outside.
func (l *line) convertMarks(from, to int) {
	for start := from; start < to; start++ {
		mark := l.masked[start]
		if marks[mark] == "" {
			continue
		}

		inside, _, isClosed := strings.Cut(l.masked[start+1:to], string(mark))
		end := start + 1 + len(inside)
		if !isClosed || inside == "" || inside != strings.TrimSpace(inside) {
			continue
		}
		before, after := around(l.masked, start, end)
		if isAlphanumeric(before) || isAlphanumeric(after) || before == rune(mark) || after == rune(mark) {
			continue
		}

		l.out[start] = gapTo(before) + marks[mark]
		l.out[end] = marks[mark] + gapTo(after)
		l.convertMarks(start+1, end)
		start = end
	}
}

// gapTo returns what must stand between a mark and its outer neighbor. Markdown may ignore a mark that touches an emoji.
func gapTo(neighbor rune) string {
	if ' ' <= neighbor && neighbor <= '~' || unicode.IsPunct(neighbor) {
		return ""
	}
	return hairSpace
}

// String returns the line's Markdown, which starts no block.
func (l *line) String() string {
	text := strings.Join(l.out, "")
	if match := blockStart.FindStringSubmatch(text); match != nil && !strings.HasPrefix(l.masked, mask) {
		return match[1] + `\` + text[len(match[1]):]
	}
	return text
}

// around returns the characters before the byte at first and after the byte at last. Beyond the text, they are spaces.
func around(text string, first, last int) (before, after rune) {
	before = ' '
	if first > 0 {
		before, _ = utf8.DecodeLastRuneInString(text[:first])
	}

	after = ' '
	if last+1 < len(text) {
		after, _ = utf8.DecodeRuneInString(text[last+1:])
	}
	return before, after
}

func isAlphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsNumber(r) }
