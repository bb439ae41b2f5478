package endtoend_test

import (
	"encoding/json"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// upgradeWithKeys checks that API keys keep their chats, in the database and in the key file, and that a request for a link token replays.
func upgradeWithKeys(t *testing.T, store, previous, current string) {
	const allowed = "5491100000001"
	file := filepath.Join(t.TempDir(), "keys")
	makeKey := func(program, name string, flags ...string) string {
		out, err := exec.Command(program, append([]string{"keys", "make", "--file", file, "--name", name}, flags...)...).CombinedOutput()
		if err != nil {
			t.Fatalf("keys make: %v\n%s", err, out)
		}
		return strings.TrimSpace(string(out))
	}

	// Each program rewrites the file after the other has added a limited key.
	limited := []string{
		makeKey(previous, "old", "--clientes", "51", "--chats", allowed),
		makeKey(current, "new", "--clientes", "51", "--chats", allowed),
	}
	operator := makeKey(previous, "ops", "--clientes", "*,operator")

	options := cluster.Options{Nodes: 1, Store: store, Program: previous, NodeArgs: []string{"--api-keys-file", file}}
	f := &fixture{Cluster: startPrivate(t, options), t: t, accounts: []ownership.Cliente{51}}
	n := f.Nodes()[0]

	body := object{"name": n.Name(), "clientes": "51", "chats": []string{allowed}}
	response, text := f.roundTrip(n, operator, keyedRequest{"", "POST", "/keys", body})
	var created struct{ Key string }
	if response.StatusCode != http.StatusCreated || json.Unmarshal(text, &created) != nil {
		t.Fatalf("POST /keys: %s %s", response.Status, text)
	}
	limited = append(limited, created.Key)

	link := keyedRequest{n.Name(), "POST", "/session/link", object{"expires_in_seconds": 600}}
	_, first := f.roundTrip(n, operator, link)

	f.switchProgram(n, current)
	response, again := f.roundTrip(n, operator, link)
	if response.StatusCode != http.StatusCreated || string(again) != string(first) {
		t.Errorf("POST /session/link: got %s %s, want a replay of %s", response.Status, again, first)
	}

	for i, key := range limited {
		testwait.Eventually(t, n.Name()+" to know the key's chats", func() bool {
			_, text := f.roundTrip(n, key, keyedRequest{"", "GET", "/key", nil})
			return strings.Contains(string(text), allowed)
		})

		response, text := f.roundTrip(n, key, keyedRequest{"", "POST", "/send", textTo("5491100000002", "hola")})
		if response.StatusCode != http.StatusForbidden {
			t.Errorf("key %d at %s: a message to another chat got %s %s, want 403", i, n.Name(), response.Status, text)
		}
	}
}
