package form

import (
	"bufio"
	"encoding/json"
	"io"
)

// readJSON copies a JSON body to Fields, except for the string file.data, which it decodes into the file. It doesn't
// validate the rest: the handler does. As in encoding/json, the last of duplicate keys counts.
func (f *Form) readJSON(body io.Reader) error {
	in, at := bufio.NewReaderSize(body, copyBufferSize), new(scanner)
	var invalid error // of the latest file.data
	for files := 0; ; {
		if _, err := in.Peek(1); err == io.EOF {
			return invalid
		} else if err != nil {
			return err
		}
		part, _ := in.Peek(in.Buffered())
		n, found := at.scan(part)
		if _, err := f.Fields.Write(part[:n]); err != nil {
			return err
		}
		_, _ = in.Discard(n)
		switch found {
		case fileKey:
			f.File, invalid = nil, nil
		case dataString:
			if files++; files > maxFields { // each one allocates buffers
				return errTwoFiles
			}
			text := &quoted{in: in}
			if next, err := text.peek(1); err != nil {
				return err
			} else if next[0] != '"' { // an empty string means that the file has another source
				invalid = f.storeData(text)
			}
			if invalid != nil && invalid != errNotBase64 && invalid != ErrEmpty {
				return invalid
			}
			if _, err := io.Copy(io.Discard, text); err != nil {
				return err
			}
			_, _ = in.Discard(1) // the closing quote
			if _, err := f.Fields.Write([]byte{'"'}); err != nil {
				return err
			}
		}
	}
}

// landmark is a position in the body at which readJSON has to act.
type landmark uint8

const (
	noLandmark landmark = iota
	fileKey             // after the key file or file.data, whose value replaces any earlier one
	dataString          // after the opening quote of file.data
)

// scanner tracks a position in a JSON text, in as much detail as it takes to find file.data.
type scanner struct {
	depth    int
	isObject [3]bool   // of the open values at depths 1 and 2
	keys     [3]string // the latest keys at these depths; "" for a long one
	isKey    bool      // the current or next string is a key
	isString bool      // within a string
	isEscape bool      // after a backslash
	key      []byte    // the start of the current key as it is written, with its quote
}

// maxKey is the length of the longest way to write "file" or "data", in bytes.
const maxKey = len(`"\u0066\u0069\u006c\u0065"`)

// scan advances over part, up to its end or to the first landmark. It returns the number of bytes that it has consumed.
func (p *scanner) scan(part []byte) (int, landmark) {
	for i, c := range part {
		if p.isString {
			if p.endsKey(c) && (p.depth == 1 && p.keys[1] == "file" || p.isInData()) {
				return i + 1, fileKey
			}
			continue
		}
		switch c {
		case '{', '[':
			p.depth++
			if p.isKey = c == '{'; p.depth < len(p.isObject) {
				p.isObject[p.depth], p.keys[p.depth] = p.isKey, ""
			}
		case '}', ']':
			p.depth = max(0, p.depth-1)
			p.isKey = false
		case ',':
			p.isKey = p.depth > 0 && p.depth < len(p.isObject) && p.isObject[p.depth]
		case '"':
			if !p.isKey && p.isInData() {
				return i + 1, dataString
			}
			p.isString, p.key = true, append(p.key[:0], c)
		}
	}
	return len(part), noLandmark
}

func (p *scanner) isInData() bool { return p.depth == 2 && p.keys[1] == "file" && p.keys[2] == "data" }

// endsKey consumes a byte of a string, and reports whether it was the closing quote of a key.
func (p *scanner) endsKey(c byte) bool {
	if p.isKey && len(p.key) < maxKey {
		p.key = append(p.key, c)
	}
	if c != '"' || p.isEscape {
		p.isEscape = c == '\\' && !p.isEscape
		return false
	}
	wasKey := p.isKey
	p.isString, p.isKey = false, false
	if wasKey && p.depth < len(p.keys) && json.Unmarshal(p.key, &p.keys[p.depth]) != nil {
		p.keys[p.depth] = ""
	}
	return wasKey
}
