package upload

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/textproto"
)

// Form is the encoding of the file in a request.
type Form string

// The forms that POST /send accepts.
const (
	JSON      Form = "json"      // base64 in a JSON field
	Multipart Form = "multipart" // raw bytes in a form part
)

const octetStream = "application/octet-stream"

// Body is a request body that can be read any number of times.
type Body struct {
	Type   string // Content-Type
	Size   int64
	before []byte
	file   func() io.Reader // nil if before holds the whole body
	after  []byte
}

// Open returns a new reader for the body.
func (b *Body) Open() io.Reader {
	if b.file == nil {
		return bytes.NewReader(b.before)
	}
	return io.MultiReader(bytes.NewReader(b.before), b.file(), bytes.NewReader(b.after))
}

// Text returns a body with the given JSON.
func Text(json []byte) *Body {
	return &Body{Type: "application/json", Size: int64(len(json)), before: json}
}

// Body returns the body of a request that sends the document to a number.
func (d Document) Body(form Form, to string) (*Body, error) {
	switch form {
	case JSON:
		return d.jsonBody(to), nil
	case Multipart:
		return d.multipartBody(to)
	}
	return nil, fmt.Errorf("form %q: want %s or %s", form, JSON, Multipart)
}

func (d Document) jsonBody(to string) *Body {
	own := base64.StdEncoding.AppendEncode(nil, d.suffix)
	b := &Body{
		Type:   "application/json",
		before: fmt.Appendf(nil, `{"to":%q,"type":"document","file":{"filename":%q,"mimetype":%q,"data":"`, to, d.Name, octetStream),
		after:  append(own, `"}}`...),
	}
	shared := d.generator.shared / 3 * 4
	b.file = func() io.Reader { return &repeatReader{block: d.generator.encoded, left: shared} }
	b.Size = int64(len(b.before)) + shared + int64(len(b.after))
	return b
}

func (d Document) multipartBody(to string) (*Body, error) {
	b, err := aroundPart(to, d.Name, d.suffix)
	if err != nil {
		return nil, err
	}
	b.file = func() io.Reader { return &repeatReader{block: d.generator.block, left: d.generator.shared} }
	b.Size += d.generator.shared
	return b, nil
}

// File returns a multipart request that sends content as a document. Like curl, it gives the part the type application/octet-stream.
func File(to, name string, content []byte) (*Body, error) {
	b, err := aroundPart(to, name, content)
	if err != nil {
		return nil, err
	}
	b.before, b.after = append(b.before, b.after...), nil
	return b, nil
}

// aroundPart returns a multipart body that is split where the file begins. The second half starts with end, the last
// bytes of the file.
func aroundPart(to, name string, end []byte) (*Body, error) {
	var text bytes.Buffer
	w := multipart.NewWriter(&text)
	for _, field := range [][2]string{{"to", to}, {"type", "document"}} {
		if err := w.WriteField(field[0], field[1]); err != nil {
			return nil, err
		}
	}
	_, err := w.CreatePart(textproto.MIMEHeader{
		"Content-Disposition": {mime.FormatMediaType("form-data", map[string]string{"name": "file", "filename": name})},
		"Content-Type":        {octetStream},
	})
	if err != nil {
		return nil, err
	}
	before := text.Len()
	if err := w.Close(); err != nil {
		return nil, err
	}
	b := &Body{Type: w.FormDataContentType(), before: text.Bytes()[:before:before]}
	b.after = append(bytes.Clone(end), text.Bytes()[before:]...)
	b.Size = int64(len(b.before) + len(b.after))
	return b, nil
}
