package router

import (
	"fmt"
	"strings"
	"testing"

	"session-manager/bench/testkit/docgen"
	"session-manager/node/account"
)

// The README's lists of events are generated from account.EventTypes. `go test ./router -run Documented -update` writes them.
func TestEventsAreDocumented(t *testing.T) {
	events := "| `event` | sent when | stored | `*` includes it for |\n|---|---|---|---|\n"
	cloud := "| event | becomes | in `*` |\n|---|---|---|\n"
	yesNo := map[bool]string{true: "yes", false: "no"}
	for _, e := range account.EventTypes {
		var subscribers []string
		if e.Wildcard&account.Streams != 0 {
			subscribers = append(subscribers, "streams")
		}
		if e.Wildcard&account.Webhooks != 0 {
			subscribers = append(subscribers, "webhooks")
		}
		events += fmt.Sprintf("| `%s` | %s | %s | %s |\n", e.Name, e.Description, yesNo[!e.Transient], strings.Join(subscribers, ", "))
		if e.CloudForm != "" {
			cloud += fmt.Sprintf("| `%s` | %s | %s |\n", e.Name, e.CloudForm, yesNo[e.Wildcard&account.CloudWebhooks != 0])
		}
	}
	docgen.Between(t, "README.md", "<!-- events, written by TestEventsAreDocumented -->\n", "<!-- end of events -->\n", events)
	docgen.Between(t, "README.md", "<!-- cloud events, written by TestEventsAreDocumented -->\n", "<!-- end of cloud events -->\n", cloud)
}
