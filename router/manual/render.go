package manual

import (
	"bytes"
	"cmp"
	_ "embed"
	"html/template"
	"slices"
	"strings"
	"sync"
)

//go:embed page.html
var layoutSource string

var layout = sync.OnceValue(func() *template.Template { return template.Must(template.New("page").Parse(layoutSource)) })

// scrollable lets a keyboard scroll the elements that can be wider than the screen.
var scrollable = strings.NewReplacer("<pre>", `<pre tabindex="0">`, "<table>", `<table tabindex="0">`)

// languages has the pages that aren't in English.
var languages = map[string]string{"portugues.md": "pt-BR", "espanol.md": "es"}

// render returns a page as HTML. root is the relative URL of the node's root. start is the anchor at which the page opens, if any.
func render(page file, root, start string) []byte {
	source := relink(page, root, file.browserURL)
	d := parse(source)

	// Writing to memory can't fail, and the tests render every page.
	var content strings.Builder
	_ = newMarkdown().Renderer().Render(&content, source, d.tree)

	var out bytes.Buffer
	_ = layout().Execute(&out, map[string]any{
		"Root":     root,
		"Start":    start,
		"Title":    d.title(),
		"Language": cmp.Or(languages[page.name()], "en"),
		"Groups":   sidebar(page, root),
		"PlainURL": root + page.plainURL(),
		"Sections": slices.DeleteFunc(d.sections[1:], func(s section) bool { return s.Level > 2 }),
		"Content":  template.HTML(scrollable.Replace(content.String())),
	})
	return out.Bytes()
}
