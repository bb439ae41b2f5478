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

// A file can be had from any node after its event is gone, and from the phone after WhatsApp has deleted it. The
// sender's URL is never requested, and the sender's file name and type are harmless in a browser.
func TestReceivedFiles(t *testing.T) {
	t.Parallel()
	w := begin(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres, NodeArgs: []string{cluster.FilesPrivate, "--media-cache=0"}})
	c := w.clientes[0]
	strange := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { t.Errorf("%s was fetched", r.URL) }))
	t.Cleanup(strange.Close)
	content := bytes.Repeat([]byte("0123456789abcdef"), 5<<16) // 5 MiB, more than other answers of WhatsApp's may have
	id, err := w.Emulator.Write(waitCtx(t), w.ana, phone.Writing{To: cluster.NumberOf(c), Type: "document", File: &phone.Attachment{
		Data: content, URL: strange.URL + "/file", Filename: "../../x\"\r\nSet-Cookie: a=b", Mimetype: "text/html", Size: 3,
	}})
	w.must(err)
	w.took(c, id)
	came := w.event(c, func(e *envelope) bool { return e.Payload["id"] == id })
	at, _ := came.Payload["media"].(map[string]any)["url"].(string)
	testwait.Eventually(t, "the phone's copy", func() bool {
		inbox, err := w.Emulator.Inbox(waitCtx(t), cluster.NumberOf(c))
		w.must(err)
		return slices.ContainsFunc(inbox, func(m phone.Message) bool { return m.ID == id && m.File != nil })
	})
	db, err := sql.Open("pgx", w.Store.URL())
	w.must(err)
	defer db.Close()
	run := func(statement string, args ...any) {
		t.Helper()
		_, err := db.ExecContext(waitCtx(t), statement, args...)
		w.must(err)
	}

	get := func(n *cluster.Node, want int) http.Header {
		t.Helper()
		request, err := http.NewRequestWithContext(waitCtx(t), http.MethodGet, n.URL()+at, nil)
		w.must(err)
		request.Header.Set("X-Cliente-Id", c.String())
		answer, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Error(err)
			return nil
		}
		defer answer.Body.Close()
		var got bytes.Buffer
		if _, err := got.ReadFrom(answer.Body); err != nil || answer.StatusCode != want || want == http.StatusOK &&
			!bytes.Equal(got.Bytes(), content) {
			t.Errorf("%d with %d bytes, want %d: %.300q, %v", answer.StatusCode, got.Len(), want, got.Bytes(), err)
		}
		return answer.Header
	}
	run("UPDATE files SET id = 'another'") // as if a node of the release before had received it
	get(w.Nodes()[0], http.StatusOK)
	run("UPDATE files SET id = $1", id)
	run("DELETE FROM events") // as after a week
	for _, n := range w.Nodes() {
		head := get(n, http.StatusOK)
		if use := head.Get("Content-Disposition"); head.Get("Set-Cookie") != "" || !strings.HasPrefix(use, "attachment") ||
			strings.Contains(use, "/") ||
			head.Get("X-Content-Type-Options") != "nosniff" {
			t.Errorf("%v", head)
		}
	}

	gone := func() {
		t.Helper()
		_, err := w.Emulator.DropMedia(waitCtx(t), "")
		w.must(err)
	}
	asked := func() (n int) {
		events, err := w.Emulator.Events(waitCtx(t), 0)
		w.must(err)
		for _, e := range events {
			if e.Kind == referee.KindReceipt && e.ID == id && e.Detail == "server-error" {
				n++
			}
		}
		return n
	}
	gone()
	number := cluster.NumberOf(c)
	w.must(w.Emulator.SetReuploads(waitCtx(t), number, phone.Reuploads{Available: proto.Bool(false)}))
	var all sync.WaitGroup
	for i := range 10 {
		all.Go(func() { get(w.Nodes()[i%2], http.StatusOK) })
	}
	testwait.Eventually(t, "the phone is asked", func() bool { return asked() > 0 })
	w.must(w.Emulator.SetReuploads(waitCtx(t), number, phone.Reuploads{}))
	all.Wait()
	if n := asked(); n != 1 {
		t.Errorf("ten callers: the phone was asked %d times", n)
	}

	w.must(w.Client().Order(waitCtx(t), "POST", "/session/logout", c))
	for _, n := range w.Nodes() {
		get(n, http.StatusOK)
	}
	gone()
	for _, n := range w.Nodes() {
		get(n, http.StatusGone)
	}
	w.clean(0)
}
