package router

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

func (b *fakeStore) Key(ctx context.Context, name string) (account.Key, error) {
	return b.ChangeKey(ctx, name, func(*account.Key) error { return nil })
}

func (b *fakeStore) ChangeKey(_ context.Context, name string, change func(*account.Key) error) (account.Key, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	i := slices.IndexFunc(b.keys, func(k account.Key) bool { return k.Name == name })
	if i < 0 {
		return account.Key{}, account.ErrNoKey
	}

	b.change++
	err := change(&b.keys[i])
	return b.keys[i], err
}

// KeyDependents fails, which must prevent neither a change nor a revocation.
func (b *fakeStore) KeyDependents(context.Context, string) (map[ownership.Cliente]account.KeyDependents, error) {
	return nil, account.ErrStoreUnavailable
}

func TestWidenedKeyKeepsItsDefaultAccount(t *testing.T) {
	t.Parallel()
	url := "http://" + start(t, newFixture(), func(*Config) {}).public + "/keys"
	fetch(t, "POST", url, `{"name":"shop","clientes":"51"}`)

	for _, step := range []struct {
		body string
		want int
	}{
		{`{"scopes":"read"}`, 0}, {`{"clientes":[50,51]}`, 51}, {`{"scopes":["send"]}`, 51}, {`{"clientes":"*"}`, 51},
		{`{"clientes":"50,52"}`, 0}, {`{"clientes":"50,51"}`, 0}, {`{"default_cliente_id":50}`, 50}, {`{"default_cliente_id":null}`, 0},
		{`{"clientes":[52]}`, 0}, {`{"clientes":[52,53],"default_cliente_id":null}`, 0},
	} {
		var key struct {
			Default int `json:"default_cliente_id"`
		}
		got := fetch(t, "PATCH", url+"/shop", step.body)
		if err := json.Unmarshal([]byte(got.body), &key); err != nil || got.code != 200 || key.Default != step.want {
			t.Fatalf("%s: got %d %s, want the default %d", step.body, got.code, got.body, step.want)
		}
	}
}

func TestKeyChangeWarnsOfALostDefaultAccount(t *testing.T) {
	t.Parallel()
	url := "http://" + start(t, newFixture(), func(*Config) {}).public + "/keys"
	fetch(t, "POST", url, `{"name":"shop","clientes":"51"}`)

	for _, step := range []struct{ body, want string }{
		{`{"clientes":[52]}`, "now use account 52 instead of 51"},
		{`{"clientes":[51,52],"default_cliente_id":51}`, ""},
		{`{"clientes":[51,52,53]}`, ""},
		{`{"clientes":[52,53]}`, "no longer use account 51"},
		{`{"clientes":[52]}`, ""},
	} {
		got := fetch(t, "PATCH", url+"/shop", step.body)
		if got.code != 200 || !strings.Contains(got.body, step.want) || strings.Contains(got.body, "warning") != (step.want != "") {
			t.Errorf("%s: got %d %s, want the warning %q", step.body, got.code, got.body, step.want)
		}
	}
}

func TestInvalidKeyChangesAreRejected(t *testing.T) {
	t.Parallel()
	url := "http://" + start(t, newFixture(), func(c *Config) { c.Chat = parseChat }).public + "/keys"
	fetch(t, "POST", url, `{"name":"ops","clientes":"*","scopes":"operator"}`)
	fetch(t, "POST", url, `{"name":"bot","clientes":"51","chats":["5491100000001"]}`)
	before := fetch(t, "GET", url, "").body

	for _, row := range [][4]string{
		{"PATCH", "/bot", `{}`, "at least one"},
		{"PATCH", "/bot", `{"clientes":[]}`, "clientes"},
		{"PATCH", "/bot", `{"scopes":[]}`, "unknown scope"},
		{"PATCH", "/bot", `{"scopes":"control"}`, "limited to chats"},
		{"PATCH", "/bot", `{"chats":null}`, "Unknown field"},
		{"PATCH", "/bot", `{"default_cliente_id":52}`, "one of the key's accounts"},
		{"PATCH", "/ops", `{"clientes":"51"}`, "all accounts"},
		{"PATCH", "/other", `{"clientes":"51"}`, "KEY_NOT_FOUND"},
		{"POST", "/other/rotate-secret", "", "KEY_NOT_FOUND"},
		{"POST", "/bot/rotate-secret", `{"overlap_seconds":-1}`, "30 days"},
		{"POST", "/bot/rotate-secret", `{"overlap_seconds":2592001}`, "30 days"},
	} {
		if got := fetch(t, row[0], url+row[1], row[2]); got.code/100 != 4 || !strings.Contains(got.body, row[3]) {
			t.Errorf("%v: got %d %s", row, got.code, got.body)
		}
	}
	if after := fetch(t, "GET", url, "").body; after != before {
		t.Errorf("the keys have changed to %s", after)
	}

	if got := fetch(t, "POST", url+"/bot/rotate-secret", `{"overlap_seconds":null}`); !strings.Contains(got.body, "former_secret_ends") {
		t.Errorf("got %s, want the default overlap", got.body)
	}
}
