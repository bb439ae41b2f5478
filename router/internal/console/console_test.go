package console

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Every English text has a Spanish translation, and no translation is unused. Texts are arguments of t, or table
// entries in certain files.
func TestAllTextsHaveSpanishTranslations(t *testing.T) {
	textCall := regexp.MustCompile(`\bt\((?:[\w.]+ \? "([^"]+)" : )?"([^"]+)"|data-text="([^"]+)"`)
	table := regexp.MustCompile(`"([A-Z][a-z ][^"]*)"`)
	tables := map[string]bool{"states.js": true, "troubleshooting.js": true, "messages.js": true, "cluster.js": true}
	translations, err := os.ReadFile("parts/es.js")
	if err != nil {
		t.Fatal(err)
	}
	spanish := make(map[string]bool)
	for _, m := range regexp.MustCompile(`"([^"]+)":`).FindAllSubmatch(translations, -1) {
		spanish[string(m[1])] = false
	}
	files, err := filepath.Glob("parts/*.js")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range append(files, "page.js", "page.html") {
		if filepath.Base(file) == "es.js" {
			continue
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		found := textCall.FindAllSubmatch(text, -1)
		if tables[filepath.Base(file)] {
			found = append(found, table.FindAllSubmatch(text, -1)...)
		}
		for _, m := range found {
			for _, english := range m[1:] {
				if _, ok := spanish[string(english)]; !ok && len(english) > 0 {
					t.Errorf("%s: %q has no Spanish text", file, english)
				}
				spanish[string(english)] = true
			}
		}
	}
	for english, used := range spanish {
		if !used && !messageTypes[english] {
			t.Errorf("%q is not used", english)
		}
	}
}

// messageTypes are looked up by the names that the API returns.
var messageTypes = map[string]bool{"audio": true, "contact": true, "document": true, "image": true, "location": true, "poll": true,
	"sticker": true, "video": true, "voice": true}

// The console's troubleshooting advice quotes the troubleshooting page. A quotation may span a row's cause and remedy.
func TestAdviceMatchesGuide(t *testing.T) {
	page, err := os.ReadFile("parts/troubleshooting.js")
	if err != nil {
		t.Fatal(err)
	}
	guide, err := os.ReadFile("../../../deploy/docs/troubleshooting.md")
	if err != nil {
		t.Fatal(err)
	}
	plain := strings.Join(strings.Fields(strings.NewReplacer("`", "", "|", " ").Replace(string(guide))), " ")
	plain = regexp.MustCompile(`\[([^]]*)]\([^)]*\)`).ReplaceAllString(plain, "$1")
	advice := regexp.MustCompile(`[:,]\s+"([^"]{20,})"`).FindAllSubmatch(page, -1)
	if len(advice) < 15 {
		t.Fatalf("found %d pieces of advice only", len(advice))
	}
	for _, m := range advice {
		if !strings.Contains(plain, string(m[1])) {
			t.Errorf("the guide doesn't say %q", m[1])
		}
	}
}

// The console must stay small, because it may be opened on a phone during an incident.
func TestPageIsSmall(t *testing.T) {
	size := len(Page) + len(Script) + len(Style)
	parts, err := files.ReadDir("parts")
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range parts {
		f, ok := Part(p.Name())
		if !ok {
			t.Errorf("%s can't be loaded", p.Name())
		}
		size += len(f.Body)
	}
	if size > 150_000 {
		t.Errorf("the page loads %d bytes, want 150,000 at most", size)
	}
	t.Logf("%d bytes", size)
}

// Every file that docs.html loads exists, and Swagger UI's files are compressed.
func TestDocsAssetsExist(t *testing.T) {
	for _, m := range regexp.MustCompile(`(?:src|href)="docs/([^"]+)"`).FindAllSubmatch(Docs, -1) {
		if f, ok := DocsPart(string(m[1])); !ok || f.Type == "" || (f.Encoding == "gzip") != strings.HasPrefix(string(m[1]), "swagger") {
			t.Errorf("%s: %v %q %q", m[1], ok, f.Type, f.Encoding)
		}
	}
	for _, name := range []string{"", "docs.html", "nothing.js", "../page.js", "favicon-16x16.png"} {
		if _, ok := DocsPart(name); ok {
			t.Errorf("DocsPart(%q) found a file", name)
		}
	}
}
