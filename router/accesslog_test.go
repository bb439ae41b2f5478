package router

import (
	"log/slog"
	"regexp"
	"strings"
	"testing"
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
	return "http://" + start(t, elsewhere(owner(t, into(second)).peer), into(first)).public, first, second
}

const loggedSend = "request_id=r1 method=POST route=/send cliente=51 status="

func TestAccessLogHasTheRequestAtEachNodeAndNoPersonalData(t *testing.T) {
	t.Parallel()
	url, first, second := loggedPair(t, true, slog.LevelInfo)
	ask(t, "POST", url+"/send?token=secret", body, cliente, "X-Request-Id: r1", "Idempotency-Key: mine")
	first.expect(t, loggedSend+"200 duration_ms source=caller")
	second.expect(t, loggedSend+"200 duration_ms source=node")
	ask(t, "GET", url+"/contacts/5491100000002", "", "X-Request-Id: r2")
	first.expect(t, "request_id=r2 method=GET route=/contacts/{number} cliente=0 status=400 duration_ms source=caller")
	ask(t, "PUT", url+"/nothing/5491100000002", "", "X-Request-Id: r3")
	first.expect(t, `request_id=r3 method=PUT route="" cliente=0 status=404 duration_ms source=caller`)
}

func TestSendsAreLoggedWithoutTheAccessLog(t *testing.T) {
	t.Parallel()
	url, first, second := loggedPair(t, false, slog.LevelInfo)
	ask(t, "GET", url+"/nothing", "")
	ask(t, "POST", url+"/send", body, cliente)
	ask(t, "POST", url+"/send", `{}`, cliente, "X-Request-Id: r1")
	first.expect(t, loggedSend+"400 duration_ms source=caller")
	second.expect(t, loggedSend+"400 duration_ms source=node")

	url, first, _ = loggedPair(t, false, slog.LevelDebug)
	ask(t, "POST", url+"/send", body, cliente, "X-Request-Id: r1")
	first.expect(t, loggedSend+"200 duration_ms source=caller")
}
