package console

import _ "embed"

// LinkPage is the hosted linking page at /link. It shares no file with the console, so a proxy can expose it alone.
//
//go:embed link/page.html
var LinkPage []byte

// LinkPart returns a file that the linking page loads, and reports whether it exists.
func LinkPart(name string) (File, bool) { return Part("link/" + name) }
