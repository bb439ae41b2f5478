package repository_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"session-manager/node/codes"
)

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestErrorCodeLiteralsAppearOnlyInPackageCodes(t *testing.T) {
	product := regexp.MustCompile("^" + top + "/(router|node|cmd/session-manager)/")
	for _, path := range repoFiles(t, ".go") {
		if !product.MatchString(path) || strings.HasSuffix(path, "_test.go") || strings.Contains(path, "node/codes/") {
			continue
		}

		text := read(t, path)
		for _, c := range codes.All {
			if strings.Contains(text, `"`+c.Name+`"`) {
				t.Errorf("%s has %s as a literal", path, c.Name)
			}
		}
	}
}

// TestMetricsAreDocumented generates the table from one node. A metric that only another configuration registers would be missing from it.
func TestEveryDeclaredMetricIsInTheManual(t *testing.T) {
	_, table, _ := strings.Cut(read(t, top+"/deploy/docs/metrics.md"), "<!-- generated: metrics")
	declaration := regexp.MustCompile(`Name: +"session_manager_(\w+)"`)
	for _, path := range repoFiles(t, ".go") {
		for _, m := range declaration.FindAllStringSubmatch(read(t, path), -1) {
			if !strings.Contains(table, "\n| `"+m[1]+"` |") && !strings.HasSuffix(path, "_test.go") {
				t.Errorf("%s declares the metric %s, which the node of TestMetricsAreDocumented doesn't register", path, m[1])
			}
		}
	}
}
