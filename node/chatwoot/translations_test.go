package chatwoot

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/payload"
)

var english = clientIn("")

func clientIn(language string) client {
	return client{webhook: &account.Webhook{Chatwoot: account.Chatwoot{Language: language}}}
}

func TestAllTextsForAgentsAreTranslated(t *testing.T) {
	texts := slices.AppendSeq([]string{causeCanceled}, maps.Values(failureCauses))
	texts = slices.AppendSeq(texts, maps.Values(waitCauses))

	call := regexp.MustCompile(`\b(?:translate|rejection)\("([^"]+)"\)`)
	continuation := regexp.MustCompile(`" \+\s+"`)
	for _, pattern := range []string{"*.go", "../../router/api/chatwoot/*.go"} {
		names, _ := filepath.Glob(pattern) // the pattern is valid
		if len(names) == 0 {
			t.Fatalf("no file matches %s", pattern)
		}
		for _, name := range names {
			source, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range call.FindAllSubmatch(continuation.ReplaceAll(source, nil), -1) {
				texts = append(texts, string(m[1]))
			}
		}
	}

	for _, text := range texts {
		for _, translated := range []string{translations[text].es, translations[text].pt} {
			if translated == "" || strings.Count(translated, "%s") != strings.Count(text, "%s") {
				t.Errorf("%q is translated as %q", text, translated)
			}
		}
	}
}

func TestNotesAreInTheBridgesLanguage(t *testing.T) {
	for language, want := range map[string]string{
		"": "Ana deleted this message.", "en": "Ana deleted this message.",
		"es": "Ana eliminó este mensaje.", "pt": "Ana apagou esta mensagem.",
	} {
		got, err := clientIn(language).describeChange(t.Context(), account.EventRevoked, &payload.Message{Name: new("Ana")})
		if err != nil || got != want {
			t.Errorf("in %q, got %q and %v, want %q", language, got, err, want)
		}
	}
}
