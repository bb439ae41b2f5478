// Package console embeds the web console at /, which shows accounts and the cluster, and the API reference at /docs.
// Both use only the public API.
//
// The console is page.html, page.js and page.css, and parts/ holds the modules that page.js imports. docs/ is the page
// around Swagger UI, which comes from a Go module.
package console

import (
	"embed"
	"io/fs"
	"path"
	"strings"

	swagger "github.com/swaggest/swgui/v5/static"
)

// The embedded pages, and the console's script and stylesheet.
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

// Policy is the pages' Content-Security-Policy. It allows only their own scripts and styles, requests to the same
// origin, and generated images.
const Policy = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data: blob:; " +
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// File is a file that a page loads.
type File struct {
	Type     string
	Encoding string // "gzip", or empty if Body is not compressed
	Body     []byte
}

// Part returns a module of the console, and reports whether it exists.
func Part(name string) (File, bool) { return read(files, "parts/"+name, "") }

// DocsPart returns a file that /docs loads, and reports whether it exists. Swagger UI's files are precompressed.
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
