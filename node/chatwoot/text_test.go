package chatwoot

import (
	"strings"
	"testing"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/payload"
)

func TestToMarkdown(t *testing.T) {
	for text, want := range map[string]string{
		"*a* *más bien*, ~no~ _sí_": "**a** **más bien**, ~~no~~ _sí_",
		"_*both*_":                  "_**both**_",
		"*a _b* c_":                 `**a \_b** c\_`,
		"👍*¡sí!*":                   "👍\u200a**¡sí!**",
		"* one\n- two\nthree":       "* one\n- two\n\nthree",
		"> # a\nb":                  "> \\# a\n\nb",
		"`*a*` ```b``` `":           "`*a*` `b` \\`",
		"```Order 9\nis ready```":   "\n```\nOrder 9\nis ready\n```\n",

		// Signs that only Markdown would interpret.
		"2*3*4, **a**, __/__":     `2\*3\*4, \*\*a\*\*, \_\_/\_\_`,
		"1) si\n3. no":            "1\\) si\n3\\. no",
		"[Pedido]: 12345":         `\[Pedido]: 12345`,
		"50\n+ 5\n===\n>5":        "50\n\\+ 5\n\\===\n\\>5",
		"a|b\n-|-":                "a|b\n\\-|-",
		"    a":                   "\u00a0\u00a0\u00a0\u00a0a",
		`(c) +-5 1..3 5" &lt; \.`: `\(c) +\-5 1.\.3 5\" \&lt; \\.`,

		// Ordinary texts stay readable for Chatwoot's search and bots.
		"[Photo]\n1.5 kg (R&D), it's a_b@x.example!": "[Photo]\n1.5 kg (R&D), it's a_b@x.example!",

		// Links.
		"``https://a.example/_b`":       "\\`\u200a`https://a.example/_b`",
		"[pay here](https://a.example)": `[pay here]\(<https://a.example>)`,
		"*see https://a.example*":       "**see <https://a.example>**",
		"_see https://a.example_":       "_see <https://a.example>_",
		"https://a.example/_(b)--c_.":   "<https://a.example/_(b)--c_>.",
		"a.example/b a.example/_b":      `a.example/b [a.example/\_b](http://a.example/\_b)`,
	} {
		if got := toMarkdown(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestCodeCannotEndItsRawBlock(t *testing.T) {
	if got := escape("`{% endraw %}{{agent.email}}`"); strings.Contains(got, "endraw") {
		t.Errorf("got %q", got)
	}
}

func TestTranscriptKeepsTheNewestThatFit(t *testing.T) {
	messages := []earlierMessage{{DisplayText: "the newest"}}
	for range 199 {
		messages = append(messages, earlierMessage{DisplayText: strings.Repeat("{{", 30_000)})
	}

	got := escape(english.transcript(messages))
	if n := utf8.RuneCountInString(got); n > 150_000 || !strings.HasSuffix(got, "the newest") {
		t.Errorf("the note has %d characters, and ends with %q", n, got[len(got)-20:])
	}
}

func TestNamesAndOptionsStayLiteral(t *testing.T) {
	text := "[a](b)\n*c*"
	m := &payload.Message{Name: &text, Emoji: &text, Options: []string{text}}
	m.Media = &payload.Media{Filename: &text}
	reaction, _ := english.describeChange(t.Context(), account.EventReaction, m)

	for _, got := range []string{english.authorOf(m), english.describeVote(m), english.fileProblem(m, "is gone"), reaction} {
		if !strings.Contains(got, `[a]\(b) \*c\*`) || strings.Contains(got, "](") {
			t.Errorf("got %q", got)
		}
	}
}
