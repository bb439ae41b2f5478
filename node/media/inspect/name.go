package inspect

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// maxName is the longest file name that phones can save, in bytes.
const maxName = 255

// pathLike matches the names in which slashes separate directories: absolute paths, URLs, paths that start with a dot, and relative paths
// such as uploads/2026/report.pdf. In others, such as "Invoice 001/2026.pdf" and INV/2026/00001.pdf, the slashes are part of the name.
var pathLike = regexp.MustCompile(`^(/|~/|\.\.?/|[A-Za-z]+:/|[a-z][a-z0-9_.-]*/(.*/)?[^/]*\pL[^/]*\.[^/]*$)|/\.\./`)

// CleanName returns a file name without directories and control characters. It returns "" if no name is left, and for the name that
// browsers give to a Blob.
func CleanName(name string) string {
	name = strings.TrimSpace(strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) || r == unicode.ReplacementChar {
			return -1
		}
		return r
	}, name))
	name = name[strings.LastIndexByte(name, '\\')+1:]
	if pathLike.MatchString(name) {
		name = path.Base(name)
	}
	name = strings.ReplaceAll(strings.TrimRight(name, "./ "), "/", "-")
	if name == "blob" {
		return ""
	}
	return strings.TrimSpace(name)
}

// extensionLike matches what may be the extension of a format that formats doesn't list. The end of "Invoice 2026.01" is not one.
var extensionLike = regexp.MustCompile(`^\.[0-9]?[A-Za-z][A-Za-z0-9_-]{0,15}$`)

// scriptExtensions are the extensions of programs that serve files.
var scriptExtensions = []string{".php", ".asp", ".aspx", ".ashx", ".axd", ".jsp", ".do", ".action", ".cgi", ".cfm"}

// placeholderExtensions are the extensions that programs give to files of an unknown type.
var placeholderExtensions = []string{".bin", ".tmp", ".undefined"}

// withExtension returns a name whose extension matches the format f, because phones choose the app by it. found is the content's family.
func withExtension(name string, f format, found family) string {
	extension := path.Ext(name)
	stem, lower := strings.TrimSuffix(name, extension), strings.ToLower(extension)
	named, isListed := formatOfName(name)
	switch {
	case isListed && (named.family == found || !found.isCertain()):
	case isListed && (f.mimetype == zipType || found == gzipFamily): // report.csv.gz
		stem, extension = name, f.extension()
	case isListed:
		extension = cmp.Or(f.extension(), extension)
	case hasDistinctFormat(f, found) && (slices.Contains(scriptExtensions, lower) || slices.Contains(placeholderExtensions, lower)):
		extension = f.extension()
	case hasDistinctFormat(f, found) || !extensionLike.MatchString(extension): // the dot is part of the name, as in "Acme S.A"
		stem, extension = name, f.extension()
	case stem == "": // .gitignore
		return name
	}
	stem = strings.ToValidUTF8(stem[:min(len(stem), maxName-len(extension))], "")
	return cmp.Or(stem, "file") + extension
}

// hasDistinctFormat reports whether a file certainly has a format that isn't also used under unlisted extensions, as
// ZIP is.
func hasDistinctFormat(f format, found family) bool {
	switch found {
	case pdfFamily, jpegFamily, pngFamily, gifFamily, webpFamily:
		_, isListed := formatOfType(f.mimetype)
		return isListed
	case zipFamily:
		return strings.HasPrefix(f.mimetype, officeXML)
	}
	return false
}

// DownloadName returns the name under which a received file is saved. It adds the extension of the media type if the name has none.
func DownloadName(name, mimetype string) string {
	base, _ := parseType(mimetype)
	f, _ := formatOfType(base)
	return withExtension(name, f, otherFamily)
}
