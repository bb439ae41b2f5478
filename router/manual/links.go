package manual

import (
	"fmt"
	"path"
	"regexp"
	"strings"
)

// relativeLink matches a link to another file of the repository, with groups for its text, path and fragment. It can't match a code
// sample by accident, because TestDocumentLinksResolve requires every such path to exist.
var relativeLink = regexp.MustCompile(`\[([^\[\]]*)]\(([^)#: ]+)(#[^) ]*)?\)`)

// directive matches a comment for the tests or for a generator.
var directive = regexp.MustCompile(`(?s)<!-- .*?-->`)

// relink returns a page's Markdown with links that work on a node, where a file is at root + urlOf(file). A link to a file that the node
// doesn't have becomes that file's path. Directives are left out.
func relink(page file, root string, urlOf func(file) string) []byte {
	return relativeLink.ReplaceAllFunc(directive.ReplaceAll(page.read(), nil), func(link []byte) []byte {
		groups := relativeLink.FindStringSubmatch(string(link))
		text := groups[1]
		target := path.Join(page.book.dir, path.Dir(page.path), groups[2])
		fragment := groups[3]

		if url, ok := locate(target, urlOf); ok {
			return fmt.Appendf(nil, "[%s](%s)", text, root+url+fragment)
		}
		if strings.HasSuffix("/"+target, "/"+strings.Trim(text, "`")) {
			return fmt.Appendf(nil, "`%s` in the source", target)
		}
		return fmt.Appendf(nil, "%s (`%s` in the source)", text, target)
	})
}

// locate returns the URL of a file of the repository, and reports whether the node serves it.
func locate(target string, urlOf func(file) string) (string, bool) {
	for i := range books {
		within, ok := strings.CutPrefix(target, books[i].dir)
		if f := (file{&books[i], within}); ok && f.exists() {
			return urlOf(f), true
		}
	}

	if path.Dir(target) == "router/clients" {
		return "clients/" + path.Base(target), true
	}
	return "", false
}
