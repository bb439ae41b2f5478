package form

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"io"
	"strings"
)

// storeData stores a file given as base64 or as a data: URL.
func (f *Form) storeData(text io.Reader) error {
	in := bufio.NewReaderSize(text, copyBufferSize)
	mimetype := ""
	if begin, _ := in.Peek(len(dataURL)); string(begin) == dataURL {
		head, err := in.ReadSlice(',')
		if err != nil && err != io.EOF && err != bufio.ErrBufferFull {
			return err
		}
		var ok bool
		if mimetype, ok = strings.CutSuffix(strings.TrimSuffix(string(head), ","), ";base64"); !ok || err != nil {
			return errNotBase64
		}
		mimetype = strings.TrimPrefix(mimetype, dataURL)
	}
	return f.store(mimetype, "", func(to io.Writer) error { return f.decode(to, in) })
}

const (
	dataURL      = "data:"
	errNotBase64 = InvalidError("file: data is not base64")
)

// DecodeData decodes base64 or a data: URL into the File of a form, in memory.
func DecodeData(text string) (*Form, error) {
	f := &Form{Open: func() (Storage, error) { return new(buffered), nil }}
	return f, f.storeData(strings.NewReader(text))
}

// buffered is a Storage in memory.
type buffered struct{ bytes.Buffer }

func (b *buffered) ReadAt(p []byte, offset int64) (int, error) {
	return bytes.NewReader(b.Bytes()).ReadAt(p, offset)
}

// spacing tells the spaces that wrap base64 from those that were plus signs before something decoded the text as a URL.
type spacing struct {
	length       int  // characters so far, without white space
	hasPlus      bool // so no plus sign was replaced
	afterSpace   bool
	hasGap       bool // there are spaces between characters
	splitsAGroup bool // some of them are inside a group of four
}

// add records a character other than white space.
func (s *spacing) add(c byte) {
	if s.afterSpace && s.length > 0 {
		s.hasGap = true
		s.splitsAGroup = s.splitsAGroup || s.length%4 != 0
	}
	s.hasPlus = s.hasPlus || c == '+' || c == '-'
	s.afterSpace = false
	s.length++
}

func (s *spacing) lostPlusSigns() bool {
	return !s.hasPlus && s.hasGap && (s.splitsAGroup || s.length%4 != 0)
}

const lostPlusSigns = "file: data has spaces where base64 has +, as if it had been decoded as a URL; send it unchanged"

// decode decodes base64 in either alphabet, with or without line breaks and padding.
func (f *Form) decode(to io.Writer, from io.Reader) error {
	text, plain := make([]byte, copyBufferSize), make([]byte, copyBufferSize)
	held, ended := 0, false // characters of an incomplete group; whether padding was seen
	var spaces spacing
	for {
		n, err := from.Read(text[held:])
		clean := held
		for _, c := range text[held : held+n] {
			if c == ' ' || c == '\t' || c == '\r' || c == '\n' {
				spaces.afterSpace = spaces.afterSpace || c == ' '
				continue
			}
			spaces.add(c)

			switch c {
			case '=':
				ended = true
				continue
			case '-':
				c = '+'
			case '_':
				c = '/'
			}
			if ended {
				return errNotBase64
			}
			text[clean] = c
			clean++
		}
		whole := clean
		if err == nil {
			whole -= clean % 4
		}
		n, decodeErr := base64.RawStdEncoding.Decode(plain, text[:whole])
		if err == io.EOF && spaces.lostPlusSigns() {
			f.Doubt = lostPlusSigns
		}
		if decodeErr != nil && f.Doubt != lostPlusSigns { // the doubt explains a wrong length better
			return errNotBase64
		}
		if n > 0 {
			if _, err := to.Write(plain[:n]); err != nil {
				return err
			}
		}
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		held = copy(text, text[whole:clean])
	}
}
