package endtoend_test

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// A node of 03a8744c can't enforce a key's chats, so it must reject the key instead of treating it as unlimited.
func TestChatLimitedKeyIsRejectedBy03a8744c(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	previous, current := buildRelease(t, "03a8744c"), filepath.Join(built.Dir(t), "session-manager")
	file := filepath.Join(t.TempDir(), "keys")
	makeKey := func(program, name string, flags ...string) (string, error) {
		out, err := exec.Command(program, append([]string{"keys", "make", "--file", file, "--name", name}, flags...)...).CombinedOutput()
		return strings.TrimSpace(string(out)), err
	}
	operator, err := makeKey(current, "ops", "--clientes", "*,operator")
	if err != nil {
		t.Fatal(operator, err)
	}
	options := cluster.Options{Nodes: 2, Store: cluster.Postgres, Program: previous, NodeArgs: []string{"--api-keys-file", file}}
	f := &fixture{Cluster: startPrivate(t, options), t: t}
	old, upgraded := f.Nodes()[0], f.Nodes()[1]
	f.switchProgram(upgraded, current)

	// The responses of the old node don't match today's OpenAPI document, so this doesn't use doAs.
	do := func(n *cluster.Node, key, method, path, body string) (int, []byte) {
		request, err := http.NewRequestWithContext(waitCtx(t), method, n.URL()+path, strings.NewReader(body))
		f.must(err)
		request.Close = true
		request.Header.Set("X-API-Key", key)
		response, err := http.DefaultClient.Do(request)
		f.must(err)
		defer response.Body.Close()
		text, err := io.ReadAll(response.Body)
		f.must(err)
		return response.StatusCode, text
	}
	create := func(body string) string {
		var created struct{ Key string }
		status, text := do(upgraded, operator, "POST", "/keys", body)
		if status != http.StatusCreated || json.Unmarshal(text, &created) != nil {
			t.Fatalf("POST /keys: %d %s", status, text)
		}
		return created.Key
	}
	statusAt := func(n *cluster.Node, key string) int {
		status, _ := do(n, key, "GET", "/key", "")
		return status
	}
	wantOnlyAtUpgraded := func(key string) {
		t.Helper()
		testwait.Eventually(t, "the upgraded node to accept the key", func() bool { return statusAt(upgraded, key) == http.StatusOK })
		if status := statusAt(old, key); status != http.StatusUnauthorized {
			t.Errorf("the old node responds to the limited key with %d, want 401", status)
		}
	}

	const body = `{"name":"bot","clientes":"51","chats":["5491100000001"]}`
	limited := create(body)
	// Once the old node accepts a later key, it has also read the limited one.
	later := create(`{"name":"shop","clientes":"51"}`)
	testwait.Eventually(t, "the old node to accept an unlimited key", func() bool { return statusAt(old, later) == http.StatusOK })
	wantOnlyAtUpgraded(limited)
	if status, text := do(old, operator, "POST", "/keys", body); status != http.StatusBadRequest {
		t.Errorf("the old node responds to chats with %d %s, want 400", status, text)
	}
	if status, text := do(old, operator, "DELETE", "/keys/bot", ""); status != http.StatusNoContent {
		t.Errorf("the old node responds to the revocation with %d %s, want 204", status, text)
	}

	inFile, err := makeKey(current, "filed", "--clientes", "51", "--chats", "5491100000001")
	f.must(err)
	testwait.Eventually(t, "the old node to reject the file", func() bool { return strings.Contains(old.Log(), "malformed keys file") })
	wantOnlyAtUpgraded(inFile)

	// The old program must not rewrite the file without the chats.
	before, err := os.ReadFile(file)
	f.must(err)
	out, makeErr := makeKey(previous, "another", "--clientes", "51")
	after, err := os.ReadFile(file)
	f.must(err)
	if makeErr == nil || string(after) != string(before) {
		t.Errorf("the old program printed %q, and the file is now\n%s", out, after)
	}
}
