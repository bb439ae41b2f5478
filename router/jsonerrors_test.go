package router

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"session-manager/router/call"
)

// Every route that reads JSON explains a syntax error in the same way.
func TestEveryRouteExplainsInvalidJSON(t *testing.T) {
	t.Parallel()
	node := startOwner(t, nil)
	wildcard := regexp.MustCompile(`{\w+}`)
	const want = `Body is not valid JSON at line 3, column 1, near field \"name\": trailing comma before }`
	for _, action := range slices.Concat(node.actions(), node.cloudActions()) {
		if action.Flags&call.HasBody == 0 || action.Route == "POST /passkey/confirm" { // that route does not use its body
			continue
		}
		if action.Route == "POST /link/pairing-code" { // needs a token; see TestLinkPageLimitsPairingCodesAndHidesInternalErrors
			continue
		}
		if action.Name == "chatwoot" { // needs a token too, and no person writes its body
			continue
		}
		body := "{\n\"name\":\"a\",\n}"
		if action.Route == "POST /{id}/media" {
			body = `{"file":{"data":"` + strings.Repeat("A", 100_000) + `"},` + body[1:]
		}
		method, path, _ := strings.Cut(wildcard.ReplaceAllString(action.Route, "51"), " ")
		if a := fetch(t, method, "http://"+node.public+path, body, cliente); a.code != 400 || !strings.Contains(a.body, want) {
			t.Errorf("%s: %d %s", action.Route, a.code, a.body)
		}
	}
}

func TestWrongFieldsAreNamedWithTheirPosition(t *testing.T) {
	t.Parallel()
	node := startOwner(t, nil)
	for _, row := range []struct{ path, body, want string }{
		{"/webhooks", `{"url":"https://a.example","event":["message"]}`, `Unknown field \"event\" at line 1, column 28`},
		{"/webhooks", `{"url":"https://a.example"} {"paused":true}`, `column 29: extra text follows`},
		{"/keys", `{"name":"shop","clientes":true}`,
			`Field \"clientes\" at line 1, column 16 must be a comma-separated string or a list of single values, not true`},
		{"/presence", `{"state":true}`, `Field \"state\" at line 1, column 2 must be a string, not true`},
	} {
		if a := fetch(t, "POST", "http://"+node.public+row.path, row.body, cliente); a.code != 400 || !strings.Contains(a.body, row.want) {
			t.Errorf("%s %s: %d %s", row.path, row.body, a.code, a.body)
		}
	}
}
