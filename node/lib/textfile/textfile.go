// Package textfile reads the text files that operators write for a node: keys, passwords, secrets and certificates.
// Editors save them as UTF-8 or UTF-16, with or without a byte-order mark, and with any kind of line ending.
package textfile

import (
	"bytes"
	"os"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// clean normalizes line endings and removes byte-order marks, which also occur in the middle of concatenated files.
var clean = strings.NewReplacer("\uFEFF", "", "\r\n", "\n", "\r", "\n")

// Read returns a text file as UTF-8, without byte-order marks and with "\n" line endings.
func Read(path string) ([]byte, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return Decode(content), nil
}

// Decode converts a file's content as Read does. Invalid bytes are left unchanged.
func Decode(content []byte) []byte {
	var decoder transform.Transformer = transform.Nop
	if len(content) >= 2 && bytes.IndexByte(content, 0) >= 0 { // UTF-16, since UTF-8 text has no zero bytes
		order := unicode.LittleEndian
		if content[0] == 0 {
			order = unicode.BigEndian
		}
		decoder = unicode.UTF16(order, unicode.IgnoreBOM).NewDecoder()
	}
	text, _, err := transform.Bytes(unicode.BOMOverride(decoder), content)
	if err != nil {
		text = content
	}
	return []byte(clean.Replace(string(text)))
}

// ReadSecret returns a secret of size bytes. The file may hold exactly that many raw bytes, or that many characters
// saved by an editor. Otherwise ReadSecret returns the file's content unchanged.
func ReadSecret(path string, size int) ([]byte, error) {
	content, err := os.ReadFile(path)
	if err != nil || len(content) == size {
		return content, err
	}
	text := Decode(content)
	for _, trimmed := range [][]byte{bytes.TrimRight(text, "\n"), bytes.TrimSpace(text)} {
		if len(trimmed) == size {
			return trimmed, nil
		}
	}
	return content, nil
}
