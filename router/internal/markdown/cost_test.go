//go:build !race

package markdown

import (
	"runtime"
	"strings"
	"testing"
)

// longest repeats a part up to the length of the longest message.
func longest(part string) string { return strings.Repeat(part, 65536/len(part)) }

// costlyTexts have the forms that make Markdown parsers need quadratic time or memory, and those with the most marks or lines.
var costlyTexts = map[string]string{
	"short rows":       strings.Repeat("a|", 3000) + "\n" + strings.Repeat("-|", 3000) + "\n" + strings.Repeat("b\n", 6000),
	"wide header":      longest("a|") + "\n-|-",
	"references":       "[a]: https://x.example/" + strings.Repeat("y", 30_000) + "\n\n" + strings.Repeat("[a] ", 8000),
	"nested lists":     longest("- ") + "a",
	"nested quotes":    longest(">     ") + "a",
	"items":            longest("- a\n1. b\n"),
	"lines":            longest("a\n"),
	"unclosed links":   longest("[a]("),
	"links":            longest("[a](.)"),
	"brackets":         longest("["),
	"angle brackets":   longest("<"),
	"ampersands":       longest("&"),
	"mismatched marks": longest("*a__ "),
	"marks":            longest("**a** "),
	"dial codes":       longest("*1"),
	"URLs":             longest("**www.a**,"),
	"fences":           longest("```a\n"),
}

// The race detector would distort the result, because it keeps package regexp from reusing its buffers.
func TestCostlyTextsNeedLittleMemory(t *testing.T) {
	for name, text := range costlyTexts {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		ToWhatsApp(text)
		runtime.ReadMemStats(&after)

		if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 50<<20 {
			t.Errorf("%s: allocated %d MB", name, allocated>>20)
		}
	}
}

func BenchmarkCostlyTexts(b *testing.B) {
	for name, text := range costlyTexts {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				ToWhatsApp(text)
			}
		})
	}
}
