package endtoend_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// longestText has the maximum number of characters, of 4 bytes each.
var longestText = strings.Repeat("😀", 65_536)

type storageInfo struct {
	Used  int64 `json:"used_bytes"`
	Limit int64 `json:"limit_bytes"`
	Full  bool  `json:"full"`
}

// startWithStorageLimit starts a cluster that allows 1 MB per account. Its account has a webhook for messages, at the path hook.
func startWithStorageLimit(t *testing.T, o cluster.Options, paused bool) (f *outboxFixture, hook string) {
	o.NodeArgs = []string{"--account-storage", "1MB", cluster.AllowPrivate}
	f = startCluster(t, 1, o).withOutbox()
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(receiver.Close)
	var created struct{ ID string }
	events := []string{"message", "message.sent"}
	f.call("POST", "/webhooks", object{"url": receiver.URL, "events": events, "paused": paused}, http.StatusCreated, &created)
	return f, "/webhooks/" + created.ID
}

func (f *outboxFixture) waitStorage(description string, match func(storageInfo) bool) {
	f.t.Helper()
	testwait.Eventually(f.t, description, func() bool {
		var got struct{ Storage storageInfo }
		f.call("GET", "/session", nil, http.StatusOK, &got)
		return match(got.Storage)
	})
}

func (f *outboxFixture) postText(path, key, text string) rawResponse {
	f.t.Helper()
	return f.post(f.node, path, f.marshal(textTo(f.ana, text)), "Idempotency-Key", key)
}

// sendWhenPossible retries a send until it succeeds. An account is full for a moment if it writes faster than its cursors are stored.
func (f *outboxFixture) sendWhenPossible(key, text string) (r rawResponse) {
	f.t.Helper()
	testwait.Eventually(f.t, "the send "+key, func() bool {
		r = f.postText("/send", key, text)
		return r.status == http.StatusOK
	})
	return r
}

// fill sends long texts until the account is full, for its owner and for f.node.
func (f *outboxFixture) fill() {
	f.t.Helper()
	n := 0
	testwait.Eventually(f.t, "a rejected send", func() bool {
		n++
		return f.postText("/send", fmt.Sprint("fill-", n), longestText).status == http.StatusTooManyRequests
	})
	f.waitStorage("a full account", func(s storageInfo) bool { return s.Full && s.Used >= s.Limit })
}

func (f *outboxFixture) wantStorageFull(r rawResponse) {
	f.t.Helper()
	if r.status != http.StatusTooManyRequests || r.header.Get("Retry-After") != "10" || !bytes.Contains(r.body, []byte("account's storage")) {
		f.t.Errorf("got %d %s with the headers %v, want ACCOUNT_STORAGE_FULL with Retry-After", r.status, r.body, r.header)
	}
}

func TestStorageLimitPrunesDeliveredEvents(t *testing.T) {
	t.Parallel()
	testbin.Slow(t)
	f, _ := startWithStorageLimit(t, cluster.Options{Nodes: 1, Embedded: true}, false)
	first := f.sendWhenPossible("first", longestText)
	f.waitStorage("two copies of the text", func(s storageInfo) bool { return s.Used > 524_000 && s.Used < 550_000 && s.Limit == 1_000_000 })
	for n := range 4 {
		f.sendWhenPossible(fmt.Sprint(n), longestText)
	}
	f.waitStorage("a pruned log", func(s storageInfo) bool { return s.Used <= s.Limit && f.countRows("expired") > 0 })

	request, err := http.NewRequestWithContext(waitCtx(t), "GET", f.node.URL()+"/events", nil)
	f.must(err)
	request.Header = http.Header{"X-Cliente-Id": {f.c.String()}, "Last-Event-Id": {"0-1.1"}}
	stream, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	f.must(err)
	defer stream.Body.Close()
	if stream.StatusCode != http.StatusGone {
		t.Errorf("a stream that resumes from the beginning: got %d, want 410", stream.StatusCode)
	}

	request.Header.Set("Last-Event-Id", "0")
	oldest, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	f.must(err)
	defer oldest.Body.Close()
	if oldest.StatusCode != http.StatusOK {
		t.Errorf("a stream from the oldest stored event: got %d, want 200", oldest.StatusCode)
	}

	if retry := f.postText("/send", "first", longestText); !bytes.Equal(retry.body, first.body) {
		t.Errorf("the retry got %s, want %s", retry.body, first.body)
	}
}

func TestFullAccountRejectsSendsButKeepsWorking(t *testing.T) {
	t.Parallel()
	f, hook := startWithStorageLimit(t, cluster.Options{Nodes: 1, Embedded: true}, true)
	first := f.sendWhenPossible("first", "before the limit")
	f.closeHours()
	queued := f.enqueue(textTo(f.ana, "queued"))
	f.fill()

	f.wantError("POST", "/send", textTo(f.ana, "new"), http.StatusTooManyRequests, "ACCOUNT_STORAGE_FULL")
	f.wantStorageFull(f.postText("/send", "new", "new"))
	f.wantStorageFull(f.postText("/outbox", "new", "new"))
	cloud := object{"messaging_product": "whatsapp", "to": f.ana, "type": "text", "text": object{"body": "new"}}
	f.wantStorageFull(f.post(f.node, "/v22.0/"+f.c.String()+"/messages", f.marshal(cloud), "Content-Type", "application/json"))
	if retry := f.postText("/send", "first", "before the limit"); !bytes.Equal(retry.body, first.body) {
		t.Errorf("the retry got %s, want %s", retry.body, first.body)
	}
	f.waitAcked(f.c, f.sendInbound(f.c, "still received"))
	f.openHours()
	f.waitItem(queued.ID, "sent")

	f.call("POST", hook+"/pause", object{"paused": false}, http.StatusOK, nil)
	f.waitStorage("room", func(s storageInfo) bool { return !s.Full })
	f.sendWhenPossible("new", "new")
}

func TestStorageLimitHoldsAfterAFailover(t *testing.T) {
	t.Parallel()
	testbin.Slow(t)
	f, hook := startWithStorageLimit(t, cluster.Options{Nodes: 2, Store: cluster.Postgres}, true)
	f.fill()
	f.wantStorageFull(f.postText("/outbox", "new", "new"))
	f.failOver()
	f.wantStorageFull(f.postText("/send", "new", "new"))
	f.call("DELETE", hook, nil, http.StatusNoContent, nil)
	f.sendWhenPossible("new", "new")
	f.waitStorage("usage within the limit", func(s storageInfo) bool { return s.Used <= s.Limit })
}
