package router

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/lib/netguard"
	"session-manager/node/ownership"
	"session-manager/router/keys"
)

// A tenant's proxy has a public address, or tenants would learn what the nodes reach. An operator's may be anywhere, and stays when the
// tenant changes something else. Settings that were made for a cliente which never existed go with its deletion.
func TestProxiesOfTenants(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	operator, err := keys.Make(file, "operator", true, nil)
	if err != nil {
		t.Fatal(err)
	}
	key, err := keys.Make(file, "shop", false, []ownership.Cliente{51})
	if err != nil {
		t.Fatal(err)
	}
	w := newWorld()
	w.known = false
	checked, err := keys.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	r := start(t, w, func(c *Config) { c.Keys, c.Gate = checked, netguard.New(false) })
	for _, row := range []struct {
		key, body string
		code      int
	}{
		{key, `{"proxy":"http://127.0.0.1:2379"}`, 400},
		{key, `{"proxy":"socks5://[::1]:1"}`, 400},
		{key, `{"proxy":"http://localhost:3128"}`, 400},
		{key, `{"proxy":"socks5://203.0.114.5:1080"}`, 200},
		{operator, `{"proxy":"http://u:p@127.0.0.1:3128"}`, 200},
		{key, `{"proxy":"http://u:xxxxx@127.0.0.1:3128","mark_read":true}`, 200}, // as it is shown
	} {
		a := ask(t, "PATCH", "http://"+r.public+"/session/settings", row.body, "X-Cliente-Id: 51", "X-API-Key: "+row.key)
		if a.code != row.code {
			t.Errorf("%s: %d %s", row.body, a.code, a.body)
		}
	}
	if set := w.books.set[51]; !set.ProxyTrusted || set.Proxy != "http://u:p@127.0.0.1:3128" || !set.MarkRead {
		t.Errorf("%+v", set)
	}
	for _, want := range []int{204, 404} {
		if a := ask(t, "DELETE", "http://"+r.public+"/session", "", "X-Cliente-Id: 51", "X-API-Key: "+operator); a.code != want {
			t.Errorf("DELETE: %d %s, want %d", a.code, a.body, want)
		}
	}
}

// Settings that are stored, but that the account's owner does not heed yet, are no success, and stand in the audit all the same.
func TestSettingsThatNobodyHeeds(t *testing.T) {
	t.Parallel()
	w := newWorld()
	s := newFakeSession(account.Snapshot{State: account.Ready})
	s.restart = errors.New("the store is away")
	w.session = s
	w.at[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	r := start(t, w, nil)
	a := ask(t, "PATCH", "http://"+r.public+"/session/settings", `{"mark_read":true}`, cliente)
	if a.code != 504 || !strings.Contains(a.body, "SETTINGS_NOT_HEEDED") || !w.books.set[51].MarkRead {
		t.Errorf("%d %s, stored: %+v", a.code, a.body, w.books.set[51])
	}
	r.admin.Wait()
	if acts, err := w.books.Acts(t.Context(), "", 10); err != nil || len(acts) != 1 || acts[0].Status != 504 || acts[0].Cliente != 51 {
		t.Errorf("the audit has %+v, %v", acts, err)
	}
}
