package markdown

import (
	"html"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// None of these patterns reads past the next place at which it could match, which keeps the time linear.
var (
	link     = regexp.MustCompile(`^!?\[([^\[\]]*)\]\(((?:[^\s\[()]|\([^\s\[()]*\))+)( "[^\["\n]*")?\)`)
	autolink = regexp.MustCompile(`^<((?:https?://|[\w.+-]+@)[^\s<>]+)>`)
	entity   = regexp.MustCompile(`^&#?\w+;`)
)

// escapable has the characters that a backslash escapes.
const escapable = "!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~"

// piece is a part of the output that no mark of WhatsApp divides.
type piece struct {
	text          string
	isURL         bool
	before, after string // WhatsApp's marks
}

// inline converts the text of one block.
type inline struct {
	converter
	pieces []piece
	open   []int  // the pieces with marks that may still be closed, innermost last
	spans  []span // in the order in which they were closed
}

func (c converter) convertInline(text string) string {
	in := inline{converter: c}
	in.scan(text)
	return in.String()
}

// convertBold is like convertInline, and makes the whole text bold.
func (c converter) convertBold(text string) string {
	in := inline{converter: c}
	in.scan(text)
	in.spans = append(in.spans, span{mark: bold, from: 0, to: len(in.pieces)})
	return in.String()
}

// scan divides a text into pieces. Each method that it calls returns the number of bytes that it has consumed.
func (in *inline) scan(text string) {
	in.pieces = slices.Grow(in.pieces, utf8.RuneCountInString(text))
	for i := 0; i < len(text); {
		rest := text[i:]
		switch c := rest[0]; {
		case c == '\\' && len(rest) > 1 && strings.IndexByte(escapable, rest[1]) >= 0:
			i += 1 + in.keep(rest[1:2])
		case c == '`':
			i += in.scanCode(rest)
		case c == '[' || strings.HasPrefix(rest, "!["):
			i += in.scanLink(rest)
		case c == '<':
			i += in.scanAutolink(rest)
		case c == '&':
			i += in.scanEntity(rest)
		case strings.HasPrefix(rest, "http://"), strings.HasPrefix(rest, "https://"), strings.HasPrefix(rest, "www."):
			i += in.scanURL(rest)
		case c == '*' && dialCode(rest) != "":
			i += in.keep(dialCode(rest))
		case c == '*', c == '_', c == '~':
			i += in.scanMarks(text[:i], rest)
		default:
			_, size := utf8.DecodeRuneInString(rest)
			i += in.keep(rest[:size])
		}
	}
}

// keep adds text as it is.
func (in *inline) keep(text string) int {
	in.pieces = append(in.pieces, piece{text: text})
	return len(text)
}

func (in *inline) keepURL(url string) int {
	in.pieces = append(in.pieces, piece{text: url, isURL: true})
	return len(url)
}

// runOf returns the repetitions of a text's first byte with which the text starts.
func runOf(text string) string { return text[:len(text)-len(strings.TrimLeft(text, text[:1]))] }

// dialCode returns the code such as *611*2# with which a text starts, or "".
func dialCode(text string) string {
	text = text[:min(len(text), 64)]
	text = text[:len(text)-len(strings.TrimLeft(text, "*#+0123456789"))]
	text = text[:strings.LastIndexByte(text, '#')+1]
	if !strings.ContainsFunc(text, unicode.IsDigit) {
		return ""
	}
	return text
}

// scanCode keeps a code span. WhatsApp knows those with one or three backticks.
func (in *inline) scanCode(text string) int {
	ticks := runOf(text)
	if len(ticks) > 3 {
		return in.keep(ticks)
	}
	content, _, found := strings.Cut(text[len(ticks):], ticks)
	if !found {
		return in.keep(ticks)
	}

	length := len(content) + 2*len(ticks)
	if len(ticks) == 2 {
		ticks = "```"
	}
	in.keep(ticks + content + ticks)
	return length
}

// scanLink adds a link's text and then its URL, because WhatsApp can't hide a URL behind a text.
func (in *inline) scanLink(text string) int {
	match := link.FindStringSubmatch(text)
	if match == nil || !strings.ContainsAny(match[2], ":./") { // as in list[0](x)
		return in.keep(text[:1])
	}

	label := match[1]
	url := unescape(strings.Trim(match[2], "<>"))
	title := match[3]
	switch shown := unescape(label); {
	case label == "" || shown == url:
		in.keepURL(url + title)
	case url == "mailto:"+shown || url == "tel:"+shown:
		in.keep(shown + title)
	default:
		in.scan(label)
		in.keep(" (" + url + title + ")")
	}
	return len(match[0])
}

var escape = regexp.MustCompile(`\\([[:punct:]])`)

func unescape(text string) string { return escape.ReplaceAllString(text, "$1") }

func (in *inline) scanAutolink(text string) int {
	match := autolink.FindStringSubmatch(text)
	if match == nil {
		return in.keep("<")
	}
	return in.keepURL(match[1]) + len("<>")
}

func (in *inline) scanEntity(text string) int {
	name := entity.FindString(text)
	character := html.UnescapeString(name)
	if utf8.RuneCountInString(character) != 1 {
		return in.keep("&")
	}

	in.keep(character)
	return len(name)
}

// scanURL keeps a URL with all its signs, except for those that close an open mark.
func (in *inline) scanURL(text string) int {
	for i, r := range text {
		if unicode.IsSpace(r) || strings.ContainsRune("<>`", r) || r > unicode.MaxASCII && unicode.IsPunct(r) || in.closesURL(text[i:]) {
			return in.keepURL(text[:i])
		}
	}
	return in.keepURL(text)
}

// closesURL reports whether the rest of a URL starts with the innermost open mark, and the URL doesn't go on after it.
func (in *inline) closesURL(rest string) bool {
	if len(in.open) == 0 {
		return false
	}
	after, found := strings.CutPrefix(rest, in.pieces[in.open[len(in.open)-1]].text)
	return found && !isInWord(firstRune(after)) && !strings.ContainsRune("/&=", firstRune(after))
}
