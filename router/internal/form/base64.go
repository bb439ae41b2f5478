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
	return f.store(mimetype, "", func(to io.Writer) error { return decode(to, in) })
}

const (
	dataURL      = "data:"
	errNotBase64 = InvalidError("file: data is not base64")
)

// DecodeData decodes base64 or a data: URL, and returns the file and its media type, if any.
func DecodeData(text string) (file []byte, mimetype string, err error) {
	var b bytes.Buffer
	f := Form{Open: func() (Storage, error) { return buffered{&b, nil}, nil }}
	if err := f.storeData(strings.NewReader(text)); err != nil {
		return nil, "", err
	}
	return b.Bytes(), f.File.Mimetype, nil
}

// buffered is an in-memory Storage whose ReadAt is never called.
type buffered struct {
	*bytes.Buffer
	io.ReaderAt
}

// decode decodes base64 in either alphabet, with or without line breaks and padding.
func decode(to io.Writer, from io.Reader) error {
	text, plain := make([]byte, copyBufferSize), make([]byte, copyBufferSize)
	held, ended := 0, false // characters of an incomplete group; whether padding was seen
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
		n, decodeErr := base64.RawStdEncoding.Decode(plain, text[:whole])
		if decodeErr != nil {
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
