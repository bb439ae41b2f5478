package router

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/router/keys"
)

func TestKeyIsCreatedAndListedWithItsChats(t *testing.T) {
	t.Parallel()
	url := "http://" + start(t, newFixture(), func(c *Config) { c.Chat = parseChat }).public + "/keys"
	for name, row := range map[string]struct{ fields, want string }{
		"default": {`"chats":["7@lid"," 5491100000001","5491100000001@s.whatsapp.net"]`,
			`"scopes":"read,send","chats":["5491100000001@s.whatsapp.net","7@lid"]`},
		"reader":    {`"chats":["1@g.us"],"scopes":["read"]`, `"scopes":"read","chats":["1@g.us"]`},
		"unlimited": {`"chats":null`, `"scopes":"read,send,control,webhooks","chats":null`},
	} {
		prefix := `{"name":"` + name + `","clientes":"51",`
		if got := fetch(t, "POST", url, prefix+row.fields+"}"); got.code != 201 || !strings.HasPrefix(got.body, prefix+row.want) {
			t.Errorf("%s: got %d %s, want 201 with %s", name, got.code, got.body, row.want)
		}
		if got := fetch(t, "GET", url, ""); !strings.Contains(got.body, prefix+row.want) {
			t.Errorf("%s: the list is %s, want %s", name, got.body, row.want)
		}
	}
}

func TestKeyWithInvalidChatsIsNotCreated(t *testing.T) {
	t.Parallel()
	url := "http://" + start(t, newFixture(), func(c *Config) { c.Chat = parseChat }).public + "/keys"
	for fields, want := range map[string]string{
		`"chats":[]`:              "the list of chats is empty",
		`"chats":""`:              "must be a list",
		`"chats":[true]`:          "must be a list in which each item is a string",
		`"chats":[null]`:          "chats: ",
		`"chats":["7@lid","Ana"]`: "Ana",
		`"chats":["7@lid,8@lid"]`: "7@lid,8@lid",
		`"chats":["7@lid"],"scopes":"read,webhooks"`:                         "only the scopes read and send, not webhooks",
		`"chats":[` + strings.Repeat(`"7@lid",`, keys.MaxChats) + `"7@lid"]`: "at most 200 chats",
	} {
		got := fetch(t, "POST", url, `{"name":"bot","clientes":"51",`+fields+"}")
		if got.code != 400 || !strings.Contains(got.body, "INVALID_REQUEST") || !strings.Contains(got.body, want) {
			t.Errorf("%.60s: got %d %s, want 400 with %q", fields, got.code, got.body, want)
		}
	}
	if got := fetch(t, "GET", url, ""); strings.Contains(got.body, "bot") {
		t.Errorf("a key was created: %s", got.body)
	}
}

// A stream would otherwise keep delivering the chats that its key has lost.
func TestLimitingAKeyToChatsEndsItsStreams(t *testing.T) {
	t.Parallel()
	set, _, _ := withKeys(t)
	key, err := keys.CreateWith(set.Path(), keys.Grant{Name: "screen", All: true, Scopes: keys.Read})
	if err == nil {
		set, err = keys.Open(set.Path())
	}
	if err != nil {
		t.Fatal(err)
	}
	node := startOwner(t, func(c *Config) { c.Keys = set })
	node.fixture.events.own(t)
	ctx, cancel := context.WithCancel(t.Context())
	var watcher sync.WaitGroup
	watcher.Go(func() { set.Watch(ctx, time.Millisecond, slog.New(slog.DiscardHandler)) })
	defer watcher.Wait()
	defer cancel()

	stream := listen(t, node.public, cliente, "X-API-Key: "+key)
	if err := replaceInFile(set.Path(), " read\n", " read 7@lid\n"); err != nil {
		t.Fatal(err)
	}
	if got := stream.next(); got != "" {
		t.Errorf("got %q, want the end of the stream", got)
	}
	if got := fetch(t, "GET", "http://"+node.public+"/key", "", "X-API-Key: "+key); !strings.Contains(got.body, `"chats":["7@lid"]`) {
		t.Errorf("GET /key doesn't show the chats: %d %s", got.code, got.body)
	}
}
