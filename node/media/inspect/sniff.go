package inspect

import (
	"archive/zip"
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/gabriel-vasile/mimetype"
)

// taggedFormats lists the formats other than MP3 in front of which programs write ID3 tags.
var taggedFormats = []string{"audio/aac", "audio/flac", "audio/wav", "audio/ogg"}

// maxLeadingTags limits the ID3 tags that detect skips. Some programs add a tag without removing the previous one.
const maxLeadingTags = 8

// detect returns the type of a file that begins with head. Package mimetype alone takes every file with an ID3 tag for an MP3.
func detect(in *io.SectionReader, head []byte) *mimetype.MIME {
	rest := head
	var at int64
	for tags := 0; tags < maxLeadingTags && id3Size(rest) > 0; tags++ {
		at += int64(id3Size(rest))
		rest, _ = readHead(io.NewSectionReader(in, at, max(0, in.Size()-at))) // checkIntact reports a file that ends here
	}

	if found := mimetype.Detect(rest); at == 0 || slices.ContainsFunc(taggedFormats, found.Is) {
		return found
	}
	return mimetype.Detect(head)
}

// formatOfContent returns the format of a file according to its bytes. head is its beginning, and detected is package
// mimetype's result for head.
func formatOfContent(in *io.SectionReader, head []byte, detected *mimetype.MIME, c content) format {
	found := format{mimetype: c.mimetype, extensions: c.extension}
	if found.mimetype == zipType {
		found.mimetype = officeType(in)
	}
	base, _, _ := strings.Cut(found.mimetype, ";")
	if f, ok := formatOfType(base); ok {
		found.family, found.extensions = f.family, f.extensions
	} else {
		found.family = familyOf(detected)
	}
	if found.family == pdfFamily && !bytes.HasPrefix(bytes.TrimSpace(head), []byte("%PDF-")) {
		found.family = otherFamily // a PDF with stray output before it, or a file that only contains or mentions one
	}
	return found
}

// familyOf returns the family of the nearest ancestor of a type that formats lists.
func familyOf(detected *mimetype.MIME) family {
	for m := detected; m != nil; m = m.Parent() {
		if f, ok := findFormat(func(f format) bool { return m.Is(f.mimetype) }); ok {
			return f.family
		}
		if m.Is("application/x-ole-storage") {
			return oleFamily
		}
	}
	return otherFamily
}

// maxZipDirectory limits how much of a ZIP file's directory is read into memory, in bytes.
const maxZipDirectory = 1 << 20

// officeType returns the media type of a ZIP file according to its directory. The first bytes don't identify an Office document whose
// generator stores the parts in an unusual order.
func officeType(in *io.SectionReader) string {
	archive, err := zip.NewReader(&limitedReaderAt{in, maxZipDirectory}, in.Size())
	if err != nil {
		return zipType
	}
	for _, f := range archive.File {
		switch f.Name {
		case "word/document.xml":
			return docxType
		case "xl/workbook.xml":
			return xlsxType
		case "ppt/presentation.xml":
			return pptxType
		}
	}
	return zipType
}

// limitedReaderAt fails once its reads exceed a total number of bytes.
type limitedReaderAt struct {
	from io.ReaderAt
	left int
}

func (l *limitedReaderAt) ReadAt(b []byte, at int64) (int, error) {
	if l.left -= len(b); l.left < 0 {
		return 0, errors.New("read limit exceeded")
	}
	return l.from.ReadAt(b, at)
}
