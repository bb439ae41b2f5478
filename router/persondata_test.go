package router

import (
	"context"
	"encoding/json"
	"path/filepath"
	"testing"

	"session-manager/node/address"
	"session-manager/node/address/addresstext"
	"session-manager/node/ownership"
	"session-manager/router/keys"
)

func (*fakeStore) PersonData(context.Context, ownership.Cliente, address.Chat, string, int) ([]json.RawMessage, string, error) {
	return []json.RawMessage{}, "", nil
}

func TestPersonDataNeedsTwoScopesAndIsAudited(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	secrets := make(map[string]string)
	for name, scopes := range map[string]keys.Scopes{"read": keys.Read, "control": keys.Control, "both": keys.Read | keys.Control} {
		var err error
		if secrets[name], err = keys.CreateWith(file, keys.Grant{Name: name, All: true, Scopes: scopes}); err != nil {
			t.Fatal(err)
		}
	}
	set, err := keys.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	w := newFixture()
	r := start(t, w, func(c *Config) {
		c.Keys = set
		c.Chat = addresstext.Parse
	})

	for name, want := range map[string]int{"read": 403, "control": 403, "both": 200} {
		if got := fetch(t, "GET", "http://"+r.public+"/contacts/5491155550001/data", "", cliente, "X-API-Key: "+secrets[name]); got.code != want {
			t.Errorf("%s: got %d %s, want %d", name, got.code, got.body, want)
		}
	}
	r.admin.Wait()
	if audit := w.fakeStore.audit; len(audit) != 1 || audit[0].Method != "GET" || audit[0].Path != "/contacts/*0001/data" {
		t.Errorf("got the audit entries %+v", audit)
	}
}
