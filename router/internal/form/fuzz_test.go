package form

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"io"
	"strings"
	"testing"
)

// A form that is accepted yields valid JSON, and a file that was part of it.
func FuzzMultipart(f *testing.F) {
	const part = "--b\r\nContent-Disposition: form-data; name="
	f.Add(part + "to\r\n\r\n1\r\n" + part + "convert\r\n\r\nTrue\r\n" + part + "file; filename=a\r\n\r\nabc\r\n--b--\r\n")
	f.Add(part + "items\r\n\r\n[{}]\r\n" + part + "files; filename=a\r\n\r\nx\r\n" + part + "files; filename=b\r\n\r\ny\r\n--b--\r\n")
	f.Fuzz(func(t *testing.T, body string) {
		var fields bytes.Buffer
		form := Form{Fields: &fields, AcceptsAlbum: true, Open: func() (Storage, error) { return new(buffered), nil }}
		if form.Read("multipart/form-data; boundary=b", strings.NewReader(body)) != nil {
			return
		}

		if !json.Valid(fields.Bytes()) {
			t.Errorf("the fields are %q", fields.Bytes())
		}
		if file := form.File; file != nil {
			content, err := io.ReadAll(io.NewSectionReader(file.Content, 0, file.Size))
			if err != nil || len(content) == 0 || len(content) > len(body) || file.Parts == nil && sha256.Sum256(content) != file.SHA256 {
				t.Errorf("the file is %q, %v", content, err)
			}
		}
	})
}
