// Package markdown converts Markdown, as language models and help desks write it, to WhatsApp's formatting.
//
// It edits the source instead of rendering a syntax tree: it changes the marks that it recognizes, and keeps every other character. A
// CommonMark parser would renumber a menu, and take the signs in a sum or a payment code for marks. It would also need quadratic time for
// some texts, while this package needs linear time for all.
//
// blocks.go recognizes lines, inline.go the marks within them, and marks.go places WhatsApp's marks.
//
// The hash of a request covers its converted text. A change to the output of ordinary texts would fail the retries across an upgrade.
package markdown

import (
	"cmp"
	"strings"
	"unicode/utf8"
)

// maxInput is the number of characters in the longest message.
const maxInput = 65536

// ToWhatsApp converts a text. One that would become empty, or that is too long to be sent, is returned unchanged.
func ToWhatsApp(markdown string) string {
	if utf8.RuneCountInString(markdown) > maxInput {
		return markdown
	}

	lines := strings.Split(strings.ReplaceAll(markdown, "\r\n", "\n"), "\n")
	return cmp.Or(strings.TrimSpace(convertBlocks(lines)), markdown)
}
