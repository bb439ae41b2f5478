package manual

import (
	"html"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func part(t *testing.T, suffix string) string {
	t.Helper()
	f, ok := Part(suffix)
	if !ok {
		t.Fatalf("/manual%s doesn't exist", suffix)
	}
	return string(f.Body)
}

// The links that leave the manual are checked against a node, by TestManualInTheBrowser.
func TestLinksLeadToEveryPageAndToExistingHeadings(t *testing.T) {
	link := regexp.MustCompile(`(?:href|src)="([^":]*)"`)
	queue := []string{"", "/", "/operator/"}
	bodies := make(map[string]string)
	for _, suffix := range queue {
		bodies[suffix] = part(t, suffix)
	}

	for ; len(queue) > 0; queue = queue[1:] {
		from := &url.URL{Path: "/prefix/manual" + queue[0]}
		for _, m := range link.FindAllStringSubmatch(bodies[queue[0]], -1) {
			to, err := from.Parse(html.UnescapeString(m[1]))
			if err != nil || !strings.HasPrefix(to.Path, "/prefix/") {
				t.Fatalf("%s links to %s, outside the path prefix (error: %v)", from, m[1], err)
			}
			suffix, inManual := strings.CutPrefix(to.Path, "/prefix/manual")
			if !inManual {
				continue
			}

			if bodies[suffix] == "" {
				bodies[suffix] = part(t, suffix)
				if !strings.Contains(suffix, ".") {
					queue = append(queue, suffix)
				}
			}
			if to.Fragment != "" && !strings.Contains(bodies[suffix], ` id="`+to.Fragment+`"`) {
				t.Errorf("%s links to the missing heading %s", from, to)
			}
		}
	}

	for _, b := range books {
		for _, page := range b.pages() {
			if !strings.HasSuffix(bodies[strings.TrimPrefix(page.browserURL(), "manual")], "</html>\n") {
				t.Errorf("%s is incomplete, or no link leads to it", page.name())
			}
			if strings.Contains(part(t, "/"+page.name()), "<!--") {
				t.Errorf("the plain text of %s has a comment", page.name())
			}
			if !strings.Contains(string(List()), "]("+page.plainURL()+")") {
				t.Errorf("llms.txt lacks %s", page.name())
			}
		}
	}
}

func TestHeadingsDontTakeTheLayoutsIDs(t *testing.T) {
	for _, b := range books {
		for _, page := range b.pages() {
			for _, s := range parse(page.read()).sections {
				if strings.Contains(layoutSource, `id="`+s.Anchor+`"`) {
					t.Errorf("%s: the layout already has the ID %q", page.name(), s.Anchor)
				}
			}
		}
	}
}

func TestLinksStayInTheReadersFormat(t *testing.T) {
	for suffix, want := range map[string]string{
		"":                         `<a href="./manual/operator/launch-checklist">`,
		"/README.md":               "(../manual/operator/launch-checklist.md)",
		"/operator/load-balancers": "<code>deploy/nginx.conf</code> in the source",
	} {
		if !strings.Contains(part(t, suffix), want) {
			t.Errorf("/manual%s lacks %s", suffix, want)
		}
	}
}

func TestSectionsHaveGitHubsAnchorsAndNoMarkup(t *testing.T) {
	const source = "# Title\n\nOne **bold**\n[link](a.md).\n\n## `contact.opted_in`\n\n```sh\n# no heading\n```\n\n" +
		"## Title\n\n| a | b |\n|---|---|\n| c | d |\n"
	want := []section{
		{1, "title", "Title", "One bold link.\n", ""},
		{2, "contactopted_in", "contact.opted_in", "\n", ""},
		{2, "title-1", "Title", "", "a b c d\n"},
	}

	if got := parse([]byte(source)).sections; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestOtherFilesAreNotServed(t *testing.T) {
	for _, suffix := range []string{"/nothing", "/embed.go", "/bot/package.json", "/../openapi.yaml", "/operator/sending"} {
		if _, ok := Part(suffix); ok {
			t.Errorf("/manual%s exists", suffix)
		}
	}
}

func TestTextFindsAPageByAnyOfItsNames(t *testing.T) {
	for _, name := range []string{"backups", "operator/backups#recover", "/manual/operator/backups", "deploy/docs/backups.md"} {
		if text, _ := Text(name); !strings.Contains(string(text), "\n## Recover\n") {
			t.Errorf("Text(%q) = %.40q", name, text)
		}
	}
}

func TestMergedPagesKeepTheirURLsAndNames(t *testing.T) {
	for old, current := range mergedPages {
		name := strings.TrimSuffix(old, ".md")
		if _, ok := Text(name); !ok || part(t, "/"+old) != part(t, "/"+current.page) {
			t.Errorf("%s doesn't lead to %s", old, current.page)
		}
		if !strings.Contains(part(t, "/"+name), `id="`+current.anchor+`"`) {
			t.Errorf("%s has no section %s", current.page, current.anchor)
		}
	}
}
