package inspect

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"mime"
	"slices"
	"strings"
)

// claims holds the names and types that the caller and the file's source have declared for a document.
type claims struct {
	name       string            // cleaned; "" if there is none
	custom     string            // the caller's media type, if formats doesn't list it
	declared   format            // the caller's media type, if formats lists it
	parameters map[string]string // parameters of the caller's media type
	formats    []format          // all claimed formats, the most credible first
}

func claimsOf(opts Options) claims {
	declared, parameters := parseType(opts.Mimetype)
	source := CleanName(cmp.Or(opts.SourceName, parameters["name"], parameters["filename"])) // some data: URLs have these parameters
	delete(parameters, "name")
	delete(parameters, "filename")
	c := claims{name: cmp.Or(CleanName(opts.Filename), source), parameters: parameters}
	add := func(f format, ok bool) {
		if ok {
			c.formats = append(c.formats, f)
		}
	}
	var isListed bool
	if c.declared, isListed = formatOfType(declared); !isListed {
		c.custom = declared
	}
	add(c.declared, isListed && !isContainer(c.declared))
	add(formatOfName(c.name))
	add(formatOfName(source))
	served, _ := parseType(opts.SourceType)
	f, ok := formatOfType(served)
	add(f, ok && !isContainer(f) && served != "text/html") // the default of PHP and others; real HTML is recognized by its content
	return c
}

// isContainer reports whether f is the type that programs report for all files of its family.
func isContainer(f format) bool { return f.mimetype == textType || f.mimetype == zipType }

// choose returns the document's format: the first claim that fits the content, unless the content is more precise.
func (c claims) choose(found format) format {
	if c.custom != "" {
		return format{c.custom, found.family, found.extensions}
	}
	if i := slices.IndexFunc(c.formats, func(f format) bool { return f.family == found.family }); i >= 0 {
		if f := c.formats[i]; f == c.declared || !isStream(found.family) {
			return f
		}
	}
	if found.family.isCertain() {
		return found
	}
	for _, f := range c.formats {
		if f != c.declared || f.family != textFamily { // a text type on a binary file was merely copied from the request's header
			return f
		}
	}
	if c.declared.mimetype == textType && found.family == textFamily {
		return c.declared
	}
	return found
}

// isStream reports whether files of a family hold audio or video. Their content shows which, and their extension often
// doesn't.
func isStream(f family) bool { return f == mp4Family || f == oggFamily }

// isCertain reports whether content of this family proves that a claim of another family is wrong.
func (f family) isCertain() bool { return f != otherFamily && f != textFamily && f != oleFamily }

// label returns the file name and the media type of a document of format f, whose content is of the family found.
func (c claims) label(f format, found family) (filename, mimetype string) {
	mimetype = f.mimetype
	if len(c.parameters) > 0 && (c.custom != "" || f == c.declared) {
		if f.family != textFamily {
			delete(c.parameters, "charset") // some servers add it to every type, and phones then find no app for the file
		}
		mimetype = cmp.Or(mime.FormatMediaType(mimetype, c.parameters), mimetype)
	}
	return withExtension(c.name, f, found), mimetype
}

// labelDocument returns the file name and the media type with which a phone can open a document. The error is a
// RejectedError.
func labelDocument(in *io.SectionReader, found format, opts Options) (filename, mimetype string, err error) {
	c := claimsOf(opts)
	if err := c.checkNotPage(in, found); err != nil {
		return "", "", err
	}
	filename, mimetype = c.label(c.choose(found), found.family)
	return filename, mimetype, nil
}

// Label returns the file name and the media type of a document without reading it, for a file that WhatsApp already has. If the names and
// types are missing or contradict each other, isCertain is false, and File gives a better result.
func Label(opts Options) (filename, mimetype string, isCertain bool) {
	c := claimsOf(opts)
	stored, _ := parseType(opts.SourceType)
	found, ok := formatOfType(stored)
	if !ok {
		found = format{mimetype: cmp.Or(stored, binaryType)}
	}
	isCertain = stored != "" && !slices.ContainsFunc(c.formats, func(f format) bool { return f.family != found.family })
	filename, mimetype = c.label(c.choose(found), found.family)
	return filename, mimetype, isCertain
}

// checkNotPage rejects HTML or JSON that is presented as a binary file. It is a login page or an error that was saved in place of the file.
func (c claims) checkNotPage(in *io.SectionReader, found format) error {
	var actual string
	switch found.mimetype {
	case "text/html", "application/xhtml+xml":
		actual = "an HTML page"
	case "application/json":
		actual = "JSON"
	default:
		return nil
	}
	claimed := c.formats
	if len(claimed) > 1 && claimed[0] == c.declared && c.declared.family == textFamily {
		claimed = claimed[1:] // the type of the page itself, passed on with the name of the expected file
	} else if len(claimed) == 0 && c.declared.mimetype == zipType {
		claimed = []format{c.declared}
	}
	if len(claimed) == 0 || claimed[0].family == textFamily || actual != "JSON" && isOfficeExport(in, claimed[0]) {
		return nil
	}
	return RejectedError(fmt.Sprintf("the file should be %s, but it is %s, probably a login page or an error message. "+
		"Check how the file is downloaded", strings.ToUpper(claimed[0].extension()[1:]), actual))
}

// isOfficeExport reports whether HTML is meant for Excel or Word. Many business applications export it as .xls or .doc.
func isOfficeExport(in *io.SectionReader, claimed format) bool {
	if claimed.mimetype != xlsType && claimed.mimetype != docType {
		return false
	}
	start := make([]byte, min(in.Size(), 256<<10))
	n, _ := in.ReadAt(start, 0)
	start = bytes.ToLower(start[:n])
	has := func(text string) bool { return bytes.Contains(start, []byte(text)) }
	return has("<table") || has("urn:schemas-microsoft-com:office") || claimed.mimetype == docType && !has("<form")
}
