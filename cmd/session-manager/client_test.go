package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"image"
	"image/png"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"session-manager/node/lib/testwait"
)

func writeFile(t *testing.T, name, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// fakeNode returns the URL of a server that runs handler until the test ends.
func fakeNode(t *testing.T, handler http.HandlerFunc) string {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}

// expectOutput runs a command against the node at url, and checks its exit code and that its output matches pattern.
func expectOutput(t *testing.T, url string, code int, pattern string, args ...string) string {
	t.Helper()
	got, text := runCombined(append(args, "--url", url)...)
	if got != code || !regexp.MustCompile(pattern).MatchString(text) {
		t.Errorf("%v: exit code %d, want %d and output that matches %s:\n%s", args, got, code, pattern, text)
	}
	return text
}

func TestCommandsManageAnAccount(t *testing.T) {
	t.Parallel()
	in := install(t)
	node := in.serve(t)
	shell := func(line string) {
		t.Helper()
		if out, err := in.shell(t, line).CombinedOutput(); err != nil || strings.Contains(string(out), `"error"`) {
			t.Fatalf("%s: %v\n%s", line, err, out)
		}
	}
	expect := func(code int, pattern string, args ...string) string {
		t.Helper()
		return expectOutput(t, node.url, code, pattern, args...)
	}
	eventually := func(pattern string, args ...string) { // reads may lag behind a change
		t.Helper()
		testwait.Eventually(t, pattern, func() bool {
			_, text := runCombined(append(args, "--url", node.url)...)
			return regexp.MustCompile(pattern).MatchString(text)
		})
	}
	expect(0, `^\[\]\n$`, "accounts", "list", "--json")
	expect(1, `HTTP 404 SESSION_NOT_FOUND`, "accounts", "show", "51")
	shell(node.examples[0])
	shell(`curl -sS -X PATCH -H 'X-Cliente-Id: 51' ` + node.url + `/session/settings -d '{"label":"Front desk"}'`)
	eventually(`\n51 +Front desk +READY +5491100000051 +Account 51 +n1\n`, "accounts", "list", "--state", "ready", "--owner", "n1")
	expect(0, `No accounts found`, "accounts", "list", "--state", "ERROR")
	expect(0, `Phone: +5491100000051\n`, "accounts", "show", "51")
	expect(0, `"cliente_id": 51`, "accounts", "show", "51", "--json")
	expect(0, `^\{\n  "nodes": \[`, "status", "--json")
	eventually(`\nSurvives the loss of a machine: no\n  - This is a single node`, "status")

	var picture bytes.Buffer
	if err := png.Encode(&picture, image.NewGray(image.Rect(0, 0, 8, 8))); err != nil {
		t.Fatal(err)
	}
	photo, notes := writeFile(t, "photo", picture.String()), writeFile(t, "notes.txt", "Some notes")
	first := expect(0, `^Sent message \w+\n$`, "send", "51", contactPhone, "once", "--idempotency-key", "k")
	expect(0, first, "send", "51", contactPhone, "once", "--idempotency-key", "k")
	expect(0, `"message_id": "\w+"`, "send", "51", contactPhone, "A photo", "--file", photo, "--json")
	expect(0, `Sent`, "send", "51", contactPhone, "Notes", "--file", notes)
	expect(0, `Sent`, "send", "51", contactPhone, "Original", "--file", photo, "--type", "document")
	expect(1, `MEDIA_UNSUPPORTED`, "send", "51", contactPhone, "--file", notes, "--type", "image")
	expect(0, `: once\n.*: \[image\] A photo\n.*: \[document\] Notes\n.*: \[document\] Original\n$`,
		"events", "51", "--after", "0", "--types", "message.sent", "--count", "4")

	shell(fmt.Sprintf(`curl -sS -H 'X-Cliente-Id: 51' %s/webhooks -d '{"url":"http://%s/","events":["call.ended"]}'`,
		node.url, freeAddress(t)))
	eventually(`\nwh_\w+ +51 +active +\d+ +0 +call.ended +http://`, "webhooks", "list", "51")
	expect(0, `No webhooks found`, "webhooks", "list")

	expect(0, `^Stopped account 51\.`, "accounts", "stop", "51")
	eventually(`\(stopped\)`, "accounts", "list")
	expect(1, `SESSION_STOPPED[^.]*\n$`, "send", "51", contactPhone, "Hello")
	expect(0, `^Started account 51\.`, "accounts", "start", "51")
	eventually(`State: +READY\n`, "accounts", "show", "51")
	expect(0, `^Unlinked account 51`, "accounts", "logout", "51", "--yes")
	eventually(`Last phone: +5491100000051`, "accounts", "show", "51")
}

func TestAccountsShowPrintsTheStorage(t *testing.T) {
	for storage, pattern := range map[string]string{
		`{"used_bytes": 1043210, "limit_bytes": 1000000, "full": true}`: `Storage: +1\.04 MB of 1 MB \(full; sends are rejected\)\n`,
		`{"used_bytes": 0, "limit_bytes": 500000000}`:                   `Storage: +0 B of 500 MB\n`,
		`{"used_bytes": 2500, "limit_bytes": null}`:                     `Storage: +2\.5 kB\n`,
		`{"used_bytes": null, "limit_bytes": 1000000}`:                  `Storage: +not measured yet \(the limit is 1 MB\)\n`,
		`{"used_bytes": null, "limit_bytes": null}`:                     `Queued sends: +0\n$`,
	} {
		url := fakeNode(t, func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"cliente_id": 51, "storage": %s}`, storage)
		})
		expectOutput(t, url, 0, pattern, "accounts", "show", "51")
	}
}

func TestListsFollowTheCursor(t *testing.T) {
	t.Parallel()
	url := fakeNode(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("X-API-Key") != "smk_x" || r.FormValue("state") != "READY" {
			t.Errorf("%s: %v", r.URL, r.Header)
		}
		fmt.Fprint(w, map[string]string{
			"":    `{"sessions":[{"cliente_id":51,"label":"Front\ndesk","state":"READY"}],"next_cursor":"a+b"}`,
			"a+b": `{"sessions":[{"cliente_id":9007199254740991,"label":null,"state":"READY","new":1}],"next_cursor":null}`,
		}[r.FormValue("cursor")])
	})
	args := []string{"accounts", "list", "--state", "READY", "--key-file", writeFile(t, "key", "smk_x\n")}
	expectOutput(t, url, 0, `^ACCOUNT +LABEL .*\n51 +Front desk +READY .*\n9007199254740991 +- +READY .*\n$`, args...)
	var all []json.RawMessage
	text := expectOutput(t, url, 0, `(?s)9007199254740991.*"new": 1`, append(args, "--json")...)
	if err := json.Unmarshal([]byte(text), &all); err != nil || len(all) != 2 {
		t.Errorf("got %d accounts, %v; want one array of 2", len(all), err)
	}
}

func TestErrorResponsesAreReported(t *testing.T) {
	t.Parallel()
	for status, want := range map[int]string{
		401: `SESSION_MANAGER_API_KEY\n$`,
		409: `^session-manager: The reason \(HTTP 409 CODE, request r1\)\n$`,
		504: `may have been sent.* --idempotency-key cli-\w+\n$`,
	} {
		url := fakeNode(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("X-Request-Id", "r1")
			w.WriteHeader(status)
			fmt.Fprint(w, `{"error":true,"code":"CODE","message":"The reason"}`)
		})
		expectOutput(t, url, 1, want, "send", "51", contactPhone, "Hello")
		expectOutput(t, url, 1, "The reason", "events")
		expectOutput(t, url, 1, "The reason", "webhooks", "list", "--json")
	}
}

// Other commands have flags named --file and --yes, whose settings must not apply to send and logout.
func TestMistakesSendNoRequest(t *testing.T) {
	url := fakeNode(t, func(_ http.ResponseWriter, r *http.Request) { t.Errorf("unexpected request for %s", r.URL) })
	file := writeFile(t, "keys", "not for sending")
	t.Setenv("SESSION_MANAGER_FILE", file)
	t.Setenv("SESSION_MANAGER_YES", "true")
	config := writeFile(t, "config.yaml", fmt.Sprintf("file: %q\n\"yes\": true\n", file))
	for want, args := range map[string][]string{
		"unlinks account 51 .* --yes": {"accounts", "logout", "51"},
		"not an account ID":           {"accounts", "stop", "0"},
		"not valid UTF-8":             {"send", "51", contactPhone, "a\xf1o"},
		"nothing to send":             {"send", "51", contactPhone},
		"requires --file":             {"send", "51", contactPhone, "Hello", "--type", "image"},
		"no such file":                {"send", "51", contactPhone, "--file", file + ".missing"},
		"not a regular file":          {"send", "51", contactPhone, "--file", t.TempDir()},
		"empty":                       {"send", "51", contactPhone, "--file", writeFile(t, "none", "")},
	} {
		expectOutput(t, url, 2, want, append(args, "--config", config)...)
	}
}

func TestEventsResumeAfterTheLastCompleteEvent(t *testing.T) {
	t.Parallel()
	event := func(n int) string {
		return fmt.Sprintf("id: p%d\nevent: message\n"+
			`data: {"id":"evt_%[1]d","event":"message","cliente_id":51,"payload":{"phone":"1","type":"text","text":"text\u001b\n%[1]d"}}`+"\n\n", n)
	}
	steps := []struct {
		lastEventID string
		status      int
		body        string
	}{
		{"", 200, "retry: 250\nid: p0\n\n"},
		{"p0", 200, event(1) + ": comment\n\n" + strings.TrimSuffix(event(2), "\n")},
		{"p1", 503, ""},
		{"p1", 200, event(1) + event(2)},
		{"p2", 410, `{"code":"EVENTS_EXPIRED"}`},
	}
	var requests atomic.Int32
	url := fakeNode(t, func(w http.ResponseWriter, r *http.Request) {
		step := steps[min(int(requests.Add(1)), len(steps))-1]
		if got := r.Header.Get("Last-Event-ID"); got != step.lastEventID {
			t.Errorf("got Last-Event-ID %q, want %q", got, step.lastEventID)
		}
		w.Header().Set("Content-Type", "text/event-stream")
		w.WriteHeader(step.status)
		fmt.Fprint(w, step.body)
	})
	var out, errOut bytes.Buffer
	code := run([]string{"events", "--url", url}, &out, &errOut)
	want := "  51  message         from 1: text 1\n  51  message         from 1: text 2\n"
	if code != 1 || out.String() != want || !strings.Contains(errOut.String(), "EVENTS_EXPIRED") {
		t.Errorf("exit code %d, output %q, want %q; %s", code, out.String(), want, errOut.String())
	}
	requests.Store(1)
	expectOutput(t, url, 0, `^\{"id":"evt_1".*\}\n$`, "events", "--json", "--after", "p0", "--count", "1")
}

func TestSummaryOfSentMessageNamesItsKey(t *testing.T) {
	got := summarize("message.sent", []byte(`{"chat":"5491100000001@s.whatsapp.net","type":"text","text":"Hi","sent_by":"shop"}`))
	if want := "to 5491100000001 by shop: Hi"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
