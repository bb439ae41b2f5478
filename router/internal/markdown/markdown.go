// Package markdown converts Markdown, as language models and help desks write it, to WhatsApp's formatting.
package markdown

import (
	"bytes"
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	gfm "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

const (
	// maxOutput is the size in bytes after which the rest is dropped. It is far above the longest message. Link references and
	// indentation could otherwise multiply a text's size.
	maxOutput = 1 << 20
	// rule replaces a thematic break.
	rule = "———"
)

// bareURLs keeps the underscores and asterisks of a URL from being taken for emphasis. The default pattern would end at an asterisk.
var bareURLs = extension.NewLinkify(extension.WithLinkifyURLRegexp(regexp.MustCompile("^https?://[^\\s<>`]+")))

var parser = goldmark.New(goldmark.WithExtensions(extension.Strikethrough, extension.Table, bareURLs)).Parser()

// ToWhatsApp converts CommonMark with GitHub's tables and strikethrough. Code, URLs and HTML stay as they are, and so do line breaks.
// A text that would become empty, or that is too costly to parse, is returned unchanged.
func ToWhatsApp(markdown string) string {
	if isTooCostly(markdown) {
		return markdown
	}

	w := writer{source: []byte(markdown)}
	w.blocks(parser.Parse(text.NewReader(w.source)), 2)
	return cmp.Or(strings.TrimSpace(w.out.String()), markdown)
}

// writer writes the converted text.
type writer struct {
	source []byte
	out    bytes.Buffer
	indent string // begins each line
	marks  string // the formatting that is open, outermost first
}

func (w *writer) write(s string) {
	if w.out.Len() < maxOutput {
		w.out.WriteString(s)
	}
}

// newline starts a line. WhatsApp's formatting doesn't span lines, so open marks are closed and opened again.
func (w *writer) newline() {
	for i := len(w.marks) - 1; i >= 0; i-- {
		w.write(w.marks[i : i+1])
	}
	if w.indent != "" {
		w.out.Truncate(len(bytes.TrimRight(w.out.Bytes(), " ")))
	}
	w.write("\n")
	w.write(w.indent)
	w.write(w.marks)
}

// blocks writes the blocks inside a node, separated by the given number of line breaks.
func (w *writer) blocks(parent ast.Node, breaks int) {
	start := w.out.Len()
	for n := parent.FirstChild(); n != nil; n = n.NextSibling() {
		if n.Kind() == ast.KindLinkReferenceDefinition {
			continue
		}
		for i := 0; i < breaks && w.out.Len() > start; i++ {
			w.newline()
		}
		w.block(n)
	}
}

func (w *writer) block(node ast.Node) {
	switch n := node.(type) {
	case *ast.Heading:
		w.marked("*", n)
	case *ast.ThematicBreak:
		w.write(rule)
	case *ast.CodeBlock, *ast.FencedCodeBlock:
		w.write("```" + w.lines(n) + "```")
	case *ast.HTMLBlock:
		w.write(w.lines(n))
		if n.HasClosure() {
			w.write("\n" + strings.TrimRight(string(n.ClosureLine.Value(w.source)), "\r\n"))
		}
	case *ast.Blockquote:
		marker := "> "
		if strings.Contains(w.indent, marker) { // WhatsApp has one level of quotes
			marker = ""
		}
		w.indented(marker, marker, n, 2)
	case *ast.List:
		w.blocks(n, 1)
	case *ast.ListItem:
		marker := listMarker(n)
		w.indented(marker, strings.Repeat(" ", len(marker)), n, 1)
	case *gfm.Table:
		w.blocks(n, 1)
	case *gfm.TableHeader, *gfm.TableRow:
		w.row(n)
	default:
		w.inlines(n)
	}
}

// lines returns the source of a block that has no formatting.
func (w *writer) lines(n ast.Node) string {
	return strings.TrimRight(string(n.Lines().Value(w.source)), "\r\n")
}

// indented writes the blocks inside a node. Their first line begins with marker, and the others with indent.
func (w *writer) indented(marker, indent string, n ast.Node, breaks int) {
	outer := w.indent
	w.write(marker)
	if len(outer) < 40 { // a phone's screen is no wider
		w.indent += indent
	}
	w.blocks(n, breaks)
	w.indent = outer
}

// listMarker returns the bullet or the number of an item.
func listMarker(item *ast.ListItem) string {
	list := item.Parent().(*ast.List)
	if !list.IsOrdered() {
		return "- "
	}
	list.Start++
	return strconv.Itoa(list.Start-1) + ". "
}

// row writes a row of a table as a line, because WhatsApp has no tables and aligned columns don't fit on a phone.
func (w *writer) row(n ast.Node) {
	for cell := n.FirstChild(); cell != nil; cell = cell.NextSibling() {
		if cell != n.FirstChild() {
			w.write(" | ")
		}
		if n.Kind() == gfm.KindTableHeader {
			w.marked("*", cell)
		} else {
			w.inlines(cell)
		}
	}
}

// marked writes the inlines inside a node between two marks, unless that formatting is open already.
func (w *writer) marked(mark string, n ast.Node) {
	if strings.Contains(w.marks, mark) || !n.HasChildren() {
		w.inlines(n)
		return
	}

	w.write(mark)
	w.marks += mark
	w.inlines(n)
	w.marks = strings.TrimSuffix(w.marks, mark)
	w.write(mark)
}

func (w *writer) inlines(parent ast.Node) {
	for n := parent.FirstChild(); n != nil; n = n.NextSibling() {
		w.inline(n)
	}
}

func (w *writer) inline(node ast.Node) {
	switch n := node.(type) {
	case *ast.Text:
		w.write(unescape(n.Value(w.source)))
		if n.SoftLineBreak() || n.HardLineBreak() {
			w.newline()
		}
	case *ast.Emphasis:
		w.emphasis(n)
	case *gfm.Strikethrough:
		w.marked("~", n)
	case *ast.CodeSpan:
		w.code(n)
	case *ast.AutoLink:
		w.write(string(n.Label(w.source)))
	case *ast.Link:
		w.link(n, n.Destination)
	case *ast.Image:
		w.link(n, n.Destination)
	case *ast.RawHTML:
		w.write(string(n.Segments.Value(w.source)))
	default:
		w.inlines(n)
	}
}

func (w *writer) emphasis(n *ast.Emphasis) {
	before, _ := utf8.DecodeLastRune(w.out.Bytes())
	switch {
	case n.Level == 2:
		w.marked("*", n)
	case unicode.IsLetter(before) || unicode.IsDigit(before): // WhatsApp doesn't format inside a word, and 2*3*4 must keep its meaning
		w.write("*")
		w.inlines(n)
		w.write("*")
	default:
		w.marked("_", n)
	}
}

func (w *writer) code(n *ast.CodeSpan) {
	var code []byte
	for part := n.FirstChild(); part != nil; part = part.NextSibling() {
		code = append(code, part.(*ast.Text).Value(w.source)...)
	}

	mark := "`"
	if bytes.ContainsAny(code, "`\n") {
		mark = "```"
	}
	w.write(mark + string(code) + mark)
}

// link writes a link's text and then its URL, because WhatsApp can't hide a URL behind a text.
func (w *writer) link(n ast.Node, destination []byte) {
	url := string(util.UnescapePunctuations(destination))
	start := w.out.Len()
	w.inlines(n)

	label := string(w.out.Bytes()[min(start, w.out.Len()):])
	_, address, _ := strings.Cut(url, ":")
	switch {
	case url == "", label == address: // such as mailto: and tel:
	case label == "" || label == url || w.isSpelledAs(n, destination):
		w.out.Truncate(start)
		w.write(url)
	default:
		w.write(" (" + url + ")")
	}
}

// isSpelledAs reports whether a link's text is its URL in the source, where it may look like emphasis.
func (w *writer) isSpelledAs(n ast.Node, destination []byte) bool {
	first, ok := n.FirstChild().(*ast.Text)
	return ok && bytes.HasPrefix(w.source[first.Segment.Start:], append(bytes.Clone(destination), ']'))
}

// unescape resolves backslash escapes and entities.
func unescape(s []byte) string {
	return string(util.UnescapePunctuations(util.ResolveEntityNames(util.ResolveNumericReferences(s))))
}
