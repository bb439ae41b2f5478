package router

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/testkit/docgen"
	"session-manager/router/call"
)

// The clients list the POST routes that are safe, so that an old copy doesn't repeat a route that it doesn't know.
func TestRepeatableRoutesAreDocumentedInClients(t *testing.T) {
	t.Parallel()
	wildcard := regexp.MustCompile(`\{.*?}`)
	var routes []string
	for _, a := range start(t, newFixture(), nil).actions() {
		path, isPost := strings.CutPrefix(a.Route, "POST ")
		isSafe := a.Flags&call.NoRetry == 0
		switch {
		case !isPost && !isSafe:
			t.Errorf("%s has NoRetry, but the clients repeat every method except POST", a.Route)
		case isPost && isSafe && a.Scope != 0:
			routes = append(routes, `"`+wildcard.ReplaceAllString(path, "*")+`",`)
		}
	}
	slices.Sort(routes)

	var python, typescript []string
	for row := range slices.Chunk(routes, 4) {
		line := strings.Join(row, " ")
		python = append(python, line)
		typescript = append(typescript, strings.ReplaceAll(line, `"`, "'"))
	}
	docgen.Lines(t, "clients/session_manager.py", "repeatable", python...)
	docgen.Lines(t, "clients/session-manager.ts", "repeatable", typescript...)
}
