package markdown

import (
	"sort"
	"strings"
	"testing"
)

// costlyTexts returns texts of n parts each, whose cost can grow faster than their size.
var costlyTexts = map[string]func(n int) string{
	"short rows": func(n int) string {
		return strings.Repeat("a|", n/2) + "\n" + strings.Repeat("-|", n/2) + "\n" + strings.Repeat("b\n", n)
	},
	"escaped pipes":     func(n int) string { return "a|b\n-|-\n" + strings.Repeat("`\\|`\n", n) },
	"nested lists":      func(n int) string { return strings.Repeat("- ", n) + "a" },
	"nested numbers":    func(n int) string { return strings.Repeat("1. ", n) + "a" },
	"nested quotes":     func(n int) string { return strings.Repeat(">", n) + "a" },
	"many nested lists": func(n int) string { return strings.Repeat(strings.Repeat("- ", 90)+"a\n", n) },
	"blank lines":       func(n int) string { return strings.Repeat("- ", 90) + "a" + strings.Repeat("\n", n) + "b" },
	"unclosed links":    func(n int) string { return strings.Repeat("[a](", n) },
	"unclosed URLs":     func(n int) string { return strings.Repeat("[a](<b", n) },
	"nested brackets":   func(n int) string { return strings.Repeat("[", n) + strings.Repeat("]", n) },
	"mismatched marks":  func(n int) string { return strings.Repeat("*a_ ", n) },
	"unclosed comments": func(n int) string { return strings.Repeat("a <!--\n", n) },
	"definitions":       func(n int) string { return strings.Repeat("[a]: b\n", n) },
	"addresses":         func(n int) string { return strings.Repeat("a_", n) },
}

func TestCostlyTextIsSentUnchanged(t *testing.T) {
	for name, generate := range costlyTexts {
		text := "**Hello**\n\n" + generate(6000)
		if !isTooCostly(text) || ToWhatsApp(text) != text {
			t.Errorf("%s: a text of %d bytes is converted", name, len(text))
		}
	}
}

func TestLongOrdinaryTextIsConverted(t *testing.T) {
	for _, text := range []string{
		strings.Repeat("## Offer\n\n- **Shoes** at [the shop](https://shop.example)\n    - *red*\n\n", 900),
		"| Item | Size | Price |\n|---|---|---|\n" + strings.Repeat("| Shoes | 42 | **50** |\n", 500),
	} {
		if strings.Contains(ToWhatsApp(text), "**") {
			t.Errorf("%.40q… is not converted", text)
		}
	}
}

// BenchmarkCostliestTexts converts the largest text of each kind that the limits admit.
func BenchmarkCostliestTexts(b *testing.B) {
	for name, generate := range costlyTexts {
		tooMany := sort.Search(10_000, func(n int) bool { return isTooCostly(generate(n)) })
		text := generate(tooMany - 1)
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				ToWhatsApp(text)
			}
		})
	}
}
