// Package console holds what browsers get: the page at /, which shows accounts and the cluster, and the readable API at /docs. Both use
// the same routes as any caller.
//
//	page.html, page.js, page.css  the page, its script and its style
//	parts/                        what the script imports, one concept a file
//	docs/                         the page around Swagger UI, which comes as a module
package console

import (
	"embed"
	"io/fs"
	"path"
	"strings"

	swagger "github.com/swaggest/swgui/v5/static"
)

// The page, and what it loads from beside it.
var (
	//go:embed page.html
	Page []byte
	//go:embed page.js
	Script []byte
	//go:embed page.css
	Style []byte
	//go:embed docs/docs.html
	Docs []byte
)

//go:embed parts docs/docs.js docs/docs.css
var files embed.FS

// Policy is the pages' Content-Security-Policy: they run their own scripts, ask their own node, and show pictures that they have made.
const Policy = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data: blob:; " +
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// File is a file that a page loads.
type File struct {
	Type     string
	Encoding string // gzip, or "" if Body is the file as it is
	Body     []byte
}

// Part returns a file that the page's script imports, or false.
func Part(name string) (File, bool) { return read(files, "parts/"+name, "") }

// DocsPart returns a file that /docs loads, or false. The viewer's own are compressed once and for all.
func DocsPart(name string) (File, bool) {
	if f, ok := read(files, "docs/"+name, ""); ok {
		return f, true
	}
	return read(swagger.FS, name+".gz", "gzip")
}

func read(from fs.FS, name, encoding string) (File, bool) {
	types := map[string]string{".js": "text/javascript; charset=utf-8", ".css": "text/css; charset=utf-8"}
	kind := types[path.Ext(strings.TrimSuffix(name, ".gz"))]
	body, err := fs.ReadFile(from, name)
	return File{kind, encoding, body}, err == nil && kind != ""
}
