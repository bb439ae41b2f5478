// Package docgen keeps the generated parts of the manual current. A test builds a table from the code and passes it to Section. Run the
// test with -update to rewrite the page.
package docgen

import (
	"flag"
	"os"
	"regexp"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the generated parts of documents")

// Section checks the generated section of a Markdown page. The section is between the lines "<!-- generated: NAME -->" and
// "<!-- end: NAME -->".
func Section(t *testing.T, path, name, want string) {
	t.Helper()
	Between(t, path, "<!-- generated: "+name+" -->\n", "<!-- end: "+name+" -->\n", want)
}

// Lines checks the generated lines of a YAML, JavaScript or TypeScript file. They are between the comments "generated: NAME" and
// "end: NAME", and are indented like them.
func Lines(t *testing.T, path, name string, lines ...string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	match := regexp.MustCompile(`( *)(?:#|//) generated: ` + regexp.QuoteMeta(name) + `\n`).FindStringSubmatch(string(text))
	if match == nil {
		t.Fatalf("%s lacks the comment %q", path, "generated: "+name)
	}

	begin := match[0]
	indent := match[1]
	Between(t, path, begin, strings.Replace(begin, "generated", "end", 1), indent+strings.Join(lines, "\n"+indent)+"\n")
}

// Between fails the test unless the text of a file between begin and end is want. With -update, it replaces that text instead. Tests that
// update the same file must not run in parallel.
func Between(t *testing.T, path, begin, end, want string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, hasBegin := strings.Cut(string(text), begin)
	got, after, hasEnd := strings.Cut(rest, end)
	switch {
	case !hasBegin || !hasEnd:
		t.Fatalf("%s lacks the lines %q and %q", path, begin, end)
	case got == want:
	case !*update:
		t.Errorf("%s is out of date; run %s with -update", path, t.Name())
	default:
		if err := os.WriteFile(path, []byte(before+begin+want+end+after), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
