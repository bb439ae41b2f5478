package form

import (
	"bufio"
	"encoding/json"
	"io"
)

// readJSON copies a JSON body to Fields, except for the strings file.data and items[].file.data, which it decodes into files. It doesn't
// validate the rest: the handler does. As in encoding/json, the last of duplicate keys counts for file.data.
func (f *Form) readJSON(body io.Reader) error {
	in, at := bufio.NewReaderSize(body, copyBufferSize), &scanner{findsItems: f.AcceptsAlbum}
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
		var err error
		switch found {
		case fileKey:
			f.File, invalid = nil, nil
		case dataString:
			if files++; files > maxFields { // each one allocates buffers
				return errTwoFiles
			}
			err = f.divertString(in, func(text io.Reader) error {
				if invalid = f.storeData(text); invalid == errNotBase64 || invalid == ErrEmpty { // a later key may replace it
					return nil
				}
				return invalid
			})
		case itemString:
			err = f.divertString(in, func(text io.Reader) error { return f.storeItem(func() error { return f.storeData(text) }) })
		}
		if err != nil {
			return err
		}
	}
}

// divertString passes the rest of a JSON string to store, and leaves an empty string in Fields. It doesn't call store for an empty
// string, which means that the file has another source.
func (f *Form) divertString(in *bufio.Reader, store func(text io.Reader) error) error {
	text := &quoted{in: in}
	next, err := text.peek(1)
	if err == nil && next[0] != '"' {
		err = store(text)
	}
	if err != nil {
		return err
	}
	if _, err := io.Copy(io.Discard, text); err != nil {
		return err
	}
	_, _ = in.Discard(1) // the closing quote
	_, err = f.Fields.Write([]byte{'"'})
	return err
}

// landmark is a position in the body at which readJSON has to act.
type landmark uint8

const (
	noLandmark landmark = iota
	fileKey             // after the key file or file.data, whose value replaces any earlier one
	dataString          // after the opening quote of file.data
	itemString          // after the opening quote of items[].file.data
)

// scanner tracks a position in a JSON text, in as much detail as it takes to find the data of files.
type scanner struct {
	findsItems bool // items[].file.data is a landmark

	depth    int
	isObject [5]bool   // of the open values at depths 1 to 4
	keys     [5]string // the latest keys at these depths; "" for a long one
	isKey    bool      // the current or next string is a key
	isString bool      // within a string
	isEscape bool      // after a backslash
	key      []byte    // the start of the current key as it is written, with its quote
}

// maxKey is the length of the longest way to write "items", "file" or "data", in bytes.
const maxKey = len(`"\u0069\u0074\u0065\u006d\u0073"`)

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
			} else if !p.isKey && p.isInItemData() {
				return i + 1, itemString
			}
			p.isString, p.key = true, append(p.key[:0], c)
		}
	}
	return len(part), noLandmark
}

func (p *scanner) isInData() bool { return p.depth == 2 && p.keys[1] == "file" && p.keys[2] == "data" }

func (p *scanner) isInItemData() bool {
	return p.findsItems && p.depth == 4 && p.keys == [...]string{1: "items", 3: "file", 4: "data"}
}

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
