package router

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/router/call"
)

var spanish = regexp.MustCompile(`[áéíóúñ]|\b(es|debe|requerido|todavia|pide)\b`)

// checkErrorShape fails the test unless an error response has all standard fields and an English message.
func checkErrorShape(t *testing.T, name string, got response) {
	t.Helper()
	var body struct {
		Error         bool
		Code, Message string
		Retryable     *bool
		RequestID     string `json:"request_id"`
	}
	err := json.Unmarshal([]byte(got.body), &body)
	if err != nil || !body.Error || body.Code == "" || body.Message == "" || spanish.MatchString(body.Message) || body.Retryable == nil ||
		body.RequestID == "" || body.RequestID != got.header.Get("X-Request-Id") {
		t.Errorf("%s: got %d %s, want the standard error in English", name, got.code, got.body)
	}
}

// Every route that isn't legacy is requested with each kind of mistake, for an account that another node owns and that isn't linked.
func TestErrorsHaveOneShape(t *testing.T) {
	t.Parallel()
	set, key := keysFor(t, []ownership.Cliente{52, 53})
	parse := func(c *Config) {
		c.Person = func(string) (string, error) { return "", account.ErrInvalidRecipient }
		c.Chat = func(string) (address.Chat, error) { return nil, account.ErrInvalidRecipient }
	}
	owner := startOwner(t, parse)
	owner.fixture.events.own(t)
	session := newFakeSession(account.Snapshot{State: account.DisconnectedBanned})
	session.commandErr = account.ErrBusy
	owner.fixture.session = session
	r := start(t, ownedBy(owner.peer), func(c *Config) { parse(c); c.Keys = set })
	for _, a := range r.actions() {
		if a.Route == "" || a.Flags&call.Contract != 0 {
			continue
		}
		method, path := requestFor(&a, "x")
		if a.Route == "GET /owners/{cliente}" { // testdata/contract.txt fixes its message for an invalid ID
			method, path = requestFor(&a, "51")
		}
		trusted, public := "http://"+r.trusted+path, "http://"+r.public+path
		for _, mistake := range []struct {
			name, method, url, body string
			headers                 []string
		}{
			{"no account", method, trusted, "", nil},
			{"invalid account", method, trusted, "", []string{"X-Cliente-Id: x"}},
			{"two accounts", method, trusted, "", []string{cliente, "X-Cliente-Id: 52"}},
			{"two accounts before the body", method, trusted, "{}", []string{cliente, "X-Cliente-Id: 52", "Expect: 100-continue"}},
			{"two idempotency keys", method, trusted, "", []string{cliente, "Idempotency-Key: a", "Idempotency-Key: b"}},
			{"invalid idempotency key", method, trusted, "", []string{cliente, "Idempotency-Key: a b"}},
			{"no key", method, public, "", []string{cliente}},
			{"key for other accounts", method, public, "", []string{cliente, key[0]}},
			{"foreign origin", method, trusted, "", []string{cliente, "Origin: https://other.example"}},
			{"unknown parameter", method, trusted + "?nope=1", "", []string{cliente}},
			{"wrong method", "TRACE", trusted, "", []string{cliente}},
			{"invalid JSON", method, trusted, "{", []string{cliente}},
			{"no fields", method, trusted, "{}", []string{cliente}},
		} {
			headers := append(mistake.headers, "Last-Event-ID: invalid") // otherwise a stream would open and never end
			if got := fetch(t, mistake.method, mistake.url, mistake.body, headers...); got.code >= 400 {
				checkErrorShape(t, a.Route+", "+mistake.name, got)
			}
		}
	}
}

func TestLegacyRoutesKeepTheirHeaderErrors(t *testing.T) {
	t.Parallel()
	r := start(t, newFixture(), nil)
	const want = `{"error":true,"code":"INVALID_HEADER","message":"X-Cliente-Id debe ser un número positivo"}`
	for _, a := range r.actions() {
		if a.Flags&call.Contract != 0 {
			method, path := requestFor(&a, "51")
			if got := fetch(t, method, "http://"+r.public+path, "", cliente, "X-Cliente-Id: 52"); got.body != want {
				t.Errorf("%s: got %s, want %s", a.Route, got.body, want)
			}
		}
	}
}

func TestUnsatisfiableRangeHasTheStandardError(t *testing.T) {
	t.Parallel()
	r := start(t, newFixture(), (&fakeFiles{mimetype: "text/html"}).serve)
	got := fetch(t, "GET", "http://"+r.public+"/messages/A/media", "", cliente, "Range: bytes=20-")
	checkErrorShape(t, "a range after the end", got)
	if got.code != 416 || got.header.Get("Content-Range") != "bytes */10" || got.header.Get("Content-Disposition") != "" ||
		!strings.HasPrefix(got.header.Get("Content-Type"), "application/json") {
		t.Errorf("got %d %v", got.code, got.header)
	}
}
