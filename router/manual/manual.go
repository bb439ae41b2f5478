// Package manual turns the Markdown files in router/docs and deploy/docs into the manual that a node serves at /manual.
//
// A file's name is its path below /manual. A page is HTML without its extension, and plain text with it:
//
//	router/docs/sending.md    /manual/sending            /manual/sending.md
//	deploy/docs/README.md     /manual/operator           /manual/operator/README.md
//	deploy/docs/backups.md    /manual/operator/backups   /manual/operator/backups.md
//
// All links are relative, so they work under a proxy's path prefix. Pages are rendered on request and the search runs in the browser, so
// the manual takes no heap until someone reads it.
package manual

import (
	"cmp"
	"io/fs"
	"path"
	"strings"

	operatordocs "session-manager/deploy/docs"
	userdocs "session-manager/router/docs"
	"session-manager/router/internal/console"
)

// Policy is the pages' Content-Security-Policy.
const Policy = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self' data:; " +
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// PlainText is the content type of Markdown and of source code, which some browsers would otherwise download.
const PlainText = "text/plain; charset=utf-8"

// book is one of the two manuals.
type book struct {
	title  string
	dir    string // its directory in the repository
	prefix string // the start of its files' names
	files  fs.FS
}

var books = []book{
	{"User's manual", "router/docs/", "", userdocs.Files},
	{"Operator's manual", "deploy/docs/", "operator/", operatordocs.Files},
}

// mergedPages keeps the names of former pages working. It has the page and the section that took their place.
var mergedPages = map[string]struct{ page, anchor string }{
	"cloud-api-clients.md":   {"cloud-api.md", "clients"},
	"cloud-api-reference.md": {"cloud-api.md", "differences-from-metas-api"},
	"communities.md":         {"groups.md", "communities"},
	"conversion.md":          {"files.md", "file-conversion"},
	"forwarding.md":          {"sending.md", "forward-a-message"},
	"phone-sync.md":          {"chat-settings.md", "syncing-with-the-phone"},
}

// file is a page, a picture or an example program.
type file struct {
	book *book
	path string // within the book
}

func (f file) name() string { return f.book.prefix + f.path }

func (f file) isPage() bool { return path.Ext(f.path) == ".md" }

func (f file) exists() bool {
	info, err := fs.Stat(f.book.files, f.path)
	return err == nil && !info.IsDir()
}

func (f file) read() []byte {
	content, _ := fs.ReadFile(f.book.files, f.path) // an embedded file that exists can be read
	return content
}

// plainURL returns the URL of the file as it is stored, relative to the node's root.
func (f file) plainURL() string { return "manual/" + f.name() }

// browserURL is like plainURL, but leads to a page's HTML.
func (f file) browserURL() string {
	return strings.TrimSuffix(strings.TrimSuffix(f.plainURL(), ".md"), "/README")
}

// find returns the first of the named files that exists.
func find(names ...string) (file, bool) {
	for _, name := range names {
		name = cmp.Or(mergedPages[name].page, name)
		for i := range books {
			within, ok := strings.CutPrefix(name, books[i].prefix)
			if f := (file{&books[i], within}); ok && f.exists() {
				return f, true
			}
		}
	}
	return file{}, false
}

// findPage returns a page by its name without the extension, or by the directory that it is the index of.
func findPage(name string) (file, bool) {
	return find(name+".md", path.Join(name, "README.md"))
}

// pages returns the book's pages, starting with its index.
func (b *book) pages() []file {
	var pages []file
	for _, pattern := range []string{"*.md", "*/*.md"} {
		paths, _ := fs.Glob(b.files, pattern) // the patterns are valid
		for _, p := range paths {
			pages = append(pages, file{b, p})
		}
	}
	return pages
}

// Part returns what the node serves at "/manual" + suffix, and reports whether it exists.
func Part(suffix string) (console.File, bool) {
	name := strings.Trim(suffix, "/")
	if name == "search.json" {
		return console.File{Type: "application/json", Encoding: "gzip", Body: searchIndex()}, true
	}

	root := cmp.Or(strings.Repeat("../", strings.Count(suffix, "/")), "./")
	if page, ok := findPage(name); ok {
		return console.File{Type: "text/html; charset=utf-8", Body: render(page, root, mergedPages[name+".md"].anchor)}, true
	}

	switch f, ok := find(name); {
	case !ok:
		return console.File{}, false
	case f.isPage():
		return console.File{Type: PlainText, Body: relink(f, root, file.plainURL)}, true
	case path.Ext(name) == ".png":
		return console.File{Type: "image/png", Body: f.read()}, true
	default:
		return console.File{Type: PlainText, Body: f.read()}, true
	}
}

// Text returns a page's Markdown for a terminal, and reports whether the page exists. It takes the page's name in any form that links and
// error messages use, such as "backups", "operator/backups#recover" or "/manual/operator/backups".
func Text(name string) ([]byte, bool) {
	name, _, _ = strings.Cut(name, "#")
	name = strings.TrimPrefix(name, "/manual")
	name = strings.TrimSuffix(strings.Trim(name, "/"), ".md")

	for _, b := range books {
		if page, ok := findPage(b.prefix + strings.TrimPrefix(name, b.dir)); ok {
			return relink(page, "/", file.browserURL), true
		}
	}
	return nil, false
}
