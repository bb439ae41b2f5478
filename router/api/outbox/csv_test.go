package outbox

import (
	"slices"
	"testing"

	"session-manager/router/api"
)

func TestCSVKeepsTextsAsTexts(t *testing.T) {
	for text, isMarked := range map[string]bool{
		"=1+1": true, "+54 9 11": true, "-A1": true, "@SUM(A1)": true, "  =cmd|x": true, "\u200b=A1": true, "＝A1": true, "'quoted": true,
		"5491100000001": true, "007": true, "1/2": true, "1E5": true, "(11) 5555": true,
		"": false, "Hola": false, "<b>x</b>": false, "a=b": false, "3EB09540FEE": false, "120363000000000001@g.us": false,
	} {
		want := text
		if isMarked {
			want = "'" + text
		}
		if got := asText(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCSVQuotesCellsWithAnySeparator(t *testing.T) {
	for cell, want := range map[string]string{
		"a;=2+2;b": `"a;=2+2;b"`, "a,=2+2": `"a,=2+2"`, "a\t=2+2": "\"a\t=2+2\"", `a "b"`: `"a ""b"""`, " a": `" a"`,
		"a\nb\r\nc": "\"a\r\nb\r\nc\"", "a b": "a b", "": "",
	} {
		for _, separator := range []string{",", ";"} {
			if got := csvLine([]string{"id", cell}, separator); got != "id"+separator+want+"\r\n" {
				t.Errorf("got %q, want the cell %q", got, want)
			}
		}
	}
}

func TestCSVMarksFormulasInsideEveryText(t *testing.T) {
	for text, want := range map[string]string{
		" \t=a": "' \t'=a", "Hola Ana;=1+1": "Hola Ana;'=1+1", `=a, "@b`: `'=a,' "@b`, "a;\n+b": "a;\n'+b", "Ruiz, Ana-María": "Ruiz, Ana-María",
	} {
		row := csvRow(&itemBody{
			To: text, Tag: &text, Name: &text, CallbackData: &text, SentBy: &text, Answer: &text,
			Error: &api.ErrorSummary{Message: text}, Content: &contentBody{Text: &text, Filename: &text},
		})
		for _, column := range []string{"to", "tag", "name", "callback_data", "sent_by", "answer", "error_message", "text", "filename"} {
			if got := row[slices.Index(csvColumns, column)]; got != want {
				t.Errorf("%s: got %q, want %q", column, got, want)
			}
		}
	}
}
