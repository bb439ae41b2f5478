// Package textfile reads the files that people write for a node: keys, passwords, secrets and certificates. Editors save
// them as UTF-8 or UTF-16, with a byte-order mark or without, and with the line ends of any system.
package textfile

import (
	"bytes"
	"os"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// clean removes byte-order marks, which are also in the middle where files were joined, and foreign line ends.
var clean = strings.NewReplacer("\uFEFF", "", "\r\n", "\n", "\r", "\n")

// Read returns a text file as UTF-8, without a byte-order mark, and with "\n" at the end of lines.
func Read(path string) ([]byte, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return Decode(content), nil
}

// Decode does what Read does to a file's content. Bytes that are no valid text stay as they are.
func Decode(content []byte) []byte {
	var decoder transform.Transformer = transform.Nop
	if len(content) >= 2 && bytes.IndexByte(content, 0) >= 0 { // UTF-16: text in UTF-8 has no zeros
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

// ReadSecret returns the size bytes of a secret. They may be any bytes, or as many characters that an editor has saved.
// If the file has neither, it returns the file's bytes.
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
