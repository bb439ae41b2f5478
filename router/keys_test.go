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

// books are a store's keys and acts, in memory.
type books struct {
	mu     sync.Mutex // guards what follows
	keys   []account.Key
	acts   []account.Act
	change int64
	used   []string
	set    map[ownership.Cliente]account.Settings
}

func (b *books) Settings(_ context.Context, c ownership.Cliente) (account.Settings, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.set[c], nil
}

func (b *books) ChangeSettings(_ context.Context, c ownership.Cliente, change func(*account.Settings) error) (account.Settings, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	set := b.set[c]
	if err := change(&set); err != nil {
		return account.Settings{}, err
	}
	if b.set == nil {
		b.set = make(map[ownership.Cliente]account.Settings)
	}
	b.set[c] = set
	return set, nil
}

func (b *books) DeleteSettings(_ context.Context, c ownership.Cliente) (bool, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	_, ok := b.set[c]
	delete(b.set, c)
	return ok, nil
}

func (b *books) Keys(context.Context) ([]account.Key, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.keys), nil
}

func (b *books) KeysMark(context.Context) ([2]int64, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return [2]int64{b.change}, nil
}

func (b *books) KeysUsed(_ context.Context, names []string, _ time.Time) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.used = append(b.used, names...)
	return nil
}

func (b *books) PutKey(_ context.Context, k account.Key) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if slices.ContainsFunc(b.keys, func(other account.Key) bool { return other.Name == k.Name }) {
		return account.ErrNameTaken
	}
	b.change++
	b.keys = append(b.keys, k)
	return nil
}

func (b *books) DeleteKey(_ context.Context, name string) (bool, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	before := len(b.keys)
	b.change++
	b.keys = slices.DeleteFunc(b.keys, func(k account.Key) bool { return k.Name == name })
	return len(b.keys) < before, nil
}

func (b *books) PutAct(_ context.Context, act account.Act) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	act.ID = act.RequestID
	b.acts = append(b.acts, act)
	return nil
}

func (b *books) Acts(_ context.Context, before string, limit int) ([]account.Act, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	var latest []account.Act
	for i := len(b.acts) - 1; i >= 0 && len(latest) < limit; i-- {
		if act := b.acts[i]; before == "" || fmt.Sprintf("%09d", i) < before {
			act.ID = fmt.Sprintf("%09d", i)
			latest = append(latest, act)
		}
	}
	return latest, nil
}

