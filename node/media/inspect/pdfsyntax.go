package inspect

import (
	"bufio"
	"io"
	"strconv"
	"strings"
)

// The values of a PDF. An array is a []any, and an integer is an int64 from 0 to maxPDFInteger.
type (
	pdfName  string
	pdfDict  map[pdfName]any
	pdfRef   int64  // an object's number
	pdfToken string // a keyword, a delimiter, or a value that counting pages doesn't need
)

const (
	maxPDFInteger = 1<<40 - 1 // small enough that arithmetic on offsets can't overflow
	maxPDFNesting = 32
	maxPDFTokens  = 50_000 // for each parser; enough for a list of 16,000 pages

	pdfSpace      = "\x00\t\n\f\r "
	pdfDelimiters = "()<>[]{}/%"
)

// pdfParser reads PDF values. Its methods return nil at the end of the input and for malformed input.
type pdfParser struct {
	r      *bufio.Reader
	offset int64 // of the next byte
	tokens int   // read so far
}

func newPDFParser(r io.Reader, offset int64) *pdfParser {
	return &pdfParser{r: bufio.NewReaderSize(r, 1024), offset: offset}
}

// value reads an integer, a name, a token, an array or a dictionary.
func (p *pdfParser) value() any { return p.nestedValue(0) }

func (p *pdfParser) nestedValue(depth int) any {
	token := p.token()
	switch {
	case depth > maxPDFNesting:
		return nil
	case token == pdfToken("["):
		if items, ok := p.items("]", depth); ok {
			return items
		}
		return nil
	case token == pdfToken("<<"):
		items, ok := p.items(">>", depth)
		if !ok || len(items)%2 != 0 {
			return nil
		}
		dict := pdfDict{}
		for i := 0; i < len(items); i += 2 {
			key, _ := items[i].(pdfName)
			dict[key] = items[i+1]
		}
		return dict
	}
	return token
}

// items reads values up to a closing delimiter, and combines those that form a reference, such as "12 0 R".
func (p *pdfParser) items(closing pdfToken, depth int) (items []any, ok bool) {
	for {
		switch value := p.nestedValue(depth + 1); {
		case value == nil:
			return nil, false
		case value == closing:
			return items, true
		case value == pdfToken("R") && len(items) >= 2:
			number, _ := items[len(items)-2].(int64)
			items = append(items[:len(items)-2], pdfRef(number))
		default:
			items = append(items, value)
		}
	}
}

func (p *pdfParser) integerPair() (a, b int64, ok bool) {
	if a, ok = p.token().(int64); ok {
		b, ok = p.token().(int64)
	}
	return a, b, ok
}

// skipObjectHeader reads the generation and the keyword that follow an object's number.
func (p *pdfParser) skipObjectHeader() bool {
	_, ok := p.token().(int64)
	return ok && p.token() == pdfToken("obj")
}

func (p *pdfParser) token() any {
	p.skipSpace()
	p.tokens++
	c, ok := p.next()
	switch {
	case !ok, p.tokens > maxPDFTokens:
		return nil
	case c == '/':
		return pdfName(p.word(nil))
	case c == '(':
		p.skipString()
		return pdfToken("string")
	case c == '<' && p.accept("<"):
		return pdfToken("<<")
	case c == '>' && p.accept(">"):
		return pdfToken(">>")
	case c == '<':
		for ok && c != '>' {
			c, ok = p.next()
		}
		return pdfToken("string")
	case strings.IndexByte(pdfDelimiters, c) >= 0:
		return pdfToken(rune(c))
	}
	word := p.word(append(make([]byte, 0, 16), c))
	if c >= '0' && c <= '9' {
		if n, err := strconv.ParseInt(word, 10, 64); err == nil && n <= maxPDFInteger {
			return n
		}
	}
	return pdfToken(word)
}

// word returns start and the bytes up to the next space or delimiter.
func (p *pdfParser) word(start []byte) string {
	for {
		c, ok := p.next()
		if !ok {
			return string(start)
		}
		if strings.IndexByte(pdfSpace+pdfDelimiters, c) >= 0 {
			p.unread()
			return string(start)
		}
		start = append(start, c)
	}
}

// skipSpace skips white space and comments.
func (p *pdfParser) skipSpace() {
	for inComment := false; ; {
		c, ok := p.next()
		if !ok {
			return
		}
		inComment = c == '%' || inComment && c != '\r' && c != '\n'
		if !inComment && strings.IndexByte(pdfSpace, c) < 0 {
			p.unread()
			return
		}
	}
}

// skipString skips the rest of a string, which may contain balanced or escaped parentheses.
func (p *pdfParser) skipString() {
	for open := 1; open > 0; {
		switch c, ok := p.next(); {
		case !ok:
			return
		case c == '\\':
			p.next()
		case c == '(':
			open++
		case c == ')':
			open--
		}
	}
}

// accept consumes text if it comes next.
func (p *pdfParser) accept(text string) bool {
	if b, _ := p.r.Peek(len(text)); string(b) != text {
		return false
	}
	_, _ = p.r.Discard(len(text))
	p.offset += int64(len(text))
	return true
}

func (p *pdfParser) next() (c byte, ok bool) {
	c, err := p.r.ReadByte()
	if err != nil {
		return 0, false
	}
	p.offset++
	return c, true
}

func (p *pdfParser) unread() {
	_ = p.r.UnreadByte() // it always follows a successful next
	p.offset--
}
