package markdown

import (
	"cmp"
	"testing"
)

// conversions are ordinary texts. Stored hashes of requests depend on their results.
var conversions = map[string]string{
	"**bold**, __bold__, *italic*, _italic_ and ~~gone~~": "*bold*, *bold*, _italic_, _italic_ and ~gone~",
	"***both***":                       "_*both*_",
	"# Prices **today**\nText":         "*Prices today*\n\nText",
	"one\ntwo  \nthree\\\nfour\n\n\n5": "one\ntwo\nthree\nfour\n\n5",
	"**two\nlines**":                   "*two*\n*lines*",
	"a\r\nb":                           "a\nb",
	"* a\n* b\n    * c":                "- a\n- b\n  - c",
	"3. a\n\n4. b\n   more":            "3. a\n4. b\n   more",
	"> a\n>\n> > b":                    "> a\n>\n> b",
	"a\n\n---\nb":                      "a\n\n———\n\nb",
	"|A|B|\n|-|-|\n|1|**2**|":          "*A* | *B*\n1 | *2*",

	"`a **b** \\* &amp;`":          "`a **b** \\* &amp;`",
	"``a`b``":                      "```a`b```",
	"```go\nx := **p\n\n  y\n```":  "```x := **p\n\n  y```",
	"2*3*4 and 2 * 3, snake_case_": "2*3*4 and 2 * 3, snake_case_",
	"about ~5 or ~6 days":          "about ~5 or ~6 days",
	"1\\. R&amp;D <b>x</b> a < b":  "1. R&D <b>x</b> a < b",

	"[shop](https://x.example/a_b_c?d=1&copy=2)":         "shop (https://x.example/a_b_c?d=1&copy=2)",
	"[https://x.example/__a__](https://x.example/__a__)": "https://x.example/__a__",
	"See https://x.example/__init__.py?a=*b*&copy;c now": "See https://x.example/__init__.py?a=*b*&copy;c now",
	"<https://x.example/a> ![](https://x.example/b.png)": "https://x.example/a https://x.example/b.png",
	"[a@x.example](mailto:a@x.example) @5491100000001":   "a@x.example @5491100000001",
	"[only a definition]: https://x.example":             "[only a definition]: https://x.example",
}

const pix = "00020126360014BR.GOV.BCB.PIX0114a_b_@x.example5204000053039865802BR5908Loja Sol6009SAO PAULO62070503***63041D3D"

// corrections are texts whose content CommonMark would change. An empty result means that the text stays as it is.
var corrections = map[string]string{
	// Numbers and signs.
	"1. Prices\n2. Hours\n8. An agent\n0. Menu": "",
	"4. Juni\n18. Juni":                         "",
	"01) a\n01) b":                              "",
	"Total 50\n+ 5 delivery":                    "",
	"50\n20\n---\n70":                           "",
	"$5*\n\n* plus tax":                         "",
	">5 kg":                                     "",
	"# Press #":                                 "*Press #*",
	"*611*2#":                                   "",
	"*#*#4636#*#*":                              "",
	"x**2 + y**2, (1+2)*(3+4)*(5+6)":            "",
	"*.jpg,*.png":                               "",
	"8:00~11:00\n13:00~17:00":                   "",
	"***.456.789-** and **** 1234":              "",

	// Blanks.
	"__/__/____":                     "",
	"__/__/2026 to __/05/__, __:__":  "",
	"(__) ____-____, R$ __,__":       "",
	"**/**/2026 or **/**/****":       "",
	"**Date: __/__/__** __a__/__b__": "*Date: __/__/__* *a*/*b*",
	"**a**/**b** and **/start**":     "*a*/*b* and */start*",

	// Payment codes.
	"**" + pix + "**": pix,
	pix + "\n" + pix:  "",

	// Text that would be dropped.
	"Hello\n\n[Ticket]: 981":              "",
	"[shop][1]\n\n[1]: https://x.example": "",
	"|A|B|\n|-|-|\n|1|2|3|":               "*A* | *B*\n1 | 2 | 3",
	"```Order 981\nis ready```":           "",
	`[shop](https://x.example "Open")`:    `shop (https://x.example "Open")`,

	// Marks that WhatsApp would show, or add to a link.
	"**Note:**text":                                          "Note:text",
	"これは**「重要」**です":                                          "これは「重要」です",
	"**100%**는 **확인**.":                                      "100%는 *확인*.",
	"**Open https://x.example/a**":                           "*Open* https://x.example/a",
	"**https://x.example/año_1**, (https://10.0.0.1/_b_/c).": "https://x.example/año_1, (https://10.0.0.1/_b_/c).",
}

func TestToWhatsApp(t *testing.T) {
	for _, texts := range []map[string]string{conversions, corrections} {
		for in, want := range texts {
			if got := ToWhatsApp(in); got != cmp.Or(want, in) {
				t.Errorf("%q became %q, want %q", in, got, cmp.Or(want, in))
			}
		}
	}
}
