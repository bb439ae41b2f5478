package markdown

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"
)

// exceptions matches what the manual lists as losing letters or digits: entities, the language of a code block, and links, whose text may
// repeat their address.
var exceptions = regexp.MustCompile("&#?\\w+;|```[a-z+#-]+|\\]\\(")

// content returns the letters and digits of a text.
func content(text string) string {
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return !isAlphanumeric(r) }), "")
}

var fragments = []string{
	"*", "**", "***", "_", "__", "~", "~~", "`", "\n```\n", "[", "]", "]: ", "<", ">", "|", "\n|-|-|\n", "\\", "#", ":", ".", ")", "!",
	" ", " ", "\n", "\n\n", "\n# ", "\n> ", "\n- ", "\n* ", "\n+ ", "\n   ", "\n\t", "\n---\n", "\n1. ", "\n0. ", "\n18) ",
	"Hola", "Año", "7", "2026", "重要", "。", "👍",
}

func TestConversionKeepsLettersDigitsAndURLsInOrder(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 5000 {
		var text string
		var urls []string
		for range random.IntN(30) {
			if random.IntN(10) > 0 {
				text += fragments[random.IntN(len(fragments))]
				continue
			}
			url := fmt.Sprintf("https://x.example/~a_b/__%d__/c?d=*e*&copy;f", len(urls))
			urls = append(urls, url)
			text += fmt.Sprintf([]string{" %s ", " **%s** ", " <%s> ", " [Shop](%s) "}[random.IntN(4)], url)
		}

		got := ToWhatsApp(text)
		isKept := content(got) == content(text)
		for rest := got; isKept && len(urls) > 0; urls = urls[1:] {
			_, rest, isKept = strings.Cut(rest, urls[0])
		}
		if !isKept {
			t.Fatalf("%q became %q", text, got)
		}
	}
}

func FuzzToWhatsApp(f *testing.F) {
	for in := range conversions {
		f.Add(in)
	}
	for in := range corrections {
		f.Add(in)
	}

	f.Fuzz(func(t *testing.T, in string) {
		got := ToWhatsApp(in)
		isBroken := in != "" && got == "" || len(got) > 5*len(in)+10
		if utf8.ValidString(in) {
			isBroken = isBroken || !utf8.ValidString(got) || content(got) != content(in) && !exceptions.MatchString(in)
		}
		if isBroken {
			t.Errorf("%q became %q", in, got)
		}
	})
}
