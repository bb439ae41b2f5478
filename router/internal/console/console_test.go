package console

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Each text of the page has a Spanish one, and there are no others. A text is an argument of t, or stands in a table of some files.
func TestTextsAreSpanishToo(t *testing.T) {
	asked := regexp.MustCompile(`\bt\((?:[\w.]+ \? "([^"]+)" : )?"([^"]+)"|data-text="([^"]+)"`)
	table := regexp.MustCompile(`"([A-Z][a-z][^"]*)"`)
	tables := map[string]bool{"states.js": true, "guide.js": true, "messages.js": true, "cluster.js": true}
	said, err := os.ReadFile("parts/es.js")
	if err != nil {
		t.Fatal(err)
	}
	spanish := make(map[string]bool)
	for _, m := range regexp.MustCompile(`"([^"]+)":`).FindAllSubmatch(said, -1) {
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
		found := asked.FindAllSubmatch(text, -1)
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
		if !used && !kinds[english] {
			t.Errorf("%q is not used", english)
		}
	}
}

// kinds are those of messages, as the API names them.
var kinds = map[string]bool{"audio": true, "contact": true, "document": true, "image": true, "location": true, "poll": true,
	"sticker": true, "video": true, "voice": true}

// What the page says about a cluster in trouble is what the guide says.
func TestAdviceIsTheGuides(t *testing.T) {
	page, err := os.ReadFile("parts/guide.js")
	if err != nil {
		t.Fatal(err)
	}
	guide, err := os.ReadFile("../../../deploy/README.md")
	if err != nil {
		t.Fatal(err)
	}
	plain := strings.Join(strings.Fields(strings.ReplaceAll(string(guide), "`", "")), " ")
	plain = regexp.MustCompile(`\[([^]]*)]\([^)]*\)`).ReplaceAllString(plain, "$1")
	advice := regexp.MustCompile(`(?m)(?:^  \w+: |, )"([^"]{20,})"`).FindAllSubmatch(page, -1)
	if len(advice) < 14 {
		t.Fatalf("found %d pieces of advice only", len(advice))
	}
	for _, m := range advice {
		if !strings.Contains(plain, string(m[1])) {
			t.Errorf("the guide doesn't say %q", m[1])
		}
	}
}

// The page and all that it may load stay small: it is opened where something is wrong, perhaps by a phone.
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

// The viewer of /docs comes compressed, under the names that docs.html loads.
func TestDocsHaveTheirParts(t *testing.T) {
	for _, m := range regexp.MustCompile(`(?:src|href)="docs/([^"]+)"`).FindAllSubmatch(Docs, -1) {
		if f, ok := DocsPart(string(m[1])); !ok || f.Type == "" || (f.Encoding == "gzip") != strings.HasPrefix(string(m[1]), "swagger") {
			t.Errorf("%s: %v %q %q", m[1], ok, f.Type, f.Encoding)
		}
	}
	for _, name := range []string{"", "docs.html", "nothing.js", "../page.js", "favicon-16x16.png"} {
		if _, ok := DocsPart(name); ok {
			t.Errorf("%q is a part", name)
		}
	}
}
