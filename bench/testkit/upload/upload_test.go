package upload

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"slices"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
)

// Both forms contain the same file, with the document's size and hash.
func TestBothFormsContainTheDocument(t *testing.T) {
	var before []byte
	for _, size := range []int{32, 33, 34, 1000, blockSize + suffixSize, 3*blockSize + 7} {
		d := NewGenerator(int64(size)).Document("a.bin")
		plain := d.Bytes(nil)
		sum := sha256.Sum256(plain)
		if len(plain) != size || hex.EncodeToString(sum[:]) != d.SHA256 {
			t.Errorf("size %d: got %d bytes with hash %x, want hash %s", size, len(plain), sum, d.SHA256)
		}
		if bytes.Equal(plain, before) {
			t.Error("documents of different sizes are equal")
		}
		before = plain

		var decoded struct {
			To, Type string
			File     struct {
				Filename, Mimetype string
				Data               []byte
			}
		}
		if err := json.Unmarshal(read(t, d, JSON), &decoded); err != nil {
			t.Fatal(err)
		}
		if decoded.To != "549" || decoded.Type != "document" || decoded.File.Filename != "a.bin" || !bytes.Equal(decoded.File.Data, plain) {
			t.Errorf("size %d: the JSON has %d bytes for %q", size, len(decoded.File.Data), decoded.To)
		}
		b, err := d.Body(Multipart, "549")
		if err != nil {
			t.Fatal(err)
		}
		_, params, err := mime.ParseMediaType(b.Type)
		if err != nil {
			t.Fatal(err)
		}
		form, err := multipart.NewReader(b.Open(), params["boundary"]).ReadForm(1 << 20)
		if err != nil {
			t.Fatal(err)
		}
		file, err := form.File["file"][0].Open()
		if err != nil {
			t.Fatal(err)
		}
		got, err := io.ReadAll(file)
		if err != nil || !bytes.Equal(got, plain) || form.File["file"][0].Filename != "a.bin" || form.Value["to"][0] != "549" {
			t.Errorf("size %d: the form has %d bytes, %v, %v", size, len(got), form.Value, err)
		}
	}
}

func read(t *testing.T, d Document, form Form) []byte {
	t.Helper()
	b, err := d.Body(form, "549")
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(b.Open())
	if err != nil || int64(len(text)) != b.Size {
		t.Errorf("%s: %d bytes, want %d; %v", form, len(text), b.Size, err)
	}
	return text
}

func TestBytesReusesBuffer(t *testing.T) {
	m := NewGenerator(100_000)
	buffer := m.Document("a").Bytes(nil)
	first := bytes.Clone(buffer)
	again, want := m.Document("b").Bytes(buffer), m.Document("b").Bytes(nil)
	if &again[0] != &buffer[0] || !bytes.Equal(again, want) || bytes.Equal(again, first) {
		t.Error("the second document is wrong, or doesn't reuse the buffer")
	}
}

func TestCompare(t *testing.T) {
	m := NewGenerator(40)
	good, twice, damaged, missing := m.Document("good"), m.Document("twice"), m.Document("damaged"), m.Document("missing")
	shown := func(d Document, sum string) phone.Message {
		return phone.Message{Content: phone.Content{File: &phone.File{Filename: d.Name, SHA256: sum}}}
	}
	got := compare([]phone.Message{{}, shown(good, good.SHA256), shown(twice, twice.SHA256), shown(twice, twice.SHA256), shown(damaged, "00")},
		[]Document{good, twice, damaged, missing})
	if !slices.Equal(got.Missing, []string{"missing"}) || len(got.Duplicated) != 1 || len(got.Damaged) != 1 {
		t.Errorf("%+v", got)
	}
}

func TestRetryable(t *testing.T) {
	for status, want := range map[int]bool{400: false, 409: false, 413: false, 429: false, 500: false, 502: true, 503: true, 504: true} {
		if Retryable(&cluster.APIError{Status: status}) != want {
			t.Errorf("status %d: want %v", status, want)
		}
	}
	if !Retryable(errors.New("connection reset")) || Retryable(nil) {
		t.Error("want a connection error to be retryable, and nil not to be")
	}
}
