package contactcard

import (
	"io"
	"mime/quotedprintable"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
)

// go-vcard parses versions 3.0 and 4.0. Android and Outlook export version 2.1, which this file converts line by line.

// line is one property of a card.
type line struct {
	text string // unfolded, without a line break
	raw  string // as in the file, with its line breaks; "" if the property was changed
}

func (l line) is(text string) bool { return strings.EqualFold(strings.TrimSpace(l.text), text) }

// unfold returns the properties of a file. A property continues on a line that begins with a blank, and after a quoted-printable "=".
func unfold(file string) []line {
	var lines []line
	for physical := slices.Collect(strings.Lines(file)); len(physical) > 0; {
		parts := []string{strings.TrimRight(physical[0], "\r\n")}
		quoted := isQuotedPrintable(parts[0])
		for _, next := range physical[1:] {
			next = strings.TrimRight(next, "\r\n")
			last := &parts[len(parts)-1]
			if quoted && strings.HasSuffix(*last, "=") && !strings.EqualFold(next, "END:VCARD") {
				*last = strings.TrimSuffix(*last, "=")
			} else if strings.HasPrefix(next, " ") || strings.HasPrefix(next, "\t") {
				next = next[1:]
			} else {
				break
			}
			parts = append(parts, next)
		}
		lines = append(lines, line{text: strings.Join(parts, ""), raw: strings.Join(physical[:len(parts)], "")})
		physical = physical[len(parts):]
	}
	return lines
}

// split returns the parts of a property as they are written. name includes the group, as in item1.TEL, and is "" if text is no property.
func split(text string) (name string, params []string, value string) {
	var head []string
	start, quoted := 0, false
	for i, c := range text {
		if c == '"' {
			quoted = !quoted
		}
		if quoted || c != ';' && c != ':' {
			continue
		}
		if head, start = append(head, text[start:i]), i+1; c == ':' {
			return head[0], head[1:], text[start:]
		}
	}
	return "", nil, text
}

func join(name string, params []string, value string) string {
	return strings.Join(append([]string{name}, params...), ";") + ":" + value
}

// propertyName returns the name of a property in capitals, without its group.
func propertyName(text string) string {
	name, _, _ := split(text)
	return strings.ToUpper(name[strings.IndexByte(name, '.')+1:])
}

func hasKey(param, key string) bool {
	name, _, _ := strings.Cut(param, "=")
	return strings.EqualFold(name, key)
}

// isEncoding reports whether a parameter names an encoding. Version 2.1 allows leaving out "ENCODING=".
func isEncoding(param, encoding string) bool {
	return strings.EqualFold(param, encoding) || strings.EqualFold(param, "ENCODING="+encoding)
}

func isQuotedPrintable(text string) bool {
	_, params, _ := split(text)
	return slices.ContainsFunc(params, func(param string) bool { return isEncoding(param, "QUOTED-PRINTABLE") })
}

// modernize returns a property in the syntax of version 3.0: its value is in UTF-8, and each parameter has a name.
func modernize(text string) string {
	name, old, value := split(text)
	switch {
	case name == "":
		return text
	case strings.EqualFold(name, "VERSION") && strings.TrimSpace(value) == "2.1":
		return "VERSION:3.0"
	}
	var params []string
	charset, quoted := "", false
	for _, param := range old {
		switch {
		case param == "", isEncoding(param, "8BIT"), isEncoding(param, "7BIT"):
		case hasKey(param, "CHARSET"):
			_, charset, _ = strings.Cut(param, "=")
		case isEncoding(param, "QUOTED-PRINTABLE"):
			quoted = true
		case isEncoding(param, "BASE64"):
			params, value = append(params, "ENCODING=b"), strings.Join(strings.Fields(value), "")
		case !strings.Contains(param, "="):
			params = append(params, "TYPE="+param)
		default:
			params = append(params, param)
		}
	}
	if quoted { // any other value is in UTF-8 already, because the card came in JSON or protobuf
		value = unquote(value, charset)
	}
	return join(name, params, value)
}

var escapeBreaks = strings.NewReplacer("\r\n", `\n`, "\n", `\n`, "\r", `\n`)

// unquote decodes a quoted-printable value. It returns a malformed value unchanged.
func unquote(value, charset string) string {
	// The reader takes lines of limited length, so give the soft line breaks back.
	var folded strings.Builder
	for i, octet := range strings.Split(strings.TrimSuffix(value, "="), "=") {
		if i > 0 {
			folded.WriteString("=\n=")
		}
		folded.WriteString(octet)
	}
	decoded, err := io.ReadAll(quotedprintable.NewReader(strings.NewReader(folded.String())))
	if err != nil {
		return value
	}
	if encoding, err := htmlindex.Get(charset); err == nil {
		decoded, _ = encoding.NewDecoder().Bytes(decoded) // decoders replace invalid bytes
	} else if !utf8.Valid(decoded) { // Outlook names no character set
		decoded, _ = charmap.Windows1252.NewDecoder().Bytes(decoded)
	}
	return escapeBreaks.Replace(string(decoded))
}
