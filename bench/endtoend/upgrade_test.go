package endtoend_test

import (
	"encoding/base64"
	"encoding/json"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/samples"
	"session-manager/bench/testkit/testbin"
)

// Nodes of 03a8744c (schema 20) run beside new ones during an upgrade, and alone on the new schema after a rollback.
func TestUpgradeFrom03a8744c(t *testing.T) {
	testbin.Slow(t)
	archive := filepath.Join(t.TempDir(), "source.tar.gz")
	git := exec.Command("git", "-C", "../..", "archive", "--output", archive, "03a8744c", "cmd", "node", "ring", "router", "go.mod", "go.sum")
	if out, err := git.CombinedOutput(); err != nil {
		t.Skipf("this test needs the repository's history: %v, %s", err, out)
	}
	before, now := buildRelease(t, archive), filepath.Join(built.Dir(t), "session-manager")
	t.Run("a cluster under load", func(t *testing.T) { upgradeUnderLoad(t, before, now) })
	t.Run("one node with SQLite", func(t *testing.T) { upgradeOnSQLite(t, before, now) })
	for _, store := range []string{cluster.SQLite, cluster.Postgres} {
		t.Run("stored requests and files on "+store, func(t *testing.T) { upgradeWithStoredData(t, store, before, now) })
	}
}

// upgradeWithStoredData checks that idempotency keys, received files and poll secrets that the old release stored keep working after an
// upgrade and after a rollback. The new release rejects or corrects several of the requests, but their retries must still replay.
func upgradeWithStoredData(t *testing.T, store, before, now string) {
	w := beginWith(t, 1, cluster.Options{Nodes: 1, Embedded: true, Store: store, NodeArgs: []string{cluster.FilesPrivate}}, before)
	c, node := w.clientes[0], w.Nodes()[0]
	const pdf = "%PDF-1.4 hola\n%%EOF\n"
	received, err := w.Emulator.Write(within(t, soon), ana, phone.Writing{To: cluster.NumberOf(c), Type: "document",
		File: &phone.Attachment{Data: []byte(pdf), Filename: "x.pdf"}})
	w.must(err)
	w.took(c, received, soon)
	own := w.send(w.Client(), c, "hola").MessageID

	file := func(content, name string) object {
		return object{"data": base64.StdEncoding.EncodeToString([]byte(content)), "filename": name}
	}
	untyped := file(pdf, "Factura 001/2026")
	untyped["mimetype"] = "application/octet-stream"
	const card = "BEGIN:VCARD\nVERSION:2.1\nFN;CHARSET=UTF-8:Beto\nTEL;CELL:+5491100000002\nEND:VCARD"
	requests := map[string]struct {
		method, path string
		body         object
	}{
		"text":           {"POST", "/send", object{"to": ana, "message": "plain", "campaign": 7}},
		"scheduled-text": {"POST", "/send", object{"to": ana, "message": "later", "send_at": "2099-01-01T09:00:00Z"}},
		"untyped-file":   {"POST", "/send", object{"to": ana, "message": "see", "file": object{"url": w.from([]byte(pdf)) + "/a.pdf"}}},
		"document":       {"POST", "/send", object{"to": ana, "type": "document", "file": untyped}},
		"login-page":     {"POST", "/send", object{"to": ana, "type": "document", "file": file("<!DOCTYPE html><html></html>", "a.pdf")}},
		"voice":          {"POST", "/send", object{"to": ana, "type": "voice", "caption": "x", "file": file(string(samples.OggOpus(9, 0)), "")}},
		"forward":        {"POST", "/send", object{"to": ana, "type": "document", "file": object{"message_id": received}}},
		"location":       {"POST", "/send", object{"to": ana, "type": "location", "latitude": 1.5, "longitude": 2}},
		"card":           {"POST", "/send", object{"to": ana, "type": "contact", "contacts": []object{{"vcard": card}}}},
		"poll":           {"POST", "/send", object{"to": ana, "type": "poll", "poll": object{"name": "When?", "options": []string{"a", "b"}}}},
		"reply":          {"POST", "/send", object{"to": ana, "message": "@" + ana, "reply_to": received, "mentions": []string{ana}}},
		"reaction":       {"POST", "/messages/" + received + "/reaction", object{"chat": ana, "emoji": "ok thanks"}},
		"edit":           {"PUT", "/messages/" + own, object{"chat": ana, "message": "chau"}},
	}
	ids := make(map[string]string) // by idempotency key
	for round, program := range []string{before, now, before} {
		if round > 0 {
			_, err := node.Terminate(within(t, soon))
			w.must(err)
			node.Use(program)
			w.must(node.Start(within(t, soon)))
			_, err = w.Client().WaitReady(within(t, soon), c)
			w.must(err)
		}
		for key, r := range requests {
			id, replayed := w.askWithKey(node, r.method, r.path, key, r.body)
			if round == 0 {
				ids[key] = id
			} else if id != ids[key] || !replayed {
				t.Errorf("round %d: %s has the ID %s, want a replay of %s", round, key, id, ids[key])
			}
		}
		if got := w.ask(node, "GET", "/messages/"+received+"/media", c, nil, http.StatusOK, nil); got != pdf {
			t.Errorf("round %d: the received file is %q", round, got)
		}
		vote, err := w.Emulator.Vote(within(t, soon), ana, phone.Writing{To: cluster.NumberOf(c), ID: ids["poll"], Options: []string{"a"}})
		w.must(err)
		w.event(c, func(e *envelope) bool { return e.Event == "poll.vote" && e.Payload["id"] == vote })
	}
	w.clean(0)
}

// askWithKey sends a request of the first account with an Idempotency-Key, and expects it to succeed.
func (w *world) askWithKey(n *cluster.Node, method, path, key string, body object) (messageID string, replayed bool) {
	w.t.Helper()
	text, err := json.Marshal(body)
	w.must(err)
	request, err := http.NewRequestWithContext(within(w.t, soon), method, n.URL()+path, strings.NewReader(string(text)))
	w.must(err)
	request.Header.Set("X-Cliente-Id", w.clientes[0].String())
	request.Header.Set("Idempotency-Key", key)
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	w.must(err)
	defer response.Body.Close()
	text, err = io.ReadAll(response.Body)
	w.must(err)
	var sent struct {
		ID string `json:"message_id"`
	}
	if response.StatusCode != http.StatusOK || json.Unmarshal(text, &sent) != nil {
		w.t.Errorf("%s: %s, %s", key, response.Status, text)
	}
	return sent.ID, response.Header.Get("Idempotent-Replayed") == "true"
}
