package router

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The tables in docs/migrate map other gateways' routes to ours, which are in the last column.
func TestMigrationGuidesNameExistingRoutes(t *testing.T) {
	t.Parallel()
	parameter := regexp.MustCompile(`\{\w+(\.\.\.)?\}`)
	served := make(map[string]bool)
	for _, a := range start(t, newFixture(), nil).actions() {
		method, path, _ := strings.Cut(parameter.ReplaceAllString(a.Route, "*"), " ")
		served[path], served[method+" "+path] = true, true
	}
	guides, err := filepath.Glob("docs/migrate/*.md")
	if err != nil || len(guides) < 5 {
		t.Fatalf("guides: %v, %v", guides, err)
	}
	route := regexp.MustCompile("`((?:[A-Z]+ )?/[^` ?]*)[^`]*`")
	for _, guide := range guides {
		text, err := os.ReadFile(guide)
		if err != nil {
			t.Fatal(err)
		}
		found := 0
		for line := range strings.Lines(string(text)) {
			if !strings.HasPrefix(line, "|") {
				continue
			}
			cells := strings.Split(strings.TrimSuffix(strings.TrimSpace(line), " |"), " | ")
			for _, match := range route.FindAllStringSubmatch(cells[len(cells)-1], -1) {
				if found++; !served[parameter.ReplaceAllString(match[1], "*")] {
					t.Errorf("%s: %s is not served", filepath.Base(guide), match[1])
				}
			}
		}
		if found == 0 {
			t.Errorf("%s names no route", guide)
		}
	}
}
