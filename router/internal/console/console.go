// Package console embeds the web console at / and the API reference at /docs. Both use only the public API.
//
// The console is a Preact application without a build step. page.html loads shell/, which signs the user in and routes the URL to an
// area, such as inbox/. An area is a directory with an index.js, its styles, and texts in es.js and pt.js. lib/ holds what the areas
// share, base.css the design tokens, sheets/ the spreadsheet reader, and thirdparty/ the copies of libraries. docs/ is the page around
// Swagger UI, which comes from a Go module, and has the manual's styles and search.
package console

import (
	"embed"
	"io/fs"
	"path"
	"slices"
	"strings"

	swagger "github.com/swaggest/swgui/v5/static"
)

// The embedded pages.
var (
	//go:embed page.html
	Page []byte
	//go:embed docs/docs.html
	Docs []byte
)

// Script is served as /console.js. It only imports the entry point, so that all modules have the same relative paths in the browser as
// in this directory.
var Script = []byte(`import "./console/shell/index.js";` + "\n")

// Style is served as /console.css. It joins all stylesheets, so that a view never appears before its styles.
var Style = joinStyles()

//go:embed base.css */*.js */*.css
var files embed.FS

// joinStyles puts the shared styles first, so that an area's rules override them.
func joinStyles() []byte {
	names := []string{"base.css", "lib/style.css", "shell/style.css"}
	areas, _ := fs.Glob(files, "*/*.css") // the pattern is valid
	for _, name := range areas {
		if !slices.Contains(names, name) && path.Dir(name) != "docs" && path.Dir(name) != "link" { // those pages load their own
			names = append(names, name)
		}
	}
	var joined []byte
	for _, name := range names {
		f, _ := Part(name)
		joined = append(joined, f.Body...)
	}
	return joined
}

// Policy is the pages' Content-Security-Policy. It allows only their own scripts and styles, requests to the same
// origin, and generated images and media.
const Policy = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data: blob:; " +
	"media-src blob:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// File is a file that a page loads.
type File struct {
	Type     string
	Encoding string // "gzip", or empty if Body is not compressed
	Body     []byte
}

// Part returns a module or a stylesheet of the console by its path, and reports whether it exists.
func Part(name string) (File, bool) { return read(files, name, "") }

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
