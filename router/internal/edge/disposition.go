package edge

import (
	"mime"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// contentDisposition returns the header that names a download. A name that isn't ASCII needs the parameter filename*, which curl and many
// libraries ignore, so an ASCII version precedes it.
func contentDisposition(disposition, filename string) string {
	if filename == "" {
		return disposition
	}
	ascii := strings.Map(func(r rune) rune {
		switch {
		case unicode.Is(unicode.Mn, r): // an accent, separated from its letter
			return -1
		case r < ' ' || r > '~':
			return '_'
		}
		return r
	}, norm.NFD.String(filename))
	header := mime.FormatMediaType(disposition, map[string]string{"filename": ascii})
	if ascii != filename {
		extended := strings.TrimPrefix(mime.FormatMediaType(disposition, map[string]string{"filename": filename}), disposition)
		header += strings.Replace(extended, "*=utf-8''", "*=UTF-8''", 1) // some downloaders read only upper case
	}
	return header
}
