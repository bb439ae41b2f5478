package textfile

import (
	"os"
	"path/filepath"
	"testing"
	"unicode/utf16"
)

// encodings returns text in each of the encodings that editors use.
func encodings(text string) map[string][]byte {
	var little, big []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		little, big = append(little, byte(unit), byte(unit>>8)), append(big, byte(unit>>8), byte(unit))
	}
	return map[string][]byte{
		"UTF-8":                          []byte(text),
		"UTF-8 with a byte-order mark":   []byte("\uFEFF" + text),
		"UTF-16LE":                       append([]byte{0xff, 0xfe}, little...),
		"UTF-16BE":                       append([]byte{0xfe, 0xff}, big...),
		"UTF-16LE without an order mark": little,
		"UTF-16BE without an order mark": big,
	}
}

func TestReadNormalizesEncodingsAndLineEndings(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	for _, end := range []string{"\n", "\r\n", "\r"} {
		for encoding, content := range encodings("contraseña 1" + end + "€ 2" + end) {
			if err := os.WriteFile(path, content, 0o600); err != nil {
				t.Fatal(err)
			}
			if got, err := Read(path); err != nil || string(got) != "contraseña 1\n€ 2\n" {
				t.Errorf("%s, lines end with %q: got %q, %v", encoding, end, got, err)
			}
		}
	}
	if got := Decode([]byte("a\n\uFEFFb\xe9")); string(got) != "a\nb\xe9" {
		t.Errorf("concatenated files with an invalid byte: got %q", got)
	}
}

func TestReadSecretAcceptsBytesAndText(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	read := func(content []byte) string {
		t.Helper()
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := ReadSecret(path, 4)
		if err != nil {
			t.Fatal(err)
		}
		return string(got)
	}
	for _, binary := range []string{"\xff\xfea\x00", "\x00a\r\n", "\xef\xbb\xbf\n"} {
		if got := read([]byte(binary)); got != binary {
			t.Errorf("%q became %q", binary, got)
		}
	}
	if got := read([]byte("ab \t\n")); got != "ab \t" {
		t.Errorf("whitespace bytes before a line ending: got %q", got)
	}
	for encoding, content := range encodings(" key1 \r\n") {
		if got := read(content); got != "key1" {
			t.Errorf("%s: got %q", encoding, got)
		}
	}
	if got := read([]byte("\uFEFFlonger\n")); len(got) != 10 {
		t.Errorf("a secret of another size became %q", got)
	}
}
