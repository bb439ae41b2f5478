package router

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
)

func TestRequestIDs(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	one := start(t, elsewhere(two.peer), nil)
	long := strings.Repeat("x", 128)
	for _, node := range []*running{one, two} {
		made := map[string]bool{}
		for _, row := range []struct{ sent, want string }{{"abc-1", "abc-1"}, {long, long}, {long + "x", ""}, {"two words", ""}, {"ñ", ""},
			{"", ""}, {"", ""}} {
			headers := []string{cliente}
			if row.sent != "" {
				headers = append(headers, "X-Request-Id"+": "+row.sent)
			}
			got := ask(t, "GET", "http://"+node.public+"/status", "", headers...)
			id := got.header.Get("X-Request-Id")
			if got.code != 200 || row.want != "" && id != row.want || row.want == "" && (id == "" || id == row.sent || made[id]) {
				t.Errorf("sent %q: %d, answered %q", row.sent, got.code, id)
			}
			made[id] = row.want == ""
		}
		if got := ask(t, "GET", "http://"+node.public+"/nothing", ""); got.code != 404 || got.header.Get("X-Request-Id") == "" {
			t.Errorf("a refusal: %d, %v", got.code, got.header)
		}
	}
}

// An owner is told how much of a request's time is left, by HTTP and by streams, and no caller waits for longer.
func TestFaultA9OwnerIsToldWhatIsLeft(t *testing.T) {
	t.Parallel()
	two := owner(t, func(c *Config) { c.Limits.Answer, c.Limits.ReadyWait = never, never })
	session := two.world.session.(*fakeSession)
	one := start(t, elsewhere(two.peer), func(c *Config) { c.Limits.Answer, c.Limits.Reserve = 20*time.Second, 18*time.Second })
	session.to(account.Snapshot{State: account.Reconnecting})
	for n := range 3 { // by HTTP, then by the stream
		begun := time.Now()
		got := ask(t, "POST", "http://"+one.public+"/send", body, cliente)
		// If the owner waited for its own limit, the response would be 504.
		if got.code != 409 || !strings.Contains(got.body, "RECONNECTING") {
			t.Errorf("%d: %d %s after %v", n, got.code, got.body, time.Since(begun))
		}
	}
	if !one.toNodes.Streams(two.peer) {
		t.Error("no stream was opened")
	}
}

// TestUnknownParameters: a parameter that a route doesn't take is refused by a list of those that it does. Routes of the first release
// go on to ignore it.
func TestUnknownParameters(t *testing.T) {
	t.Parallel()
	w := newWorld()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.at[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	r := start(t, w, nil)
	for path, want := range map[string]string{
		"/events?cliente_id=51": "There is no parameter cliente_id: want types", "/sessions?status=ERROR": "want limit, cursor, state, owner",
		"/webhooks?page=2": "want limit, cursor", "/session?x=1": "this route takes none", "/status?x=1": "", "/health?x=1": "",
	} {
		got := ask(t, "GET", "http://"+r.public+path, "", cliente)
		if want == "" && got.code != 200 || want != "" && (got.code != 400 || !strings.Contains(got.body, want)) {
			t.Errorf("%s: %d %s", path, got.code, got.body)
		}
	}
}

// TestReplayedAnswers: an answer that was given before, under the same key, says so, by any way.
func TestReplayedAnswers(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	two.world.session.(*fakeSession).replayed = true
	one := start(t, elsewhere(two.peer), nil)
	for _, at := range []string{two.public, one.public} {
		if got := ask(t, "POST", "http://"+at+"/send", body, cliente, "Idempotency-Key: k"); got.header.Get("Idempotent-Replayed") != "true" {
			t.Errorf("%d %v", got.code, got.header)
		}
	}
}

// What people and programs write is taken for what they mean.
func TestFaultD2Habits(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	r := start(t, elsewhere(two.peer), nil)
	for _, at := range []string{two.public, two.trusted, r.public} {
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
			got := ask(t, row.method, "http://"+at+row.path, row.body, row.headers...)
			if got.code != row.code {
				t.Errorf("%s %s %q: %d %s, want %d", row.method, row.path, row.headers, got.code, got.body, row.code)
			}
			if row.method == http.MethodHead && (got.body != "" || got.header.Get("Content-Length") == "0") {
				t.Errorf("HEAD %s: %q, length %s", row.path, got.body, got.header.Get("Content-Length"))
			}
		}
	}
}
