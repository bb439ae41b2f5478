package router

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/syncbuffer"
)

// Who is refused, and who orders, leaves one line: the key's name, the route, the request.
func TestFaultC12TheLogSaysWho(t *testing.T) {
	t.Parallel()
	set, all, some := withKeys(t)
	var log syncbuffer.Buffer
	r := start(t, newWorld(), func(c *Config) { c.Keys, c.Log = set, slog.New(slog.NewTextHandler(&log, nil)) })
	for i, row := range []struct {
		at, method, path, body, key string
		code                        int
		want                        []string // in its line
	}{
		{r.public, "GET", "/status", "", "", 401, []string{"level=WARN", "missing API key", "key=none", "path=/status", "method=GET",
			"from=127.0.0.1:"}},
		{r.public, "POST", "/send", body, "smk_guessed", 401, []string{"level=WARN", "unknown API key", "key=none", "path=/send"}},
		{r.public, "GET", "/status", "", some, 403, []string{"level=WARN", "API key lacks permission", "key=front", "path=/status",
			"cliente=51"}},
		{r.public, "GET", "/cluster", "", some, 403, []string{"key=front", "path=/cluster"}},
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
		got := ask(t, row.method, "http://"+row.at+row.path, row.body, headers...)
		if got.code != row.code || got.header.Get("X-Request-Id") != id {
			t.Errorf("%s %s: %d, %v", row.method, row.path, got.code, got.header)
		}
		var its []string
		for line := range strings.Lines(log.String()) {
			if strings.Contains(line, "request_id="+id) {
				its = append(its, line)
			}
		}
		if len(its) != 1 {
			t.Fatalf("%s %s: %d lines\n%s", row.method, row.path, len(its), log.String())
		}
		for _, want := range row.want {
			if !strings.Contains(its[0], want) {
				t.Errorf("%s %s: no %s in %s", row.method, row.path, want, its[0])
			}
		}
	}
	if text := log.String(); strings.Contains(text, "smk_") {
		t.Errorf("a key is in the log:\n%s", text)
	}
}

// What could not be read as a request has a name too, and an answer without a key tells nothing of how
// the cluster is built.
func TestFaultC10AnswersTellNothing(t *testing.T) {
	t.Parallel()
	w := newWorld()
	w.ready = errors.New("failed to connect to `user=sm database=prod`: 10.1.2.3:5432 (pg.internal): dial error")
	w.localErr = errors.New("etcd http://etcd1.internal:2379: context deadline exceeded")
	w.orderErr = errors.New("etcd http://etcd1.internal:2379: no leader")
	w.at[51] = account.OwnerLocation{Placement: "n1", PlacementMine: true}
	down := reservedAddress(t)
	w.at[52] = account.OwnerLocation{Owner: "n2", Address: down}
	r := start(t, w, func(c *Config) { c.Limits.Look, c.Limits.Answer = 300*time.Millisecond, 300*time.Millisecond })
	for _, at := range []string{r.public, r.trusted, r.peer} {
		for _, request := range [][3]string{{"GET", "/readyz", ""}, {"GET", "/health", ""}, {"GET", "/status", "51"}, {"POST", "/send", "51"},
			{"GET", "/status", "52"},
			{"GET", "/api/session-manager/sessions/sender_52", ""}, {"PUT", "/drains/n1", ""}} {
			got := ask(t, request[0], "http://"+at+request[1], body, "X-Cliente-Id: "+request[2])
			for _, secret := range []string{"internal", "sm ", "prod", "10.1", "5432", "2379", down} {
				if strings.Contains(got.body, secret) {
					t.Errorf("%v tells %q: %s", request, secret, got.body)
				}
			}
		}
	}
	if got := raw(t, r.public, "GET"); !strings.Contains(got, "X-Request-Id: ") {
		t.Errorf("%.300q", got)
	}
}

// What goes wrong with a session or a node that serves is told on many routes, and tells nothing of how the cluster is built either.
func TestFaultC10LastErrorsTellNothing(t *testing.T) {
	t.Parallel()
	w := newWorld()
	w.session = newFakeSession(account.Snapshot{State: account.Error, LastError: account.ErrorInfo{Code: "STORE",
		Message: `FATAL: role "sm" does not exist at pg.internal:5432`}})
	w.at[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	w.away = errors.New("proxy pg.internal:3128: the host does not exist")
	w.note = "etcd http://sm.internal:2379 does not exist"
	r := start(t, w, nil)
	for _, request := range [][2]string{{"GET", "/health"}, {"GET", "/readyz"}, {"GET", "/status"}, {"POST", "/session/restart"},
		{"GET", "/api/session-manager/sessions/sender_51"}, {"POST", "/api/session-manager/sessions/sender_51/qr"}} {
		got := ask(t, request[0], "http://"+r.public+request[1], "", cliente)
		told := got.header.Get("X-Session-Error") + got.body
		if !strings.Contains(told, "does not exist") || strings.Contains(told, "internal") || strings.Contains(told, "sm") {
			t.Errorf("%v: %d %s", request, got.code, told)
		}
	}
}
