package jsonbody

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// cursor is a position in a body. Columns count characters.
type cursor struct{ offset, line, column int } // all start at 0

// advanceTo moves the cursor forward to an offset.
func (c *cursor) advanceTo(body []byte, offset int) {
	for _, r := range string(body[c.offset:offset]) {
		if c.column++; r == '\n' {
			c.line, c.column = c.line+1, 0
		}
	}
	c.offset = offset
}

func (c cursor) String() string { return fmt.Sprintf("line %d, column %d", c.line+1, c.column+1) }

// state describes the end of an incomplete JSON text.
type state struct {
	open     []container // outermost first
	inString bool
	last     byte // the last byte outside strings that is not white space; a string counts as its closing quote
	afterKey bool // the last string was a field name
	values   int  // commas and opening brackets so far
}

// container is an object or a list that has not been closed.
type container struct {
	isObject bool
	field    string // the last field name in an object
}

// scan returns the state at the end of a text. It does not validate the text, and stops beyond maxDepth.
func scan(text []byte) state {
	var s state
	start := 0 // of the current string
	for i := 0; i < len(text) && len(s.open) <= maxDepth; i++ {
		c := text[i]
		switch {
		case s.inString && c == '\\':
			i++
			continue
		case s.inString && c != '"', c == ' ', c == '\t', c == '\r', c == '\n':
			continue
		case c == '"' && !s.inString:
			s.inString, start = true, i+1
			continue
		case c == '"':
			if s.inString, s.afterKey = false, s.expectsKey(); s.afterKey {
				s.open[len(s.open)-1].field = string(text[start:i])
			}
		case c == '{', c == '[':
			s.open = append(s.open, container{isObject: c == '{'})
			s.values++
		case c == ',':
			s.values++
		case (c == '}' || c == ']') && len(s.open) > 0:
			s.open = s.open[:len(s.open)-1]
		}
		s.last = c
	}
	return s
}

func (s state) expectsKey() bool {
	return len(s.open) > 0 && s.open[len(s.open)-1].isObject && (s.last == '{' || s.last == ',')
}

// where returns the position at the end of the scanned text, with the nearest field if there is one.
func (s state) where(scanned []byte) string {
	var at cursor
	at.advanceTo(scanned, len(scanned))
	var path []string
	for _, c := range s.open {
		if c.field != "" {
			path = append(path, c.field)
		}
	}
	if len(path) == 0 {
		return at.String()
	}
	return at.String() + ", near field " + quote(strings.Join(path, "."))
}

// explainSyntax returns the error for a body that is not JSON.
func explainSyntax(body []byte) error {
	// A zero byte is invalid everywhere. With one appended, the error always points at a wrong byte, even if the body is merely cut off.
	offset := len(body)
	text := append(slices.Clip(body), 0)
	err := json.Unmarshal(text, new(json.RawMessage))
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		_, size := utf8.DecodeLastRune(text[:syntax.Offset]) // Go 1.26 stops after a character's first byte, and 1.27 after its last
		offset = int(syntax.Offset) - size
	}
	s := scan(body[:offset])
	return problem(fmt.Sprintf("Body is not valid JSON at %s: %s", s.where(body[:offset]), s.cause(body[offset:])))
}

// cause says why the text cannot continue with rest.
func (s state) cause(rest []byte) string {
	next, _ := utf8.DecodeRune(rest)
	afterValue := strings.IndexByte("{[:,\x00", s.last) < 0
	switch {
	case len(rest) == 0 && s.inString:
		return "a string has no closing quote"
	case len(rest) == 0:
		return "the body ends before the JSON is complete"
	case s.inString && next < ' ':
		return `a line break or another control character in a string must be escaped, for example as \n`
	case s.inString:
		return `invalid escape sequence in a string; write a backslash as \\`
	case s.last == ',' && (next == '}' || next == ']'):
		return fmt.Sprintf("trailing comma before %c", next)
	case strings.ContainsRune("'‘’“”", next):
		return `strings and field names need straight double quotes (")`
	case next == '/' || next == '#':
		return "comments are not allowed"
	case len(s.open) == 0 && s.last == '}':
		return "extra text follows the end of the object"
	case len(s.open) == 0:
		return "expected an object that starts with {"
	case s.expectsKey():
		return "expected a field name in double quotes"
	case s.last == '"' && s.afterKey:
		return "expected a colon after the field name"
	case afterValue && (next == '}' && !s.open[len(s.open)-1].isObject || next == ']' && s.open[len(s.open)-1].isObject):
		return fmt.Sprintf("%c does not match the opening bracket", next)
	case s.last == '"':
		return `expected a comma or a closing bracket; write a quote inside a string as \"`
	case s.last == '}' || s.last == ']' || afterValue && next == '"':
		return "expected a comma or a closing bracket"
	case !afterValue && strings.ContainsRune(",}]", next):
		return "a value is missing"
	}
	return "expected a string in double quotes, a number, true, false, null, an object or a list"
}
