package router

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/testkit/docgen"
	"session-manager/node/sendrules"
	"session-manager/router/call"
)

// reachNoOne lists the routes that change something but bring nothing to a person's attention, so that no sending rule applies.
var reachNoOne = map[string][]string{
	"the node's own data": {
		"PUT /owners/{cliente}/target", "DELETE /owners/{cliente}/target", "PUT /drains/{node}", "DELETE /drains/{node}", "POST /keys",
		"PATCH /keys/{name}", "POST /keys/{name}/rotate-secret",
		"DELETE /keys/{name}", "DELETE /cluster/missing/{node}", "POST /webhooks", "PATCH /webhooks/{id}", "DELETE /webhooks/{id}",
		"POST /webhooks/{id}/test", "POST /webhooks/{id}/rotate-secret", "POST /webhooks/{id}/redrive", "POST /webhooks/{id}/pause",
		"POST /{id}/subscribed_apps", "DELETE /{id}/subscribed_apps", "POST /{id}", "POST /{id}/media",
		"DELETE /{id}", "PUT /opt-outs/{number}", "DELETE /opt-outs/{number}", "DELETE /outbox/{id}", "DELETE /outbox",
		"DELETE /contacts/{number}/data", "PATCH /session/settings", "POST /opt-outs", "PATCH /batches/{tag...}", "PATCH /session/plan",
		"PUT /chats/{chat}/bot-pause", "DELETE /chats/{chat}/bot-pause", "POST /outbox/check",
	},
	"it only queues messages, which obey the rules of POST /outbox when they leave": {"POST /chatwoot/{id}/{token}"},
	"the account's connection": {
		"POST /api/session-manager/sessions/{name}/qr", "POST /session/link", "DELETE /session/link", "POST /link/pairing-code",
		"POST /pairing-code", "POST /passkey", "POST /passkey/confirm", "POST /session/start", "POST /session/stop", "POST /session/restart",
		"POST /session/logout", "DELETE /session", "POST /connect", "POST /disconnect",
	},
	"only the account's own devices see it": {
		"DELETE /chats/{chat}", "DELETE /chats/{chat}/messages", "PUT /messages/{id}/star", "DELETE /messages/{id}/star", "POST /labels",
		"PATCH /labels/{id}", "DELETE /labels/{id}", "PUT /chats/{chat}/labels/{id}", "DELETE /chats/{chat}/labels/{id}",
		"PUT /contacts/{number}", "POST /contacts/check", "PUT /contacts/{number}/block", "DELETE /contacts/{number}/block",
		"PUT /chats/{chat}/presence", "DELETE /chats/{chat}/presence", "POST /chats/{chat}/history", "POST /messages/{id}/recover",
		"PUT /channels/{id}/follow", "DELETE /channels/{id}/follow",
	},
	"people see it only if they look": {
		"PATCH /profile", "PUT /profile/picture", "DELETE /profile/picture", "PATCH /profile/privacy", "POST /presence", "POST /channels",
		"DELETE /groups/{id}/invite", "POST /groups/join", "POST /groups/{id}/leave", "PUT /groups/{id}/subgroups/{group}",
		"DELETE /groups/{id}/subgroups/{group}",
	},
	"it answers the person's own request": {"POST /calls/{id}/reject", "POST /groups/{id}/requests"},
	"each tool requests another route":    {"POST /mcp"},
}

func TestEveryRouteHasSendingRules(t *testing.T) {
	t.Parallel()
	kindsOf := make(map[string][]*sendrules.Kind)
	for _, routes := range reachNoOne {
		for _, route := range routes {
			kindsOf[route] = nil
		}
	}
	for _, kind := range sendrules.Kinds {
		for _, route := range kind.Routes {
			kindsOf[route] = append(kindsOf[route], kind)
		}
	}

	r := start(t, newFixture(), nil)
	for _, a := range slices.Concat(r.actions(), r.cloudActions()) {
		kinds, isListed := kindsOf[a.Route]
		if !isListed && a.Route != "" && !strings.HasPrefix(a.Route, "GET ") {
			t.Errorf("%s has no sending rules: add it to a kind in node/sendrules, or to reachNoOne", a.Route)
		}
		for _, kind := range kinds {
			if isAudited := a.Flags&call.Audited != 0; isAudited != kind.Obeys(sendrules.Audit) {
				t.Errorf("%s: audited is %v, which contradicts the kind %q", a.Route, isAudited, kind.Name)
			}
		}
		delete(kindsOf, a.Route)
	}

	for route := range kindsOf {
		t.Errorf("%s is listed, but is not a route", route)
	}
}

func TestSendingRulesAreDocumented(t *testing.T) {
	shown := []sendrules.Rule{sendrules.OptOuts, sendrules.NewChats, sendrules.Pace, sendrules.Storage, sendrules.BotPause}
	table := fmt.Sprintf("| Request | %s | %s | %s | %s | %s | Why not |\n|---|---|---|---|---|---|---|\n",
		shown[0], shown[1], shown[2], shown[3], shown[4])
	for _, kind := range sendrules.Kinds {
		table += "| " + kind.Name + " |"
		for _, rule := range shown {
			table += map[bool]string{true: " Yes |", false: " No |"}[kind.Obeys(rule)]
		}
		for _, exemption := range kind.Exempt {
			if slices.Contains(shown, exemption.Rules[0]) {
				table += " " + exemption.Reason
			}
		}
		table += " |\n"
	}
	docgen.Section(t, "docs/bans.md", "sending rules", table)
}
