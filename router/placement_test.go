package router

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"session-manager/router/admin"
)

func TestTargetAndDrainRoutes(t *testing.T) {
	t.Parallel()
	w := newFixture()
	r := start(t, w, nil)
	for _, c := range []struct {
		method, path, body string
		code               int
		wantBody           string
		change             string // the change that is recorded; empty for none
	}{
		{"PUT", "/owners/51/target", `{"node":"n2"}`, 200, `{"ok":true}`, `51 to "n2"`},
		{"DELETE", "/owners/51/target", ``, 200, `{"ok":true}`, `51 to ""`},
		{"PUT", "/drains/n2", ``, 200, `{"ok":true}`, `drain n2: true`},
		{"PUT", "/drains/last", ``, 200, `{"ok":true,"warning":"No other node."}`, `drain last: true`},
		{"DELETE", "/drains/n2", ``, 200, `{"ok":true}`, `drain n2: false`},
		{"PUT", "/owners/51/target", `{"node":"nowhere"}`, 404,
			`{"error":true,"code":"NODE_NOT_FOUND","message":"no such node in the cluster: \"nowhere\""}`, ""},
		{"PUT", "/drains/nowhere", ``, 404, `{"error":true,"code":"NODE_NOT_FOUND","message":"no such node in the cluster: \"nowhere\""}`, ""},
		{"PUT", "/owners/51/target", `{"node":""}`, 400, `{"error":true,"code":"INVALID_REQUEST","message":"Body must be {\"node\":\"NAME\"}"}`,
			""},
		{"PUT", "/owners/51/target", `n2`, 400, `{"error":true,"code":"INVALID_REQUEST","message":"Body is not valid JSON at line 1, ` +
			`column 2: expected an object that starts with {; use {\"node\":\"NAME\"}"}`, ""},
		{"PUT", "/owners/x/target", `{"node":"n2"}`, 400,
			`{"error":true,"code":"INVALID_CLIENT_ID","message":"The account ID in the path must be an integer from 1 to 9007199254740991."}`, ""},
		{"POST", "/owners/51/target", `{"node":"n2"}`, 405,
			`{"error":true,"code":"METHOD_NOT_ALLOWED","message":"Method not allowed; this route accepts DELETE, PUT"}`,
			""}, // a browser page could send a POST
		{"PUT", "/owners/51", ``, 405, `{"error":true,"code":"METHOD_NOT_ALLOWED","message":"Method not allowed; this route accepts GET"}`, ""},
	} {
		w.placements = nil
		got := fetch(t, c.method, "http://"+r.public+c.path, c.body)
		if got.code != c.code || got.errorBody() != c.wantBody {
			t.Errorf("%s %s %s: %d %s, want %d %s", c.method, c.path, c.body, got.code, got.body, c.code, c.wantBody)
		}
		if want := []string{c.change}; c.change != "" && !slices.Equal(w.placements, want) || c.change == "" && w.placements != nil {
			t.Errorf("%s %s %s: got the changes %q, want %q", c.method, c.path, c.body, w.placements, c.change)
		}
	}
	w.placementErr = errors.New("no leader")
	got := fetch(t, "PUT", "http://"+r.public+"/drains/n2", "")
	if want := `{"error":true,"code":"ORDER_NOT_TAKEN","message":"etcd did not accept the command: no leader"}`; got.code != 503 ||
		got.errorBody() != want {
		t.Errorf("got %d %s, want 503 %s", got.code, got.body, want)
	}

	w.placementErr = admin.ErrNodeLookup
	if got := fetch(t, "PUT", "http://"+r.public+"/drains/n2", ""); got.code != 503 || strings.Contains(got.errorBody(), "etcd") {
		t.Errorf("got %d %s, want a 503 that doesn't blame etcd", got.code, got.body)
	}

	if got := fetch(t, "PUT", "http://"+exchangePort(t, r)+"/drains/n2", ""); got.code != 404 {
		t.Errorf("peer port: got %d, want 404", got.code)
	}
}
