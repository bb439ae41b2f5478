package router

import (
	"fmt"
	"log/slog"
	"regexp"
	"strings"
	"testing"

	"session-manager/node/lib/syncbuffer"
)

// requestLines collects the access log of a router.
type requestLines chan string

func (l requestLines) Write(line []byte) (int, error) {
	if _, fields, ok := strings.Cut(string(line), "msg=request "); ok {
		l <- regexp.MustCompile(` duration_ms=[0-9.]+`).ReplaceAllString(strings.TrimSpace(fields), " duration_ms")
	}
	return len(line), nil
}

// expect fails the test unless the lines since the last call are exactly want. A line is written before its response.
func (l requestLines) expect(t *testing.T, want ...string) {
	t.Helper()
	var got []string
	for len(l) > 0 {
		got = append(got, <-l)
	}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("got %q, want %q", got, want)
	}
}

// loggedPair returns the URL of a node that forwards account 51, and the logs of that node and of the owner.
func loggedPair(t *testing.T, isOn bool, level slog.Level) (url string, first, second requestLines) {
	first, second = make(requestLines, 100), make(requestLines, 100)
	into := func(l requestLines) func(*Config) {
		return func(c *Config) {
			c.Log, c.AccessLog = slog.New(slog.NewTextHandler(l, &slog.HandlerOptions{Level: level})), isOn
		}
	}
	return "http://" + start(t, ownedBy(startOwner(t, into(second)).peer), into(first)).public, first, second
}

const loggedSend = "request_id=r1 method=POST route=/send cliente=51 status="

func TestAccessLogHasTheRequestAtEachNodeAndNoPersonalData(t *testing.T) {
	t.Parallel()
	url, first, second := loggedPair(t, true, slog.LevelInfo)
	fetch(t, "POST", url+"/send?token=secret", body, cliente, "X-Request-Id: r1", "Idempotency-Key: mine")
	first.expect(t, loggedSend+"200 duration_ms source=caller")
	second.expect(t, loggedSend+"200 duration_ms source=node")
	fetch(t, "GET", url+"/contacts/5491100000002", "", "X-Request-Id: r2")
	first.expect(t, "request_id=r2 method=GET route=/contacts/{number} cliente=0 status=400 duration_ms source=caller code=MISSING_HEADER")
	fetch(t, "PUT", url+"/nothing/5491100000002", "", "X-Request-Id: r3")
	first.expect(t, `request_id=r3 method=PUT route="" cliente=0 status=404 duration_ms source=caller code=NOT_FOUND`)
}

func TestSendsAreLoggedWithoutTheAccessLog(t *testing.T) {
	t.Parallel()
	url, first, second := loggedPair(t, false, slog.LevelInfo)
	fetch(t, "GET", url+"/nothing", "")
	fetch(t, "POST", url+"/send", body, cliente)
	fetch(t, "POST", url+"/send", `{}`, cliente, "X-Request-Id: r1")
	first.expect(t, loggedSend+"400 duration_ms source=caller code=INVALID_REQUEST")
	second.expect(t, loggedSend+"400 duration_ms source=node code=INVALID_REQUEST")

	url, first, _ = loggedPair(t, false, slog.LevelDebug)
	fetch(t, "POST", url+"/send", body, cliente, "X-Request-Id: r1")
	first.expect(t, loggedSend+"200 duration_ms source=caller")
}

// A rejected request and an operator command each log one line, with the key's name, the route and the request ID.
func TestRejectionsAndCommandsAreLoggedWithTheKeyName(t *testing.T) {
	t.Parallel()
	set, all, some := withKeys(t)
	var log syncbuffer.Buffer
	r := start(t, newFixture(), func(c *Config) { c.Keys, c.Log = set, slog.New(slog.NewTextHandler(&log, nil)) })
	for i, row := range []struct {
		at, method, path, body, key string
		code                        int
		want                        []string // substrings of the log line
	}{
		{r.public, "GET", "/status", "", "", 401, []string{"level=WARN", "missing API key", "key=none", "path=/status", "method=GET",
			"from=127.0.0.1:"}},
		{r.public, "POST", "/send", body, "smk_guessed", 401, []string{"level=WARN", "unknown API key", "key=none", "path=/send"}},
		{r.public, "GET", "/status", "", some, 403, []string{"level=WARN", "API key lacks permission", "key=front", "path=/status",
			"cliente=51"}},
		{r.public, "GET", "/cluster", "", some, 403, []string{"key=front", "path=/cluster"}},
		{r.public, "POST", "/chats/5491100000001/read", "{}", some, 403, []string{"key=front", "path=/chats/*0001/read"}},
		{r.public, "GET", "/contacts/5491100000001@c.us", "", "", 401, []string{"missing API key", "path=/contacts/*0001 "}},
		{r.public, "PUT", "/drains/n2", "", some, 403, []string{"key=front", "path=/drains/n2", "method=PUT"}},
		{r.public, "PUT", "/drains/n2", "", all, 200, []string{"level=INFO", "command accepted", "path=/drains/n2", "key=hub"}},
		{r.public, "DELETE", "/drains/n2", "", all, 200, []string{"path=/drains/n2", "key=hub"}},
		{r.public, "PUT", "/owners/51/target", `{"node":"n2"}`, all, 200, []string{"cliente=0", "key=hub"}},
		{r.trusted, "DELETE", "/owners/51/target", "", "", 200, []string{"path=/owners/51/target", "key=none", "from=127.0.0.1:"}},
		{r.public, "PUT", "/drains/nowhere", "", all, 404, []string{"level=WARN", "command rejected",
			"path=/drains/nowhere", "status=404", "key=hub"}},
	} {
		id := fmt.Sprintf("id-%d-of-the-test", i)
		headers := []string{cliente, "X-Request-Id: " + id}
		if row.key != "" {
			headers = append(headers, "X-API-Key: "+row.key)
		}
		got := fetch(t, row.method, "http://"+row.at+row.path, row.body, headers...)
		if got.code != row.code || got.header.Get("X-Request-Id") != id {
			t.Errorf("%s %s: %d, %v", row.method, row.path, got.code, got.header)
		}
		var lines []string
		for line := range strings.Lines(log.String()) {
			if strings.Contains(line, "request_id="+id) {
				lines = append(lines, line)
			}
		}
		if len(lines) != 1 {
			t.Fatalf("%s %s: got %d log lines, want 1\n%s", row.method, row.path, len(lines), log.String())
		}
		for _, want := range row.want {
			if !strings.Contains(lines[0], want) {
				t.Errorf("%s %s: %s is missing from %s", row.method, row.path, want, lines[0])
			}
		}
	}
	if text := log.String(); strings.Contains(text, "smk_") {
		t.Errorf("a key is in the log:\n%s", text)
	}
}