// A key that is made at one node is for all, and so is its end. Who made it is written down.
func TestKeysOfTheCluster(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	operator, err := keys.Make(file, "operator", true, nil)
	if err != nil {
		t.Fatal(err)
	}
	w := newWorld()
	w.at[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	var nodes []*running
	for range 2 {
		set, err := keys.Open(file)
		if err != nil {
			t.Fatal(err)
		}
		ctx, end := context.WithCancel(context.Background())
		var following sync.WaitGroup
		nodes = append(nodes, start(t, w, func(c *Config) { c.Keys = set }))
		following.Go(func() { set.Share(ctx, &w.books, slog.New(slog.DiscardHandler)) })
		t.Cleanup(func() { end(); following.Wait() })
	}
	auth := "X-API-Key: " + operator
	made := ask(t, "POST", "http://"+nodes[0].public+"/keys", `{"name":"shop","clientes":"51","scopes":"read"}`, auth, "X-Request-Id: r1")
	var key struct{ Key, Clientes, Scopes string }
	if err := json.Unmarshal([]byte(made.body), &key); err != nil || made.code != 201 || key.Clientes != "51" || key.Scopes != "read" {
		t.Fatalf("%d %s, %v", made.code, made.body, err)
	}
	status := func() int {
		return ask(t, "GET", "http://"+nodes[1].public+"/status", "", cliente, "X-API-Key: "+key.Key).code
	}
	if now := status(); now != 200 { // also where it was made a moment ago
		t.Errorf("the other node answers %d", now)
	}
	if got := ask(t, "GET", "http://"+nodes[1].public+"/status", "", "X-Cliente-Id: 52", "X-API-Key: "+key.Key); got.code != 403 {
		t.Errorf("another cliente: %d", got.code)
	}
	list := ask(t, "GET", "http://"+nodes[1].public+"/keys", "", auth)
	if list.code != 200 || !strings.Contains(list.body, `"name":"shop"`) || strings.Contains(list.body, key.Key) {
		t.Errorf("%d %s", list.code, list.body)
	}
	ask(t, "POST", "http://"+nodes[0].public+"/keys", `{"name":"zoo","clientes":"*"}`, auth)
	for path, want := range map[string]string{"/keys?limit=1": `"next_cursor":"shop"`, "/keys?limit=1&cursor=shop": `"name":"zoo"`} {
		if got := ask(t, "GET", "http://"+nodes[1].public+path, "", auth); got.code != 200 || !strings.Contains(got.body, want) {
			t.Errorf("%s: %d %s", path, got.code, got.body)
		}
	}
	if got := ask(t, "DELETE", "http://"+nodes[0].public+"/keys/shop", "", auth); got.code != 204 {
		t.Errorf("%d %s", got.code, got.body)
	}
	testwait.Eventually(t, "the other node to reject the revoked key", func() bool { return status() == 401 })
	testwait.Eventually(t, "both audit entries", func() bool { // they are written in the background
		acts := ask(t, "GET", "http://"+nodes[1].public+"/audit?limit=3", "", auth)
		made, revoked := strings.Index(acts.body, `"request_id":"r1"`), strings.Index(acts.body, `"method":"DELETE"`)
		return acts.code == 200 && made > 0 && revoked > 0 && strings.Contains(acts.body, `"key":"operator"`)
	})
}

// Before a node knows the keys of the cluster, it refuses none for good.
func TestKeysThatAreNotKnownYet(t *testing.T) {
	t.Parallel()
	set, all, _ := withKeys(t)
	set.Await()
	w := newWorld()
	r := start(t, w, func(c *Config) { c.Keys = set })
	code := func(key string) int { return ask(t, "GET", "http://"+r.public+"/cluster", "", "X-API-Key: "+key).code }
	if known, unknown, none := code(all), code("smk_unknown"), code(""); known != 200 || unknown != 503 || none != 401 {
		t.Errorf("a key of the file: %d, another one: %d, none: %d", known, unknown, none)
	}
	ctx, end := context.WithCancel(t.Context())
	var sharing sync.WaitGroup
	defer sharing.Wait()
	defer end()
	sharing.Go(func() { set.Share(ctx, &w.books, slog.New(slog.DiscardHandler)) })
	testwait.Eventually(t, "an unknown key is one", func() bool { return code("smk_unknown") == 401 })
}

// What is wrong with an order for a key is told.
func TestKeysThatCannotBeMade(t *testing.T) {
	t.Parallel()
	r := start(t, newWorld(), nil)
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
		if got := ask(t, "POST", "http://"+r.public+"/keys", row.body); got.code != row.status || !strings.Contains(got.body, row.code) {
			t.Errorf("%s: %d %s, want %d %s", row.body, got.code, got.body, row.status, row.code)
		}
	}
	if got := ask(t, "DELETE", "http://"+r.public+"/keys/b", ""); got.code != 404 {
		t.Errorf("one that there is not: %d", got.code)
	}
}

// Who looks for what has happened to one account reads no others' acts, however many there are.
func TestAuditOfOneCliente(t *testing.T) {
	t.Parallel()
	w := newWorld()
	for n := range 1000 {
		w.books.acts = append(w.books.acts, account.Act{Cliente: int64(n%100) + 1, Path: "/session/stop"})
	}
	r := start(t, w, nil)
	cursor, seen := "", 0
	for pages := 1; ; pages++ {
		var page struct {
			Acts []account.Act
			Next *string `json:"next_cursor"`
		}
		got := ask(t, "GET", "http://"+r.public+"/audit?limit=4&cursor="+cursor, "", cliente)
		if err := json.Unmarshal([]byte(got.body), &page); err != nil || len(page.Acts) > 4 || pages > 4 {
			t.Fatalf("%d %s, %v", got.code, got.body, err)
		}
		for _, act := range page.Acts {
			if seen++; act.Cliente != 51 {
				t.Errorf("an act on cliente %d", act.Cliente)
			}
		}
		if page.Next == nil {
			break
		}
		cursor = *page.Next
	}
	if seen != 10 {
		t.Errorf("%d acts, want 10", seen)
	}
}
