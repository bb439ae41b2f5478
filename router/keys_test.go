package router

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/router/keys"
)

// fakeStore keeps API keys, audit entries and settings in memory.
type fakeStore struct {
	mu       sync.Mutex // guards the fields below
	keys     []account.Key
	audit    []account.AuditEntry
	change   int64
	used     []string
	settings map[ownership.Cliente]account.Settings
	eraseErr error // the result of erasing an account
}

func (b *fakeStore) Settings(_ context.Context, c ownership.Cliente) (account.Settings, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.settings[c], nil
}

func (b *fakeStore) ChangeSettings(
	_ context.Context, c ownership.Cliente, change func(*account.Settings) error,
) (account.Settings, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	set := b.settings[c]
	if err := change(&set); err != nil {
		return account.Settings{}, err
	}
	if b.settings == nil {
		b.settings = make(map[ownership.Cliente]account.Settings)
	}
	b.settings[c] = set
	return set, nil
}

func (b *fakeStore) Resume(context.Context, ownership.Cliente, ownership.Token) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.eraseErr
}

func (b *fakeStore) Finish(context.Context, ownership.Cliente) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.eraseErr
}

func (b *fakeStore) EraseRemains(_ context.Context, c ownership.Cliente) (bool, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	_, ok := b.settings[c]
	delete(b.settings, c)
	return ok, b.eraseErr
}

func (b *fakeStore) Keys(context.Context) ([]account.Key, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.keys), nil
}

func (b *fakeStore) KeysVersion(context.Context) ([2]int64, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return [2]int64{b.change}, nil
}

func (b *fakeStore) MarkKeysUsed(_ context.Context, names []string, _ time.Time) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.used = append(b.used, names...)
	return nil
}

func (b *fakeStore) KeyGrants(_ context.Context, k account.Key) (string, bool, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return "", !slices.ContainsFunc(b.keys, func(other account.Key) bool { return other.Name == k.Name }), nil
}

func (b *fakeStore) PutKey(_ context.Context, k account.Key) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if slices.ContainsFunc(b.keys, func(other account.Key) bool { return other.Name == k.Name }) {
		return account.ErrNameTaken
	}
	b.change++
	b.keys = append(b.keys, k)
	return nil
}

func (b *fakeStore) DeleteKey(ctx context.Context, name string) (account.Key, error) {
	deleted, err := b.Key(ctx, name)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.change++
	b.keys = slices.DeleteFunc(b.keys, func(k account.Key) bool { return k.Name == name })
	return deleted, err
}

func (b *fakeStore) PutAuditEntry(_ context.Context, act account.AuditEntry) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	act.ID = act.RequestID
	b.audit = append(b.audit, act)
	return nil
}

func (b *fakeStore) AuditEntries(_ context.Context, key, before string, limit int) ([]account.AuditEntry, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	var latest []account.AuditEntry
	for i := len(b.audit) - 1; i >= 0 && len(latest) < limit; i-- {
		if act := b.audit[i]; (key == "" || key == act.Key) && (before == "" || fmt.Sprintf("%09d", i) < before) {
			act.ID = fmt.Sprintf("%09d", i)
			latest = append(latest, act)
		}
	}
	return latest, nil
}

