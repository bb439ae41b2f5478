package markdown

import (
	"strings"
	"testing"
	"unicode/utf8"
)

var conversions = map[string]string{
	"**bold**, __bold__, *italic*, _italic_ and ~~gone~~": "*bold*, *bold*, _italic_, _italic_ and ~gone~",
	"***both***":                       "_*both*_",
	"# Prices **today**\nText":         "*Prices today*\n\nText",
	"one\ntwo  \nthree\\\nfour\n\n\n5": "one\ntwo\nthree\nfour\n\n5",
	"**two\nlines**":                   "*two*\n*lines*",
	"a\r\nb":                           "a\nb",
	"* a\n* b\n    + c":                "- a\n- b\n  - c",
	"3. a\n\n3. b\n   more":            "3. a\n4. b\n   more",
	"> a\n>\n> > b":                    "> a\n>\n> b",
	"a\n\n---\nb":                      "a\n\n———\n\nb",
	"|A|B|\n|-|-|\n|1|**2**|":          "*A* | *B*\n1 | *2*",

	"`a **b** \\* &amp;`":          "`a **b** \\* &amp;`",
	"``a`b``":                      "```a`b```",
	"```go\nx := **p\n\n  y\n```":  "```x := **p\n\n  y```",
	"2*3*4 and 2 * 3, snake_case_": "2*3*4 and 2 * 3, snake_case_",
	"about ~5 or ~6 days":          "about ~5 or ~6 days",
	"1\\. R&amp;D <b>x</b> a < b":  "1. R&D <b>x</b> a < b",

	"[shop](https://x.example/a_b_c?d=1&copy=2)":             "shop (https://x.example/a_b_c?d=1&copy=2)",
	"[https://x.example/__a__](https://x.example/__a__)":     "https://x.example/__a__",
	"See https://x.example/__init__.py?a=*b*&copy;c now":     "See https://x.example/__init__.py?a=*b*&copy;c now",
	"<https://x.example/a> ![](https://x.example/b.png)":     "https://x.example/a https://x.example/b.png",
	"[a@x.example](mailto:a@x.example) @5491100000001":       "a@x.example @5491100000001",
	"[shop][1]\n\n[1]: https://x.example\n\nBye":             "shop (https://x.example)\n\nBye",
	"[only a definition]: https://x.example":                 "[only a definition]: https://x.example",
	"**https://x.example/año_1**, (https://10.0.0.1/_b_/c).": "*https://x.example/año_1*, (https://10.0.0.1/_b_/c).",
	"**Open https://x.example/a**":                           "*Open https://x.example/a*",
}

func TestToWhatsApp(t *testing.T) {
	for in, want := range conversions {
		if got := ToWhatsApp(in); got != want {
			t.Errorf("%q became %q, want %q", in, got, want)
		}
	}
}

func TestReferencesDoNotMultiplyTheText(t *testing.T) {
	in := "[a]: https://x.example/" + strings.Repeat("y", 30_000) + "\n\n" + strings.Repeat("[a]\n\n", 7000)
	if got := len(ToWhatsApp(in)); got > maxOutput+len(in) {
		t.Errorf("%d bytes became %d", len(in), got)
	}
}

func FuzzToWhatsApp(f *testing.F) {
	for in := range conversions {
		f.Add(in)
	}
	f.Fuzz(func(t *testing.T, in string) {
		if got := ToWhatsApp(in); in != "" && got == "" || utf8.ValidString(in) && !utf8.ValidString(got) {
			t.Errorf("%q became %q", in, got)
		}
	})
}
