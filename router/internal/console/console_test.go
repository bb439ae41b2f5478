package console

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"session-manager/node/codes"
)

// literal matches a JavaScript string in double quotes.
const literal = `"((?:[^"\\]|\\.)+)"`

var (
	textCall    = regexp.MustCompile(`\bt\(\s*(?:` + literal + `\s*[,)])?`) // the group is empty unless the argument is one literal
	translation = regexp.MustCompile(literal + `:\s+` + literal)
	placeholder = regexp.MustCompile(`\{\w+}`)
)

var translationFiles = []string{"es.js", "pt.js"}

func source(t *testing.T, name string) string {
	t.Helper()
	f, ok := Part(name)
	if !ok {
		t.Errorf("%s can't be loaded", name)
	}
	return string(f.Body)
}

func glob(t *testing.T, pattern string) []string {
	t.Helper()
	names, err := fs.Glob(files, pattern)
	if err != nil || len(names) == 0 {
		t.Fatalf("found no files that match %s (error: %v)", pattern, err)
	}
	return names
}

// textsOf returns the English texts that a directory's modules pass to t.
func textsOf(t *testing.T, dir string) map[string]bool {
	t.Helper()
	texts := make(map[string]bool)
	for _, name := range glob(t, dir+"/*.js") {
		if name == "lib/i18n.js" { // defines t
			continue
		}
		for _, m := range textCall.FindAllStringSubmatch(source(t, name), -1) {
			if m[1] == "" {
				t.Errorf("%s passes t something other than one string literal", name)
				continue
			}
			texts[m[1]] = true
		}
	}
	return texts
}

// Each directory translates exactly the texts that it uses. The browser merges all translations, so they must agree.
func TestAllTextsAreTranslated(t *testing.T) {
	for _, file := range translationFiles {
		t.Run(file, func(t *testing.T) { checkTranslations(t, file) })
	}
}

func checkTranslations(t *testing.T, file string) {
	placeholders := func(text string) []string { return slices.Sorted(slices.Values(placeholder.FindAllString(text, -1))) }
	type entry struct{ dir, translated string }
	merged := make(map[string]entry)
	for _, index := range append(glob(t, "*/index.js"), "lib/ui.js", "sheets/read.js") {
		dir := path.Dir(index)
		if !strings.Contains(source(t, "lib/i18n.js"), `"`+dir+`"`) {
			t.Errorf("lib/i18n.js doesn't load the translations of %s", dir)
		}
		texts := textsOf(t, dir)
		for _, m := range translation.FindAllStringSubmatch(source(t, dir+"/"+file), -1) {
			english, translated := m[1], m[2]
			if !texts[english] {
				t.Errorf("%s: %q is unused or translated twice", dir, english)
			}
			if !slices.Equal(placeholders(english), placeholders(translated)) {
				t.Errorf("%s: %q and %q have different placeholders", dir, english, translated)
			}
			if other, ok := merged[english]; ok && other.translated != translated {
				t.Errorf("%q is %q in %s, but %q in %s", english, other.translated, other.dir, translated, dir)
			}
			merged[english] = entry{dir, translated}
			delete(texts, english)
		}
		for english := range texts {
			t.Errorf("%s: %q has no translation", dir, english)
		}
	}
}

// The console finds a reason by its wording, so a reworded one would silently stay in English.
func TestReasonsMatchTheNodesWording(t *testing.T) {
	var code []byte
	for _, dir := range []string{
		"node/account", "node/chatwoot", "node/codes", "node/events/webhook", "node/lib/netguard", "node/session", "node/session/internal/conn",
		"node/session/internal/lifecycle", "node/store/webhooks", "router/admin", "router/keys", "cmd/session-manager/internal/app",
		"cmd/session-manager/internal/redundancy", "router/api", "router/api/outbox", "node/lib/phonenumber",
	} {
		names, _ := filepath.Glob("../../../" + dir + "/*.go") // the pattern is valid
		for _, name := range slices.DeleteFunc(names, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			code = append(code, text...)
		}
	}
	joined := regexp.MustCompile("\" \\+\\s+[\"`]").ReplaceAllString(string(code), "")

	var phrases string
	for _, name := range glob(t, "*/reasons.js") {
		ours, _, _ := strings.Cut(source(t, name), "const systemPhrases")
		phrases += ours
	}

	for _, m := range textCall.FindAllStringSubmatch(phrases, -1) {
		for _, part := range placeholder.Split(m[1], -1) {
			if !strings.Contains(joined, part) {
				t.Errorf("no node says %q", part)
			}
		}
	}
}

