package form

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"io"
	"strings"
)

// takeData takes a file as base64, or a data: URL.
func (f *Form) takeData(text io.Reader) error {
	in := bufio.NewReaderSize(text, copied)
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
	return f.take(mimetype, "", func(to io.Writer) error { return decode(to, in) })
}

const (
	dataURL      = "data:"
	errNotBase64 = Invalid("file: data is not base64")
)

// DecodeData returns the file that a text has as base64, or as a data: URL, with its type.
func DecodeData(text string) (file []byte, mimetype string, err error) {
	var b bytes.Buffer
	f := Form{Open: func() (Storage, error) { return buffered{&b, nil}, nil }}
	if err := f.takeData(strings.NewReader(text)); err != nil {
		return nil, "", err
	}
	return b.Bytes(), f.File.Mimetype, nil
}

// buffered is a file in memory, which nobody reads as a Storage.
type buffered struct {
	*bytes.Buffer
	io.ReaderAt
}

// decode writes what base64 stands for, in either alphabet, with line breaks and padding or without.
func decode(to io.Writer, from io.Reader) error {
	text, plain := make([]byte, copied), make([]byte, copied)
	held, ended := 0, false // characters that are no whole group yet; after padding
	for {
		n, err := from.Read(text[held:])
		clean := held
		for _, c := range text[held : held+n] {
			switch c {
			case ' ', '\t', '\r', '\n':
				continue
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
		n, wrong := base64.RawStdEncoding.Decode(plain, text[:whole])
		if wrong != nil {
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
