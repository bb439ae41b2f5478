package router

import (
	"fmt"
	"strings"
	"testing"

	"session-manager/bench/testkit/docgen"
	"session-manager/node/codes"
)

// The manual and the OpenAPI document list all error codes. `go test ./router -run Documented -update` writes them.
func TestCodesAreDocumented(t *testing.T) {
	var responses, others, list strings.Builder
	for _, c := range codes.All {
		if c.Status == 0 {
			fmt.Fprintf(&others, "| `%s` | %s |\n", c.Name, c.Description)
			continue
		}
		retryable := "no"
		if c.Retryable() {
			retryable = "yes"
		}
		fmt.Fprintf(&responses, "| %d | `%s` | %s | %s |\n", c.Status, c.Name, retryable, c.Description)
		fmt.Fprintf(&list, "            - `%s` (%d): %s\n", c.Name, c.Status, c.Description)
	}
	docgen.Section(t, "docs/errors.md", "response codes", "| Status | Code | Retryable | Meaning |\n|---|---|---|---|\n"+responses.String())
	docgen.Section(t, "docs/errors.md", "account codes", "| Code | Meaning |\n|---|---|\n"+others.String())
	docgen.Between(t, "openapi.yaml", "            For programs. A code never changes; new ones are added.\n",
		"        message: {type: string",
		list.String())
}