// The console's troubleshooting advice quotes the troubleshooting page. A quotation may span a row's cause and remedy.
func TestAdviceMatchesGuide(t *testing.T) {
	guide, err := os.ReadFile("../../../deploy/docs/troubleshooting.md")
	if err != nil {
		t.Fatal(err)
	}
	plain := strings.Join(strings.Fields(strings.NewReplacer("`", "", "|", " ").Replace(string(guide))), " ")
	plain = regexp.MustCompile(`\[([^]]*)]\([^)]*\)`).ReplaceAllString(plain, "$1")
	advice := regexp.MustCompile(`\bt\(\s*"([^"{]{20,})"`).FindAllStringSubmatch(source(t, "cluster/troubleshooting.js"), -1)
	if len(advice) < 15 {
		t.Fatalf("found %d pieces of advice only", len(advice))
	}
	for _, m := range advice {
		if !strings.Contains(plain, m[1]) {
			t.Errorf("the guide doesn't say %q", m[1])
		}
	}
}

func TestManualLinksResolve(t *testing.T) {
	citation := regexp.MustCompile(`(\w+/docs/[\w/-]+\.md)(?:#([\w-]+))?`)
	for _, name := range glob(t, "*/*.js") {
		if path.Dir(name) == "thirdparty" {
			continue
		}

		for _, m := range citation.FindAllStringSubmatch(source(t, name), -1) {
			page, err := os.ReadFile("../../../" + m[1])
			heading := regexp.MustCompile(`(?mi)^#+ ` + strings.ReplaceAll(m[2], "-", "[ -]") + `$`)
			if err != nil || m[2] != "" && !heading.Match(page) {
				t.Errorf("%s links to %s, which doesn't exist", name, m[0])
			}
		}
	}
}

func TestEverySectionAndTabHasAHelpPage(t *testing.T) {
	tables := source(t, "shell/shell.js") + source(t, "account/index.js")
	views := regexp.MustCompile(`\{name: ("\w+"), label:`).FindAllStringSubmatch(tables, -1)
	if len(views) < 15 {
		t.Fatalf("found %d views only", len(views))
	}

	for _, m := range views {
		if !regexp.MustCompile(m[1] + `, "(router|deploy)/docs/.*\.md`).MatchString(source(t, "lib/manual.js")) {
			t.Errorf("lib/manual.js has no help page for %s", m[1])
		}
	}
}

func TestCausesNameExistingCodes(t *testing.T) {
	found := regexp.MustCompile(`(?m)^  ([A-Z_]+): t\(`).FindAllStringSubmatch(source(t, "lib/causes.js"), -1)
	if len(found) < 10 {
		t.Fatalf("found %d causes only", len(found))
	}
	for _, m := range found {
		if !slices.ContainsFunc(codes.All, func(c *codes.Code) bool { return c.Name == m[1] }) {
			t.Errorf("%s is not an error code", m[1])
		}
	}
}

// The console must stay small, because it may be opened on a phone during an incident. A view loads the shared code and its own area.
func TestPageIsSmall(t *testing.T) {
	sizes := make(map[string]int) // by directory, in English
	for _, name := range glob(t, "*/*.js") {
		onDemand := path.Dir(name) == "thirdparty" && !strings.Contains(string(Page), name) // only loaded for a spreadsheet or a search
		if !slices.Contains(translationFiles, path.Base(name)) && !onDemand {
			sizes[path.Dir(name)] += len(source(t, name))
		}
	}
	shared := len(Page) + len(Style) + sizes["thirdparty"] + sizes["lib"] + sizes["shell"] + sizes["account"]
	for _, index := range glob(t, "*/index.js") {
		if size := shared + sizes[path.Dir(index)]; size > 320_000 {
			t.Errorf("%s loads %d bytes, want 320,000 at most", index, size)
		}
	}
}

// Without a build step, nothing else notices before a browser does that a module imports a file that the node doesn't serve.
func TestImportedFilesAreServed(t *testing.T) {
	imports := regexp.MustCompile(`(?m)(?:^import |} ?from ?|^import \w+ from )"([^"]+)"`)
	typeImports := regexp.MustCompile(`@import [^*]*`) // in JSDoc comments, which only the type checker reads
	for _, name := range glob(t, "*/*.js") {
		for _, m := range imports.FindAllStringSubmatch(typeImports.ReplaceAllString(source(t, name), ""), -1) {
			if _, ok := Part(path.Join(path.Dir(name), m[1])); !ok {
				t.Errorf("%s imports %s, which isn't served", name, m[1])
			}
		}
	}
	for _, m := range regexp.MustCompile(`console/([^"]+)"`).FindAllStringSubmatch(string(Page)+string(Script), -1) {
		source(t, m[1])
	}
	for _, name := range []string{"", "lib", "lib/", "console.go", "package.json", "eslint.config.js", "lib/../base.css", "/base.css"} {
		if _, ok := Part(name); ok {
			t.Errorf("Part(%q) found a file", name)
		}
	}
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
