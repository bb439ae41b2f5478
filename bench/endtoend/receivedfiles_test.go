package endtoend_test

import (
	"bytes"
	"database/sql"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

// Any node serves a received file after its event is pruned, and asks the phone for it after WhatsApp has deleted it.
// The sender's URL is never requested, and the sender's file name and type are harmless in a browser.
func TestReceivedFiles(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres, NodeArgs: []string{cluster.FilesPrivate, "--media-cache=0"}})
	c := f.accounts[0]
	senderServer := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf(
			"the sender's URL %s was requested", r.URL)
	}))
	t.Cleanup(senderServer.Close)
	content := bytes.Repeat([]byte("0123456789abcdef"), 5<<16) // 5 MiB, above the limit for other responses from WhatsApp
	id, err := f.Emulator.Write(waitCtx(t), f.ana, phone.SendRequest{To: cluster.NumberOf(c), Type: "document", File: &phone.Attachment{
		Data: content, URL: senderServer.URL + "/file", Filename: "../../x\"\r\nSet-Cookie: a=b", Mimetype: "text/html", Size: 3,
	}})
	f.must(err)
	f.waitAcked(c, id)
	incoming := f.waitEvent(c, func(e *envelope) bool { return e.Payload["id"] == id })
	path, _ := incoming.Payload["media"].(map[string]any)["url"].(string)
	testwait.Eventually(t, "the phone's copy", func() bool {
		inbox, err := f.Emulator.Inbox(waitCtx(t), cluster.NumberOf(c))
		f.must(err)
		return slices.ContainsFunc(inbox, func(m phone.Message) bool { return m.ID == id && m.File != nil })
	})
	db, err := sql.Open("pgx", f.Store.URL())
	f.must(err)
	defer db.Close()
	run := func(statement string, args ...any) {
		t.Helper()
		_, err := db.ExecContext(waitCtx(t), statement, args...)
		f.must(err)
	}

	get := func(n *cluster.Node, want int) http.Header {
		t.Helper()
		request, err := http.NewRequestWithContext(waitCtx(t), http.MethodGet, n.URL()+path, nil)
		f.must(err)
		request.Header.Set("X-Cliente-Id", c.String())
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Error(err)
			return nil
		}
		defer response.Body.Close()
		var got bytes.Buffer
		if _, err := got.ReadFrom(response.Body); err != nil || response.StatusCode != want || want == http.StatusOK &&
			!bytes.Equal(got.Bytes(), content) {
			t.Errorf("got status %d with %d bytes, want %d: %.300q, %v", response.StatusCode, got.Len(), want, got.Bytes(), err)
		}
		return response.Header
	}
	run("UPDATE files SET id = 'another'") // as if an older release had received it
	get(f.Nodes()[0], http.StatusOK)
	run("UPDATE files SET id = $1", id)
	run("DELETE FROM events") // as if they had been pruned
	for _, n := range f.Nodes() {
		header := get(n, http.StatusOK)
		if disposition := header.Get("Content-Disposition"); header.Get("Set-Cookie") != "" || !strings.HasPrefix(disposition, "attachment") ||
			strings.Contains(disposition, "/") ||
			header.Get("X-Content-Type-Options") != "nosniff" {
			t.Errorf("unsafe response headers: %v", header)
		}
	}

	dropMedia := func() {
		t.Helper()
		_, err := f.Emulator.DropMedia(waitCtx(t), "")
		f.must(err)
	}
	reuploadRequests := func() (n int) {
		events, err := f.Emulator.Events(waitCtx(t), 0)
		f.must(err)
		for _, e := range events {
			if e.Kind == referee.KindReceipt && e.ID == id && e.Detail == "server-error" {
				n++
			}
		}
		return n
	}
	dropMedia()
	number := cluster.NumberOf(c)
	f.must(f.Emulator.SetReuploadPolicy(waitCtx(t), number, phone.ReuploadPolicy{Available: proto.Bool(false)}))
	var wg sync.WaitGroup
	for i := range 10 {
		wg.Go(func() { get(f.Nodes()[i%2], http.StatusOK) })
	}
	testwait.Eventually(t, "the reupload request", func() bool { return reuploadRequests() > 0 })
	f.must(f.Emulator.SetReuploadPolicy(waitCtx(t), number, phone.ReuploadPolicy{}))
	wg.Wait()
	if n := reuploadRequests(); n != 1 {
		t.Errorf("ten concurrent downloads caused %d reupload requests, want 1", n)
	}

	f.must(f.Client().Command(waitCtx(t), "POST", "/session/logout", c))
	for _, n := range f.Nodes() {
		get(n, http.StatusOK)
	}
	dropMedia()
	for _, n := range f.Nodes() {
		get(n, http.StatusGone)
	}
	f.wantNoViolations(0)
}
