package form

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"math/rand/v2"
	"mime/multipart"
	"net/textproto"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"
)

type disk struct {
	bytes.Buffer
	io.ReaderAt
}

// read reads a request body into memory.
func read(contentType string, body io.Reader) (fields string, file []byte, f Form, err error) {
	var text bytes.Buffer
	var to disk
	f = Form{Fields: &text, Open: func() (Storage, error) { return &to, nil }}
	err = f.Read(contentType, body)
	return text.String(), to.Bytes(), f, err
}

func noise(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.NewChaCha8([32]byte{1}).Read(b)
	return b
}

// The file is extracted in any base64 variant, and the rest of the JSON is unchanged.
func TestFileInJSON(t *testing.T) {
	want := noise(100_001)
	standard := base64.StdEncoding.EncodeToString(want)
	for name, data := range map[string]string{
		"standard": standard, "without padding": strings.TrimRight(standard, "="), "URL alphabet": base64.URLEncoding.EncodeToString(want),
		"escaped slashes": strings.ReplaceAll(standard, "/", `\/`), "line breaks": standard[:76] + `\r\n` + standard[76:] + `\n`,
		"data: URL": "data:image/png;base64," + standard, "data: URL with escaped slashes": `data:image\/png;base64,` + standard,
	} {
		before, after := `{"to":"1","x":{"file":{"data":"\"a"}},"caption":"{\"file\":{\"data\":\"", "file":{"filename":"a","data":"`, `"} }`
		for _, body := range []io.Reader{strings.NewReader(before + data + after),
			iotest.OneByteReader(strings.NewReader(before + data + after))} {
			fields, file, f, err := read("application/json", body)
			if err != nil || fields != before+after || !bytes.Equal(file, want) {
				t.Fatalf("%s: %v, %d bytes, %s", name, err, len(file), fields)
			}
			if f.File.Size != int64(len(want)) || f.File.SHA256 != sha256.Sum256(want) ||
				strings.HasPrefix(name, "data") != (f.File.Mimetype == "image/png") {
				t.Errorf("%s: %+v", name, f.File)
			}
		}
	}
}

func TestBadFilesInJSON(t *testing.T) {
	for body, want := range map[string]error{
		`{"file":{"data":"AAA?"}}`:                   errNotBase64,
		`{"file":{"data":"AAA=AAAA"}}`:               errNotBase64,
		`{"file":{"data":"\u0041"}}`:                 errNotBase64,
		`{"file":{"data":"data:text/plain,AAAA"}}`:   errNotBase64,
		`{"file":{"data":"data:a/b;base64,"}}`:       ErrEmpty,
		`{"file":{"data":"AA\x41A"}}`:                errEscape,
		`{"file":{"data":"AA\u00`:                    errNoEnd,
		`{"file":{"data":"AAAA`:                      errNoEnd,
		`{"file":{"data":"AAAA"},"file":{"data":"A`:  errNoEnd,
		`}}]]{"file":["data","AAAA"]}`:               nil,
		`{"file":{"a":{"data":"A"},"x":"data","y":1`: nil,
	} {
		if _, file, _, err := read("", strings.NewReader(body)); !errors.Is(err, want) || want == nil && len(file) > 0 {
			t.Errorf("%s: %v, %q", body, err, file)
		}
	}
}

// A form yields the same fields as JSON, and its file name may be any text.
func TestFileInAForm(t *testing.T) {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	for _, field := range [][2]string{
		{"to", "549110000001"}, {"caption", `{"not":"JSON"}`}, {"mentions", "1"}, {"mentions", "2"}, {"typing_ms", "100"},
		{"reply_to", `{"id":"A"}`},
	} {
		_ = form.WriteField(field[0], field[1])
	}
	part, _ := form.CreatePart(textproto.MIMEHeader{
		"Content-Disposition": {`form-data; name="file"; filename="añejo.pdf"`}, "Content-Type": {"application/pdf"},
	})
	want := noise(200_000)
	_, _ = part.Write(want)
	_ = form.Close()
	whole := body.String()
	fields, file, f, err := read(form.FormDataContentType(), iotest.HalfReader(strings.NewReader(whole)))
	if err != nil || !bytes.Equal(file, want) || f.File.Filename != "añejo.pdf" || f.File.Mimetype != "application/pdf" {
		t.Fatalf("%v, %+v", err, f.File)
	}
	var got map[string]any
	if err := json.Unmarshal([]byte(fields), &got); err != nil || !reflect.DeepEqual(got, map[string]any{
		"to": "549110000001", "caption": `{"not":"JSON"}`, "mentions": []any{1., 2.}, "typing_ms": 100., "reply_to": map[string]any{"id": "A"},
	}) {
		t.Errorf("%v, %s", err, fields)
	}
	for name, cut := range map[string]string{"in the file": whole[:len(whole)/2], "at its end": whole[:len(whole)-10], "wholly": ""} {
		var invalid InvalidError
		if _, _, _, err := read(form.FormDataContentType(), strings.NewReader(cut)); !errors.As(err, &invalid) {
			t.Errorf("cut off %s: %v", name, err)
		}
	}
	errRead := errors.New("away")
	if _, _, _, err := read(form.FormDataContentType(),
		io.MultiReader(strings.NewReader(whole[:1000]), iotest.ErrReader(errRead))); !errors.Is(err, errRead) {
		t.Errorf("read error: got %v", err)
	}
}

// The output is never larger than the input, and valid JSON stays valid.
func FuzzRead(f *testing.F) {
	for _, body := range []string{`{"to":"1","file":{"data":"AAAA"}}`, `{"file":{"data":"data:a;base64,AA\/A"}}`, `[[{"a":["b"]}]]`,
		`{"file":{"data":"\`} {
		f.Add(body)
	}
	f.Fuzz(func(t *testing.T, body string) {
		fields, file, form, err := read("", strings.NewReader(body))
		if len(fields)+len(file) > len(body) || err == nil && form.File == nil && fields != body {
			t.Errorf("%q: %q, %q, %v", body, fields, file, err)
		}
		if err == nil && json.Valid([]byte(body)) && !json.Valid([]byte(fields)) {
			t.Errorf("%q is JSON, and %q isn't", body, fields)
		}
	})
}
