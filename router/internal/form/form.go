// Package form reads requests that carry a file: multipart/form-data, or JSON that has the file as base64. The file goes to the disk while
// it comes, and what else the request says is JSON in memory.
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
	"session-manager/node/media/cpulimit"
)

// Invalid is what is wrong with a request.
type Invalid string

func (i Invalid) Error() string { return string(i) }

// Storage is where a file goes.
type Storage interface {
	io.Writer
	io.ReaderAt
}

// Form is a request with a file.
type Form struct {
	Said io.Writer               // gets all but the file, as JSON
	Room func(n int) error       // is asked for room before Said gets n bytes of fields; nil: there is some
	Open func() (Storage, error) // is called once there is a file
	File *account.File           // nil: there is none

	storage Storage // nil until the first file arrives
	stored  int64   // bytes in storage; a file that replaces another one follows it
}

// Read reads a request's body. Its errors are Invalid, and those of body, Said and Open's file.
func (f *Form) Read(contentType string, body io.Reader) error {
	if boundary, ok := boundaryOf(contentType); ok {
		return f.readParts(multipart.NewReader(bufio.NewReaderSize(body, copied), boundary))
	}
	return f.readJSON(body)
}

func boundaryOf(contentType string) (string, bool) {
	kind, parameters, err := mime.ParseMediaType(contentType)
	return parameters["boundary"], err == nil && kind == "multipart/form-data"
}

// ErrEmpty means that a request's file has no bytes.
const ErrEmpty = Invalid("The file is empty")

const errTwoFiles = Invalid("A request has one file at most")

// sink writes a file, and learns its size and hash.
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

// take stores the file, which write writes.
func (f *Form) take(mimetype, filename string, write func(io.Writer) error) (err error) {
	if f.File != nil {
		return errTwoFiles
	}
	if f.storage == nil {
		if f.storage, err = f.Open(); err != nil {
			return err
		}
	}
	s := sink{to: f.storage, sum: sha256.New()}
	err = write(cpulimit.Writer(&s))
	f.File = &account.File{Mimetype: mimetype, Filename: filename, Content: io.NewSectionReader(f.storage, f.stored, s.n), Size: s.n}
	f.stored += s.n
	s.sum.Sum(f.File.SHA256[:0])
	if err == nil && s.n == 0 {
		return ErrEmpty
	}
	return err
}

// structured are the fields that can be more than a text. In a form they are JSON.
var structured = []string{"file", "reply_to", "mentions", "typing_ms", "expires_in_seconds", "link_preview", "choices"}

// maxFields is how many fields a form has at most.
const maxFields = 100

func (f *Form) readParts(parts *multipart.Reader) error {
	fields, size := make(map[string]any), 0
	for range maxFields {
		p, err := parts.NextPart()
		if err == io.EOF {
			text, err := json.Marshal(fields)
			if err == nil {
				_, err = f.Said.Write(text)
			}
			return err
		} else if err != nil {
			return malformed(err)
		}
		name := p.FormName()
		if name == "file" && (p.FileName() != "" || p.Header.Get("Content-Type") != "") {
			err = f.take(p.Header.Get("Content-Type"), p.FileName(), func(to io.Writer) error {
				_, err := io.CopyBuffer(to, p, make([]byte, copied))
				return malformed(err)
			})
			if err != nil {
				return err
			}
			if disposition := p.Header.Get("Content-Disposition"); len(disposition) <= maxDisposition {
				f.File.Disposition = disposition
			}
			continue
		}
		value, err := io.ReadAll(io.LimitReader(p, maxField+1))
		switch {
		case err != nil:
			return malformed(err)
		case name == "":
			return Invalid("A part of the form has no name")
		case len(value) > maxField:
			return Invalid(fmt.Sprintf(`The part %.64q is too long for a field. A file belongs in the part "file"`, name))
		}
		if size += len(value); f.Room != nil {
			if err := f.Room(size); err != nil {
				return err
			}
		}
		var said any = string(value)
		if slices.Contains(structured, name) && json.Valid(value) {
			said = json.RawMessage(value)
		}
		if before, ok := fields[name]; ok { // as lists come from forms
			list, _ := before.([]any)
			if list == nil {
				list = []any{before}
			}
			said = append(list, said)
		}
		fields[name] = said
	}
	return Invalid("The form has too many parts")
}

const (
	copied   = 32 << 10  // bytes at once
	maxField = 512 << 10 // bytes of a field: the longest text, in any script

	maxDisposition = 4 << 10 // bytes of a file's Content-Disposition that are kept; it has to fit into the request to the owner
)

// malformed tells what is wrong with a form from what is wrong with its way.
func malformed(err error) error {
	if err == nil {
		return nil
	}
	if text := err.Error(); strings.HasPrefix(text, "multipart: ") || strings.HasPrefix(text, "mime: ") ||
		errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return Invalid(fmt.Sprintf("The form is not valid multipart/form-data: %v", err))
	}
	return err
}

// utf8Mark is what some programs write before their UTF-8. It is no part of JSON.
var utf8Mark = []byte("\uFEFF")

// TrimMark returns JSON without the mark that some programs write before it.
func TrimMark(text []byte) []byte { return bytes.TrimPrefix(text, utf8Mark) }
