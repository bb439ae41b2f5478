package edge

import (
	"mime"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// contentDisposition returns the header that names a download. A name that isn't ASCII needs the parameter filename*, which curl and many
// libraries ignore, so an ASCII version precedes it.
func contentDisposition(use, filename string) string {
	if filename == "" {
		return use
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
	header := mime.FormatMediaType(use, map[string]string{"filename": ascii})
	if ascii != filename {
		header += strings.TrimPrefix(mime.FormatMediaType(use, map[string]string{"filename": filename}), use)
	}
	return header
}