// A key that is created or revoked on one node takes effect on all nodes, and both requests are audited.
func TestKeysApplyToAllNodes(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	operator, err := keys.Create(file, "operator", true, nil)
	if err != nil {
		t.Fatal(err)
	}
	w := newFixture()
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	var nodes []*testNode
	for range 2 {
		set, err := keys.Open(file)
		if err != nil {
			t.Fatal(err)
		}
		nodes = append(nodes, start(t, w, func(c *Config) { c.Keys = set }))
		shareKeys(t, set, &w.fakeStore)
	}
	auth := "X-API-Key: " + operator
	created := fetch(t, "POST", "http://"+nodes[0].public+"/keys", `{"name":"shop","clientes":"51","scopes":"read"}`, auth, "X-Request-Id: r1")
	var key struct{ Key, Clientes, Scopes string }
	if err := json.Unmarshal([]byte(created.body), &key); err != nil || created.code != 201 || key.Clientes != "51" || key.Scopes != "read" {
		t.Fatalf("%d %s, %v", created.code, created.body, err)
	}
	status := func() int {
		return fetch(t, "GET", "http://"+nodes[1].public+"/status", "", cliente, "X-API-Key: "+key.Key).code
	}
	if now := status(); now != 200 { // a new key works immediately
		t.Errorf("the other node responds with %d, want 200", now)
	}
	if got := fetch(t, "GET", "http://"+nodes[1].public+"/status", "", "X-Cliente-Id: 52", "X-API-Key: "+key.Key); got.code != 403 {
		t.Errorf("another account: got %d, want 403", got.code)
	}
	list := fetch(t, "GET", "http://"+nodes[1].public+"/keys", "", auth)
	if list.code != 200 || !strings.Contains(list.body, `"name":"shop"`) || strings.Contains(list.body, key.Key) {
		t.Errorf("unexpected response: %d %s", list.code, list.body)
	}
	fetch(t, "POST", "http://"+nodes[0].public+"/keys", `{"name":"zoo","clientes":"*"}`, auth)
	for path, want := range map[string]string{"/keys?limit=1": `"next_cursor":"shop"`, "/keys?limit=1&cursor=shop": `"name":"zoo"`} {
		if got := fetch(t, "GET", "http://"+nodes[1].public+path, "", auth); got.code != 200 || !strings.Contains(got.body, want) {
			t.Errorf("%s: %d %s", path, got.code, got.body)
		}
	}
	if got := fetch(t, "DELETE", "http://"+nodes[0].public+"/keys/shop", "", auth); got.code != 204 {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
	testwait.Eventually(t, "the other node to reject the revoked key", func() bool { return status() == 401 })
	testwait.Eventually(t, "both audit entries", func() bool { // they are written in the background
		acts := fetch(t, "GET", "http://"+nodes[1].public+"/audit?limit=3", "", auth)
		created, revoked := strings.Index(acts.body, `"request_id":"r1"`), strings.Index(acts.body, `"method":"DELETE"`)
		return acts.code == 200 && created > 0 && revoked > 0 && strings.Contains(acts.body, `"key":"operator"`)
	})
}

// Until a node has loaded the cluster's keys, an unknown key gets a retryable error.
func TestUnknownKeyIsRetryableUntilKeysAreLoaded(t *testing.T) {
	t.Parallel()
	set, all, _ := withKeys(t)
	set.ExpectShared()
	w := newFixture()
	r := start(t, w, func(c *Config) { c.Keys = set })
	code := func(key string) int {
		return fetch(t, "GET", "http://"+r.public+"/cluster", "", "X-API-Key: "+key).code
	}
	if known, unknown, none := code(all), code("smk_unknown"), code(""); known != 200 || unknown != 503 || none != 401 {
		t.Errorf("got %d for a key from the file, %d for an unknown key and %d for none, want 200, 503 and 401", known, unknown, none)
	}

	shareKeys(t, set, &w.fakeStore)
	if got := code("smk_unknown"); got != 401 {
		t.Errorf("got %d for an unknown key after the keys were loaded, want 401", got)
	}
}

func TestCreateKeyValidatesTheRequest(t *testing.T) {
	t.Parallel()
	r := start(t, newFixture(), nil)
	for _, row := range []struct {
		body, code string
		status     int
	}{
		{`{"name":"a b","clientes":"51"}`, "INVALID_REQUEST", 400},
		{`{"name":"a","clientes":"0"}`, "INVALID_REQUEST", 400},
		{`{"name":"a","clientes":"51","scopes":"all"}`, "INVALID_REQUEST", 400},
		{`{"name":"a","clientes":"51","scopes":"operator"}`, "INVALID_REQUEST", 400},
		{`{"name":"a","clientes":"51","scopes":""}`, "INVALID_REQUEST", 400},
		{`{"name":"a","clientes":"51","expires_at":"2020-01-01T00:00:00Z"}`, "ALREADY_EXPIRED", 409},
		{`{"name":"a","clientes":"51","scope":"read"}`, "INVALID_REQUEST", 400},
		{`{"name":"a","clientes":"*","scopes":"read,operator"}`, `"scopes":"read,operator"`, 201},
		{`{"name":"a","clientes":"51"}`, "KEY_EXISTS", 409},
	} {
		if got := fetch(t, "POST", "http://"+r.public+"/keys", row.body); got.code != row.status || !strings.Contains(got.body, row.code) {
			t.Errorf("%s: %d %s, want %d %s", row.body, got.code, got.body, row.status, row.code)
		}
	}
	if got := fetch(t, "DELETE", "http://"+r.public+"/keys/b", ""); got.code != 404 {
		t.Errorf("deleting an unknown key: got %d, want 404", got.code)
	}
}

// The audit log of one account skips the entries of other accounts, however many there are.
func TestAuditLogOfOneAccount(t *testing.T) {
	t.Parallel()
	w := newFixture()
	for n := range 1000 {
		w.fakeStore.audit = append(w.fakeStore.audit, account.AuditEntry{Cliente: int64(n%100) + 1, Path: "/session/stop"})
	}
	r := start(t, w, nil)
	cursor, seen := "", 0
	for pages := 1; ; pages++ {
		var page struct {
			Acts []account.AuditEntry
			Next *string `json:"next_cursor"`
		}
		got := fetch(t, "GET", "http://"+r.public+"/audit?limit=4&cursor="+cursor, "", cliente)
		if err := json.Unmarshal([]byte(got.body), &page); err != nil || len(page.Acts) > 4 || pages > 4 {
			t.Fatalf("%d %s, %v", got.code, got.body, err)
		}
		for _, act := range page.Acts {
			if seen++; act.Cliente != 51 {
				t.Errorf("got an entry of account %d", act.Cliente)
			}
		}
		if page.Next == nil {
			break
		}
		cursor = *page.Next
	}
	if seen != 10 {
		t.Errorf("got %d entries, want 10", seen)
	}
}

func TestCreateKeyAcceptsArrays(t *testing.T) {
	t.Parallel()
	r := start(t, newFixture(), nil)
	create := func(name int, fields string) response {
		return fetch(t, "POST", "http://"+r.public+"/keys", fmt.Sprintf(`{"name":"k%d",%s}`, name, fields))
	}
	for i, row := range []struct{ fields, want string }{
		{`"clientes":[52, 51, 52],"scopes":["send","read"]`, `"clientes":"51,52","scopes":"read,send"`},
		{`"clientes":["51",9007199254740991],"scopes":"read"`, `"clientes":"51,9007199254740991","scopes":"read"`},
		{`"clientes":["*"],"scopes":null`, `"clientes":"*","scopes":"read,send,control,webhooks"`},
	} {
		if got := create(i, row.fields); got.code != 201 || !strings.Contains(got.body, row.want) {
			t.Errorf("%s: got %d %s, want %s", row.fields, got.code, got.body, row.want)
		}
	}
	for _, fields := range []string{
		`"clientes":[]`, `"clientes":[51,"*"]`, `"clientes":["51,52"]`, `"clientes":[0]`, `"clientes":[1.5]`, `"clientes":[null]`,
		`"clientes":[[51]]`, `"clientes":[true]`, `"clientes":null`, `"clientes":[51],"scopes":[1]`, `"clientes":[51],"scopes":["operator"]`,
		`"clientes":[51],"scopes":[]`, // must not select the default scopes
	} {
		if got := create(99, fields); got.code != 400 {
			t.Errorf("%s: got %d %s, want 400", fields, got.code, got.body)
		}
	}
}

// shareKeys makes set follow the cluster's keys until the test ends, and returns when it has loaded them.
func shareKeys(t *testing.T, set *keys.File, store *fakeStore) {
	t.Helper()
	var sharing sync.WaitGroup
	t.Cleanup(sharing.Wait)

	set.ExpectShared()
	sharing.Go(func() { set.Share(t.Context(), store, slog.New(slog.DiscardHandler)) })
	testwait.Eventually(t, "the cluster's keys to load", set.IsComplete)
}
