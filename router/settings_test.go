package router

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/lib/netguard"
	"session-manager/node/ownership"
	"session-manager/router/keys"
)

// A tenant's proxy must have a public address, or tenants could probe the nodes' network. An operator's proxy may be
// anywhere, and is kept when the tenant changes other settings. Deleting an account that never existed deletes its
// settings.
func TestTenantProxiesMustBePublic(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	operator, err := keys.Create(file, "operator", true, nil)
	if err != nil {
		t.Fatal(err)
	}
	key, err := keys.Create(file, "shop", false, []ownership.Cliente{51})
	if err != nil {
		t.Fatal(err)
	}
	w := newFixture()
	w.known = false
	checked, err := keys.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	r := start(t, w, func(c *Config) { c.Keys, c.Guard = checked, netguard.New(false) })
	for _, row := range []struct {
		key, body string
		code      int
	}{
		{key, `{"proxy":"http://127.0.0.1:2379"}`, 400},
		{key, `{"proxy":"socks5://[::1]:1"}`, 400},
		{key, `{"proxy":"http://localhost:3128"}`, 400},
		{key, `{"proxy":"socks5://203.0.114.5:1080"}`, 200},
		{operator, `{"proxy":"http://u:p@127.0.0.1:3128"}`, 200},
		{key, `{"proxy":"http://u:xxxxx@127.0.0.1:3128","mark_read":true}`, 200}, // the redacted form that the API returns
	} {
		a := fetch(t, "PATCH", "http://"+r.public+"/session/settings", row.body, "X-Cliente-Id: 51", "X-API-Key: "+row.key)
		if a.code != row.code {
			t.Errorf("%s: %d %s", row.body, a.code, a.body)
		}
	}
	if set := w.fakeStore.settings[51]; !set.ProxyTrusted || set.Proxy != "http://u:p@127.0.0.1:3128" || !set.MarkRead {
		t.Errorf("%+v", set)
	}
	for _, want := range []int{204, 404} {
		if a := fetch(t, "DELETE", "http://"+r.public+"/session", "", "X-Cliente-Id: 51", "X-API-Key: "+operator); a.code != want {
			t.Errorf("DELETE: %d %s, want %d", a.code, a.body, want)
		}
	}
}

func TestTranscriptionWarnsWithoutAProvider(t *testing.T) {
	t.Parallel()
	r := start(t, newFixture(), nil)

	for value, wantWarning := range map[string]bool{"auto": true, "off": false} {
		got := fetch(t, "PATCH", "http://"+r.public+"/session/settings", `{"transcription":"`+value+`"}`, cliente)
		if got.code != 200 || strings.Contains(got.body, "--transcribe-url") != wantWarning {
			t.Errorf("%s: got %d %s", value, got.code, got.body)
		}
	}
}

// If settings are stored but the owner hasn't applied them, the request fails and is still audited.
func TestSettingsStoredButNotApplied(t *testing.T) {
	t.Parallel()
	w := newFixture()
	s := newFakeSession(account.Snapshot{State: account.Ready})
	s.commandErr = errors.New("the store is away")
	w.session = s
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	r := start(t, w, nil)
	a := fetch(t, "PATCH", "http://"+r.public+"/session/settings", `{"mark_read":true}`, cliente)
	if a.code != 504 || !strings.Contains(a.body, "SETTINGS_NOT_HEEDED") || !w.fakeStore.settings[51].MarkRead {
		t.Errorf("%d %s, stored: %+v", a.code, a.body, w.fakeStore.settings[51])
	}
	r.admin.Wait()
	if acts, err := w.fakeStore.AuditEntries(t.Context(), "", "", 10); err != nil || len(acts) != 1 || acts[0].Status != 504 ||
		acts[0].Cliente != 51 || !slices.Equal(acts[0].Changed, []string{"mark_read"}) {
		t.Errorf("got the audit entries %+v, %v", acts, err)
	}
}

func TestLabelIsReturnedWithTheAccount(t *testing.T) {
	t.Parallel()
	r := startOwner(t, nil)
	longest := strings.Repeat("ñ", 100)
	for _, step := range []struct{ method, path, body, want string }{
		{"GET", "/session/settings", "", `"label":null`},
		{"PATCH", "/session/settings", `{"label":"` + longest + `"}`, `"label":"` + longest + `"`},
		{"PATCH", "/session/settings", `{"label":"` + longest + `x"}`, "INVALID_SETTING"},
		{"PATCH", "/session/settings", `{"label":"a\u0000"}`, "INVALID_SETTING"},
		{"PATCH", "/session/settings", `{"label":true}`, "INVALID_SETTING"},
		{"PATCH", "/session/settings", `{"label":"Sales"}`, `"label":"Sales"`},
		{"PATCH", "/session/settings", `{"mark_read":true}`, `"label":"Sales"`},
		{"POST", "/session/stop", "", `"label":"Sales"`},
		{"POST", "/session/logout", "", `"label":"Sales"`},
		{"PATCH", "/session/settings", `{"label":null}`, `"label":null`},
		{"POST", "/session/start", "", `"label":null`},
		{"GET", "/session", "", `"label":"Shop"`}, // the fixture's list is fixed
		{"GET", "/sessions", "", `"label":"Shop"`},
	} {
		if got := fetch(t, step.method, "http://"+r.public+step.path, step.body, cliente); !strings.Contains(got.body, step.want) {
			t.Errorf("%s %s %s: got %d %s, want %s", step.method, step.path, step.body, got.code, got.body, step.want)
		}
	}
}
