package router

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/bench/testkit/docgen"
	"session-manager/node/codes"
)

// The README and the OpenAPI document list all error codes. `go test ./router -run Documented -update` writes them.
func TestCodesAreDocumented(t *testing.T) {
	var responses, others, list strings.Builder
	for _, c := range codes.All {
		if c.Status == 0 {
			fmt.Fprintf(&others, "| `%s` | %s |\n", c.Name, c.Description)
			continue
		}
		repeat := ""
		if c.Retryable() {
			repeat = "yes"
		}
		fmt.Fprintf(&responses, "| %d | `%s` | %s | %s |\n", c.Status, c.Name, repeat, c.Description)
		fmt.Fprintf(&list, "            - `%s` (%d): %s\n", c.Name, c.Status, c.Description)
	}
	manual := "| status | `code` | `retryable` | |\n|---|---|---|---|\n" + responses.String() +
		"\nThe event `session.status` and `last_error` of an account also have these, which are no answers:\n\n| `code` | |\n|---|---|\n" +
		others.String()
	docgen.Between(t, "README.md", "<!-- codes, written by TestCodesAreDocumented -->\n", "<!-- end of codes -->\n", manual)
	docgen.Between(t, "openapi.yaml", "            For programs. A code never changes; new ones are added.\n", "        message: {type: string",
		list.String())
}

func TestErrorCodeLiteralsAppearOnlyInPackageCodes(t *testing.T) {
	t.Parallel()
	for _, folder := range []string{"../router", "../node", "../cmd/session-manager"} {
		err := filepath.WalkDir(folder, func(path string, f fs.DirEntry, err error) error {
			if err != nil || f.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") ||
				strings.Contains(path, "node/codes/") {
				return err
			}
			text, err := os.ReadFile(path)
			for _, c := range codes.All {
				if strings.Contains(string(text), `"`+c.Name+`"`) {
					t.Errorf("%s has %s as a literal", path, c.Name)
				}
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
