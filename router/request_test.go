package router

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
)

func TestRequestIDs(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	first := start(t, ownedBy(second.peer), nil)
	long := strings.Repeat("x", 128)
	for _, node := range []*testNode{first, second} {
		generated := map[string]bool{}
		for _, row := range []struct{ sent, want string }{{"abc-1", "abc-1"}, {long, long}, {long + "x", ""}, {"two words", ""}, {"ñ", ""},
			{"", ""}, {"", ""}} {
			headers := []string{cliente}
			if row.sent != "" {
				headers = append(headers, "X-Request-Id"+": "+row.sent)
			}
			got := fetch(t, "GET", "http://"+node.public+"/status", "", headers...)
			id := got.header.Get("X-Request-Id")
			if got.code != 200 || row.want != "" && id != row.want || row.want == "" && (id == "" || id == row.sent || generated[id]) {
				t.Errorf("sent the ID %q: got %d with the ID %q", row.sent, got.code, id)
			}
			generated[id] = row.want == ""
		}
		if got := fetch(t, "GET", "http://"+node.public+"/nothing", ""); got.code != 404 || got.header.Get("X-Request-Id") == "" {
			t.Errorf("unknown route: got %d with the headers %v", got.code, got.header)
		}
	}
}

// The owner learns how much time a request has left, and responds within it.
func TestDeadlineIsForwardedToTheOwner(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	second := startOwner(t, func(c *Config) { c.Limits.SendTimeout, c.Limits.ReadyWait = never, never })
	session := second.fixture.session.(*fakeSession)
	first := start(t, ownedBy(second.peer), func(c *Config) { c.Limits.SendTimeout, c.Limits.Reserve = 20*time.Second, 18*time.Second })
	session.setSnapshot(account.Snapshot{State: account.Reconnecting})
	for n := range 3 { // the first request also opens the stream
		started := time.Now()
		got := fetch(t, "POST", "http://"+first.public+"/send", body, cliente)
		// If the owner waited for its own limit, the response would be 504.
		if got.code != 409 || !strings.Contains(got.body, "RECONNECTING") {
			t.Errorf("%d: %d %s after %v", n, got.code, got.body, time.Since(started))
		}
	}
	if !first.peerClient.HasStream(second.peer) {
		t.Error("no stream was opened")
	}
}

// An unknown query parameter is rejected with a list of the valid ones. Routes of the first release still ignore it.
func TestUnknownParameters(t *testing.T) {
	t.Parallel()
	w := newFixture()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	r := start(t, w, nil)
	for path, want := range map[string]string{
		"/events?cliente_id=51": "Unknown query parameter cliente_id: use types", "/sessions?status=ERROR": "use limit, cursor, state, owner",
		"/webhooks?page=2": "use limit, cursor", "/session?x=1": "this route accepts no query parameters", "/status?x=1": "", "/health?x=1": "",
	} {
		got := fetch(t, "GET", "http://"+r.public+path, "", cliente)
		if want == "" && got.code != 200 || want != "" && (got.code != 400 || !strings.Contains(got.body, want)) {
			t.Errorf("%s: %d %s", path, got.code, got.body)
		}
	}
}

// A replayed response is marked as such, through any node.
func TestReplayedResponsesAreMarked(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	second.fixture.session.(*fakeSession).replayed = true
	first := start(t, ownedBy(second.peer), nil)
	for _, at := range []string{second.public, first.public} {
		if got := fetch(t, "POST", "http://"+at+"/send", body, cliente, "Idempotency-Key: k"); got.header.Get("Idempotent-Replayed") != "true" {
			t.Errorf("unexpected response: %d %v", got.code, got.header)
		}
	}
}

// Harmless variations are accepted, such as a trailing slash, a byte order mark or a repeated header. Ambiguous ones
// are rejected.
func TestCommonRequestVariations(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	r := start(t, ownedBy(second.peer), nil)
	for _, at := range []string{second.public, second.trusted, r.public} {
		for _, row := range []struct {
			method, path, body string
			headers            []string
			code               int
		}{
			{"HEAD", "/health", "", nil, 200},
			{"HEAD", "/status", "", []string{cliente}, 200},
			{"HEAD", "/nothing", "", []string{cliente}, 404},
			{"OPTIONS", "/status", "", []string{cliente}, 404},
			{"GET", "/status/", "", []string{cliente}, 200},
			{"GET", "/livez/", "", nil, 200},
			{"GET", "/api/whatsapp/51/status/", "", nil, 200},
			{"GET", "/api/session-manager/sessions/sender_51/", "", nil, 200},
			{"POST", "/send/", body, []string{cliente}, 200},
			{"POST", "/send", "\xef\xbb\xbf" + body, []string{cliente}, 200},
			{"POST", "/send", body, []string{cliente, "Content-Encoding: identity"}, 200},
			{"POST", "/send", body, []string{cliente, "Content-Encoding: gzip"}, 415},
			{"POST", "/send", body, []string{cliente, "Content-Encoding: br, gzip"}, 415},
			{"GET", "/status", "", []string{cliente, "Content-Encoding: gzip"}, 200},
			{"GET", "/status", "", []string{cliente, cliente}, 200},
			{"GET", "/status", "", []string{cliente, "X-Cliente-Id: 52"}, 400},
			{"POST", "/send", body, []string{cliente, "Idempotency-Key: a", "Idempotency-Key: a"}, 200},
			{"POST", "/send", body, []string{cliente, "Idempotency-Key: a", "Idempotency-Key: b"}, 400},
			{"GET", "/status", "", []string{cliente, "X-API-Key: a", "X-API-Key: b"}, 400},
		} {
			got := fetch(t, row.method, "http://"+at+row.path, row.body, row.headers...)
			if got.code != row.code {
				t.Errorf("%s %s %q: %d %s, want %d", row.method, row.path, row.headers, got.code, got.body, row.code)
			}
			if row.method == http.MethodHead && (got.body != "" || got.header.Get("Content-Length") == "0") {
				t.Errorf("HEAD %s: %q, length %s", row.path, got.body, got.header.Get("Content-Length"))
			}
		}
	}
}
