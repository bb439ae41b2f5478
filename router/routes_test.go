package router

import (
	"maps"
	"math/bits"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"gopkg.in/yaml.v3"

	"session-manager/router/call"
)

// The OpenAPI document has all routes that are served, and no others.
func TestOpenAPIHasAllRoutes(t *testing.T) {
	t.Parallel()
	var document struct {
		Paths map[string]map[string]any `yaml:"paths"`
	}
	if err := yaml.Unmarshal(openAPI, &document); err != nil {
		t.Fatal(err)
	}
	parameter := regexp.MustCompile(`\{\w+(\.\.\.)?\}`)
	documented := make(map[string]bool)
	for path, methods := range document.Paths {
		for method := range methods {
			if method != "parameters" {
				documented[strings.ToUpper(method)+" "+parameter.ReplaceAllString(path, "*")] = true
			}
		}
	}
	r := start(t, newFixture(), nil)
	for _, a := range slices.Concat(r.actions(), r.cloudActions()) {
		route := parameter.ReplaceAllString(a.Route, "*")
		if route != "" && !documented[route] {
			t.Errorf("%s is not in the document", route)
		}
		delete(documented, route)
	}
	for _, route := range slices.Sorted(maps.Keys(documented)) {
		t.Errorf("%s is not served", route)
	}
}

// A fixed path never matches a wildcard route, regardless of the method.
func TestFixedPathsDoNotMatchWildcards(t *testing.T) {
	t.Parallel()
	r := start(t, newFixture(), nil)
	for _, route := range []string{"GET /groups/join", "PATCH /groups/join", "GET /contacts/check"} {
		method, path, _ := strings.Cut(route, " ")
		got := fetch(t, method, "http://"+r.public+path, "", cliente)
		if got.code != 405 || got.header.Get("Allow") != "POST" {
			t.Errorf("%s: %d %s, Allow %s", route, got.code, got.body, got.header.Get("Allow"))
		}
	}
}

// An empty X-Cliente-Id is an error. It means neither all accounts nor the default one.
func TestEmptyAccountHeaderIsRejected(t *testing.T) {
	t.Parallel()
	r := start(t, newFixture(), func(c *Config) { c.DefaultCliente = 51 })
	for _, path := range []string{"/status", "/webhooks", "/events", "/session"} {
		for range 2 { // fasthttp reuses request buffers
			if got := fetch(t, "GET", "http://"+r.public+path, "", "X-Cliente-Id: "); got.code != 400 {
				t.Errorf("%s: %d %s", path, got.code, got.body)
			}
			fetch(t, "GET", "http://"+r.public+"/health", "", cliente)
		}
	}
}

// The router retries by default, so a route that declares nothing could take effect twice.
func TestWritingRoutesDeclareHowTheyAreRetried(t *testing.T) {
	t.Parallel()
	spec, err := openapi3.NewLoader().LoadFromData(openAPI)
	if err != nil {
		t.Fatal(err)
	}

	r := start(t, newFixture(), func(c *Config) { c.Emulator = "http://" + reservedAddress(t) })
	for _, a := range slices.Concat(r.actions(), r.cloudActions()) {
		method, path, _ := strings.Cut(a.Route, " ")
		if a.Route == "" || method == "GET" {
			continue
		}

		declared := a.Flags & (call.Idempotent | call.Repeatable | call.NoRetry | call.Command)
		if bits.OnesCount(uint(declared)) != 1 {
			t.Errorf("%s needs exactly one of the flags Idempotent, Repeatable, NoRetry and Command", a.Route)
		}

		item := spec.Paths.Find(path)
		if item == nil || item.GetOperation(method) == nil { // TestOpenAPIHasAllRoutes checks this
			continue
		}
		if item.GetOperation(method).Parameters.GetByInAndName("header", "Idempotency-Key") != nil && declared != call.Idempotent {
			t.Errorf("%s is documented to take an Idempotency-Key, so it must be Idempotent", a.Route)
		}
	}
}

// If the response to a change is lost between nodes, the outcome is unknown, so the status must be 504 instead of 503.
func TestLostGroupAndContactChangesHaveAnUnknownOutcome(t *testing.T) {
	t.Parallel()
	r := start(t, newFixture(), nil)
	resources := regexp.MustCompile(` /(groups|contacts|lids|blocklist|calls)`)
	for _, a := range r.actions() {
		if !resources.MatchString(a.Route) || a.Route == "POST /contacts/check" { // a check changes nothing
			continue
		}
		if changes := !strings.HasPrefix(a.Route, "GET "); changes != (a.Flags&call.Idempotent != 0) {
			t.Errorf("%s: the Idempotent flag must be set exactly on routes that change something", a.Route)
		}
	}
}
