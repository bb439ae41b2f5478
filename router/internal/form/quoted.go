package form

import (
	"bufio"
	"bytes"
	"io"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"
)

const (
	errNoEnd  = InvalidError("Body is not valid JSON: it ends within file.data")
	errEscape = InvalidError("Body is not valid JSON: file.data has an invalid escape sequence")
)

// quoted reads the content of a JSON string, and ends before the closing quote. Unlike encoding/json it accepts raw line breaks, which
// shell scripts leave in base64.
type quoted struct {
	in      *bufio.Reader
	pending []byte // the unread part of a decoded escape sequence
	buffer  [utf8.UTFMax]byte
	err     error
}

// Read fills b, so that a string with many escape sequences isn't decoded and written in small pieces.
func (q *quoted) Read(b []byte) (n int, err error) {
	for n < len(b) && q.err == nil {
		if len(q.pending) > 0 {
			m := copy(b[n:], q.pending)
			n, q.pending = n+m, q.pending[m:]
			continue
		}
		first, err := q.peek(1)
		switch {
		case err != nil:
			q.err = err
		case first[0] == '"':
			q.err = io.EOF
		case first[0] == '\\':
			q.pending, q.err = q.unescape()
		default:
			part, _ := q.in.Peek(min(q.in.Buffered(), len(b)-n))
			part, _, _ = bytes.Cut(part, []byte{'\\'})
			part, _, _ = bytes.Cut(part, []byte{'"'})
			n += copy(b[n:], part)
			_, _ = q.in.Discard(len(part))
		}
	}
	if n > 0 {
		return n, nil
	}
	return 0, q.err
}

// peek returns the next n bytes, which must exist because the string hasn't ended.
func (q *quoted) peek(n int) ([]byte, error) {
	next, err := q.in.Peek(n)
	if err == io.EOF {
		err = errNoEnd
	}
	return next, err
}

// escapes maps the character after a backslash to its meaning, or to 0.
var escapes = [256]byte{'"': '"', '\\': '\\', '/': '/', 'b': '\b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t'}

// unescape consumes an escape sequence and returns what it stands for.
func (q *quoted) unescape() ([]byte, error) {
	const length = len(`\u0000`)
	next, err := q.peek(2)
	if err != nil {
		return nil, err
	}
	if c := escapes[next[1]]; c != 0 {
		_, _ = q.in.Discard(2)
		return append(q.buffer[:0], c), nil
	}
	if next[1] != 'u' {
		return nil, errEscape
	}
	if next, err = q.peek(length); err != nil {
		return nil, err
	}
	r, ok := codeUnit(next)
	if !ok {
		return nil, errEscape
	}
	_, _ = q.in.Discard(length)
	if utf16.IsSurrogate(r) {
		next, _ = q.in.Peek(length)
		low, _ := codeUnit(next)
		if r = utf16.DecodeRune(r, low); r != utf8.RuneError {
			_, _ = q.in.Discard(length)
		}
	}
	return utf8.AppendRune(q.buffer[:0], r), nil
}

// codeUnit parses a sequence such as \u002B.
func codeUnit(sequence []byte) (rune, bool) {
	digits, ok := bytes.CutPrefix(sequence, []byte(`\u`))
	n, err := strconv.ParseUint(string(digits), 16, 16)
	if !ok || err != nil {
		return 0, false
	}
	return rune(n), true
}
