// Package markdown converts Markdown, as language models and help desks write it, to WhatsApp's formatting.
//
// It edits the source instead of rendering a syntax tree: it changes the marks that it recognizes, and keeps every other character. A
// CommonMark parser would renumber a menu, and take the signs in a sum or a payment code for marks. It would also need quadratic time for
// some texts, while this package needs linear time for all.
//
// blocks.go recognizes lines, inline.go the marks within them, and marks.go places WhatsApp's marks.
//
// The hash of a request covers its converted text. Retries across an upgrade need the same hash, so the output of ForHash must not change.
package markdown

import (
	"cmp"
	"strings"
	"unicode/utf8"
)

// maxInput is the number of characters in the longest message.
const maxInput = 65536

// converter has a switch for each rule that is newer than the stored hashes.
type converter struct{ keepsBlanks bool }

// ToWhatsApp converts a text. One that would become empty, or that is too long to be sent, is returned unchanged.
func ToWhatsApp(markdown string) string { return converter{keepsBlanks: true}.convert(markdown) }

// ForHash converts a text as release 1.0 did.
func ForHash(markdown string) string { return converter{}.convert(markdown) }

func (c converter) convert(markdown string) string {
	if utf8.RuneCountInString(markdown) > maxInput {
		return markdown
	}

	lines := strings.Split(strings.ReplaceAll(markdown, "\r\n", "\n"), "\n")
	return cmp.Or(strings.TrimSpace(c.convertBlocks(lines)), markdown)
}
