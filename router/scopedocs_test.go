package router

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/testkit/docgen"
	"session-manager/router/call"
	"session-manager/router/keys"
)

var scopeDescriptions = map[keys.Scopes]string{
	keys.Read: "Read accounts, QR codes, events, chats, files, contacts, groups, labels, channels, the profile, the outbox and opt-outs.",
	keys.Send: "Send and change messages, queue and cancel [outbox](outbox.md) items, add opt-outs, vote, change groups, " +
		"chat settings and labels, save contacts, follow channels, block people and reject calls. Forwarding also needs `read`.",
	keys.Control: "Link, start, stop and delete accounts, manage their settings and [profile](profile.md), " +
		"clear or delete chats, create channels, post statuses, remove opt-outs, and delete a person's data. Copying it also needs `read`.",
	keys.Webhooks: "Manage webhooks.",
	keys.Operator: "Manage keys and the cluster, and read the audit log and metrics. Only for keys that cover all accounts.",
	keys.Metrics:  "Read Prometheus metrics.",
}

// For each scope, the table lists the first path segments of the routes that require it.
func TestScopesAreDocumented(t *testing.T) {
	t.Parallel()
	actions := start(t, newFixture(), nil).actions()
	var table strings.Builder
	table.WriteString("| Scope | Allows | Used by routes under |\n|---|---|---|\n")
	for scope := keys.Read; scope.String() != ""; scope <<= 1 {
		var roots []string
		for _, a := range actions {
			if _, path, ok := strings.Cut(a.Route, " /"); ok && a.Scope == scope && a.Flags&(call.AnyKey|call.Page) == 0 {
				root, _, _ := strings.Cut(path, "/")
				roots = append(roots, "`/"+root+"`")
			}
		}
		slices.Sort(roots)
		if scopeDescriptions[scope] == "" {
			t.Errorf("scopeDescriptions lacks %s", scope)
		}
		fmt.Fprintf(&table, "| `%s` | %s | %s |\n", scope, scopeDescriptions[scope], strings.Join(slices.Compact(roots), ", "))
	}
	docgen.Section(t, "docs/authentication.md", "scopes", table.String())
}
