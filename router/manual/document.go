package manual

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	tableast "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/text"
)

// newMarkdown returns the converter. It aligns cells with attributes, because Policy forbids inline styles.
func newMarkdown() goldmark.Markdown {
	tables := extension.NewTable(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute))
	return goldmark.New(goldmark.WithExtensions(tables))
}

// document is a parsed page.
type document struct {
	tree     ast.Node
	sections []section // the first one has the page's title
}

// section is a heading with the text up to the next one.
type section struct {
	Level   int    `json:"-"`
	Anchor  string `json:"anchor"`
	Heading string `json:"heading"`
	Text    string `json:"text"`   // without markup, one line for each block
	Tables  string `json:"tables"` // apart from Text, because a long table has the words of almost any query
}

func (d document) title() string { return d.sections[0].Heading }

// parse parses a page, which must start with a heading, and gives each heading its anchor.
func parse(source []byte) document {
	d := document{tree: newMarkdown().Parser().Parse(text.NewReader(source))}
	anchors := make(anchorSet)

	for block := d.tree.FirstChild(); block != nil; block = block.NextSibling() {
		content := plainText(block, source)
		last := len(d.sections) - 1

		switch block := block.(type) {
		case *ast.Heading:
			anchor := anchors.add(content)
			block.SetAttributeString("id", anchor)
			d.sections = append(d.sections, section{Level: block.Level, Anchor: anchor, Heading: content})
		case *tableast.Table:
			d.sections[last].Tables += content + "\n"
		default:
			d.sections[last].Text += content + "\n"
		}
	}
	return d
}

// plainText returns the text of a block on one line. It leaves out code samples, whose repeated URLs and headers would match any search.
func plainText(block ast.Node, source []byte) string {
	var out strings.Builder
	_ = ast.Walk(block, func(n ast.Node, entering bool) (ast.WalkStatus, error) { // the visitor returns no error
		words, isText := n.(*ast.Text)
		switch {
		case isText && entering:
			out.Write(words.Value(source))
		case isText && words.SoftLineBreak(), n.Type() == ast.TypeBlock:
			out.WriteByte(' ')
		}
		return ast.WalkContinue, nil
	})

	return strings.Join(strings.Fields(out.String()), " ")
}

// anchorSet counts the uses of each anchor in a page.
type anchorSet map[string]int

// add returns the anchor that GitHub gives the heading, so that one link works there and here. goldmark's own anchors lose underscores.
func (s anchorSet) add(heading string) string {
	anchor := strings.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case r == '-', r == '_', unicode.IsLetter(r), unicode.IsNumber(r):
			return unicode.ToLower(r)
		default:
			return -1
		}
	}, heading)

	earlier := s[anchor]
	s[anchor]++
	if earlier > 0 {
		return fmt.Sprintf("%s-%d", anchor, earlier)
	}
	return anchor
}
