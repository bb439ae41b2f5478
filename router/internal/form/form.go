// Package form reads requests that carry a file, as multipart/form-data or as base64 in JSON. It streams the file to
// disk and collects the other fields in memory as JSON. Start with [Form.Read].
package form

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"mime"
	"mime/multipart"
	"slices"
	"strings"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/lib/parse"
	"session-manager/node/media/cpulimit"
)

// InvalidError describes a malformed request. The caller sees its text.
type InvalidError string

func (i InvalidError) Error() string { return string(i) }

// Storage receives a file.
type Storage interface {
	io.Writer
	io.ReaderAt
}

// Form reads one request with a file, or with the files of an album.
type Form struct {
	Fields  io.Writer               // receives everything but the file, as JSON
	Reserve func(n int) error       // optional; reserves memory for n bytes of fields in total
	Open    func() (Storage, error) // called when a file is found
	Holder  fair.Holder             // whose turn at the CPU a large file takes
	File    *account.File           // set by Read; nil if the request has no file; for an album, it has Parts

	// Doubt is set by Read if a text or a file was readable, but is probably garbled. It gives the cause.
	Doubt string
	// AcceptsAlbum treats the form parts named "files" and the strings items[].file.data as files. Otherwise they are ordinary fields.
	AcceptsAlbum bool

	storage Storage        // nil until the first file arrives
	stored  int64          // bytes in storage; a file that replaces another one follows it
	parts   []account.Part // the files of an album so far
}

// Read reads a request body. It returns an InvalidError, or an error from body, Fields or the storage.
func (f *Form) Read(contentType string, body io.Reader) (err error) {
	if boundary, ok := boundaryOf(contentType); ok {
		err = f.readParts(multipart.NewReader(bufio.NewReaderSize(body, copyBufferSize), boundary))
	} else {
		err = f.readJSON(body)
	}
	if err != nil {
		return err
	}
	return f.joinAlbum()
}

func boundaryOf(contentType string) (string, bool) {
	kind, parameters, err := mime.ParseMediaType(contentType)
	return parameters["boundary"], err == nil && kind == "multipart/form-data"
}

// ErrEmpty means that a request's file has no bytes.
const ErrEmpty = InvalidError("The file is empty")

const errTwoFiles = InvalidError("A request can contain only one file")

// sink writes a file and computes its size and hash.
type sink struct {
	to  io.Writer
	sum hash.Hash
	n   int64
}

func (s *sink) Write(b []byte) (int, error) {
	_, _ = s.sum.Write(b)
	n, err := s.to.Write(b)
	s.n += int64(n)
	return n, err
}

// store saves the file that write produces.
func (f *Form) store(mimetype, filename string, write func(io.Writer) error) (err error) {
	if f.File != nil {
		return errTwoFiles
	}
	if f.storage == nil {
		if f.storage, err = f.Open(); err != nil {
			return err
		}
	}
	s := sink{to: f.storage, sum: sha256.New()}
	err = write(cpulimit.Writer(f.Holder, &s))
	f.File = &account.File{Mimetype: mimetype, Filename: filename, Content: io.NewSectionReader(f.storage, f.stored, s.n), Size: s.n}
	f.stored += s.n
	s.sum.Sum(f.File.SHA256[:0])
	if err == nil && s.n == 0 {
		return ErrEmpty
	}
	return err
}

// structured lists the fields whose value in a form may be JSON.
var structured = []string{
	"file", "reply_to", "mentions", "typing_ms", "expires_in_seconds", "link_preview", "choices", "view_once", "convert", "items",
	"by_person",
}

// freeText lists the fields that accept any text, so that nothing else would notice a wrong encoding.
var freeText = []string{"message", "caption", "filename", "name", "address", "tag", "callback_data"}

// maxFields limits the number of fields in a form.
const maxFields = 100

func (f *Form) readParts(parts *multipart.Reader) error {
	fields, size := make(map[string]any), 0
	for range maxFields {
		p, err := parts.NextPart()
		if err == io.EOF {
			text, err := json.Marshal(fields)
			if err == nil {
				_, err = f.Fields.Write(text)
			}
			return err
		} else if err != nil {
			return malformed(err)
		}
		name := p.FormName()
		if (name == "file" || name == "files" && f.AcceptsAlbum) && (p.FileName() != "" || p.Header.Get("Content-Type") != "") {
			if name == "file" {
				err = f.storePart(p)
			} else {
				err = f.storeItem(func() error { return f.storePart(p) })
			}
			if err != nil {
				return err
			}
			continue
		}
		value, err := io.ReadAll(io.LimitReader(p, maxField+1))
		switch {
		case err != nil:
			return malformed(err)
		case name == "":
			return InvalidError("A part of the form has no name")
		case len(value) > maxField:
			return InvalidError(fmt.Sprintf(`The part %.64q is too long for a field. A file belongs in the part "file"`, name))
		}
		if size += len(value); f.Reserve != nil {
			if err := f.Reserve(size); err != nil {
				return err
			}
		}
		if err := parse.CheckEncoding(name, string(value)); err != nil && slices.Contains(freeText, name) {
			f.Doubt = err.Error()
		}

		var field any = string(value)
		if slices.Contains(structured, name) && json.Valid(value) {
			field = json.RawMessage(value)
		} else if slices.Contains(structured, name) && (field == "True" || field == "False") { // from Python
			field = field == "True"
		}
		if before, ok := fields[name]; ok { // a repeated field is a list
			list, _ := before.([]any)
			if list == nil {
				list = []any{before}
			}
			field = append(list, field)
		}
		fields[name] = field
	}
	return InvalidError("The form has too many parts")
}

// storePart stores a part of a multipart form as the file.
func (f *Form) storePart(p *multipart.Part) error {
	err := f.store(p.Header.Get("Content-Type"), p.FileName(), func(to io.Writer) error {
		_, err := io.CopyBuffer(to, p, make([]byte, copyBufferSize))
		return malformed(err)
	})
	if disposition := p.Header.Get("Content-Disposition"); err == nil && len(disposition) <= maxDisposition {
		f.File.Disposition = disposition
	}
	return err
}

const (
	copyBufferSize = 32 << 10  // bytes
	maxField       = 512 << 10 // bytes; fits the longest message in any script

	maxDisposition = 4 << 10 // longest Content-Disposition that is kept; it must fit in the request to the owner
)

// malformed turns a syntax error in a form into an InvalidError, and returns transport errors unchanged.
func malformed(err error) error {
	if err == nil {
		return nil
	}
	if text := err.Error(); strings.HasPrefix(text, "multipart: ") || strings.HasPrefix(text, "mime: ") ||
		errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return InvalidError(fmt.Sprintf("The form is not valid multipart/form-data: %v", err))
	}
	return err
}

// utf8BOM is the byte order mark that some clients send. It is not valid JSON.
var utf8BOM = []byte("\uFEFF")

// TrimBOM removes a leading byte order mark.
func TrimBOM(text []byte) []byte { return bytes.TrimPrefix(text, utf8BOM) }
