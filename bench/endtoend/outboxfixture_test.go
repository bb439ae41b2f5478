package endtoend_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// outboxFixture is a fixture for the outbox and the sending rules of its first account.
type outboxFixture struct {
	*fixture
	c    ownership.Cliente
	node *cluster.Node // receives the requests; it isn't the owner, unless it is the only node
}

// withOutbox turns off the outbox's pace, so that items leave without delay.
func (f *fixture) withOutbox() *outboxFixture {
	f.t.Helper()
	o := &outboxFixture{fixture: f, c: f.accounts[0], node: f.Nodes()[0]}
	if len(f.Nodes()) > 1 {
		o.node = f.nonOwner(o.c)
	}
	o.set(settings{"outbox_pace_ms": 0})
	return o
}

// onBothDatabases runs a test in the shared Postgres cluster and on the shared single node.
func onBothDatabases(t *testing.T, test func(*testing.T, *outboxFixture)) {
	runShared(t, cluster.Postgres, test)
	runShared(t, singleNode, test)
}

// onPostgres is like onBothDatabases, but leaves the single node to make test-all.
func onPostgres(t *testing.T, test func(*testing.T, *outboxFixture)) {
	runShared(t, cluster.Postgres, test)
	if testbin.All() {
		runShared(t, singleNode, test)
	}
}

func runShared(t *testing.T, name string, test func(*testing.T, *outboxFixture)) {
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		test(t, joinShared(t, name, 1).withOutbox())
	})
}

func (f *outboxFixture) set(s settings) {
	f.t.Helper()
	f.patchSettings(f.node, f.c, s)
}

// call sends a request for the account, checks the status, and decodes the response into out unless out is nil.
func (f *outboxFixture) call(method, path string, body any, want int, out any) string {
	f.t.Helper()
	return f.mustDo(f.node, method, path, f.c, body, want, out)
}

// wantError checks that a request fails with a status and a code.
func (f *outboxFixture) wantError(method, path string, body any, status int, code string) {
	f.t.Helper()
	var got struct{ Code string }
	if response := f.call(method, path, body, status, &got); got.Code != code {
		f.t.Errorf("%s %s: got %s, want %s", method, path, response, code)
	}
}

// textTo returns the body of a text message, with optional further fields.
func textTo(to, text string, fields ...object) object {
	body := object{"to": to, "message": text}
	for _, more := range fields {
		maps.Copy(body, more)
	}
	return body
}

// nextWeek returns the field that schedules an item far beyond the end of the test.
func nextWeek() object { return object{"send_at": time.Now().Add(7 * 24 * time.Hour)} }

// withoutNine returns the other national form of an Argentine mobile number.
func withoutNine(number string) string { return "54" + number[3:] }

// hoursFromNow returns sending hours that open and close at the given offsets from now, in a time zone other than UTC.
func hoursFromNow(from, to time.Duration) object {
	now := nowInArgentina()
	return object{"from": now.Add(from).Format("15:04"), "to": now.Add(to).Format("15:04"), "timezone": "America/Argentina/Buenos_Aires"}
}

func closedHours() object { return hoursFromNow(2*time.Hour, 3*time.Hour) }

func nowInArgentina() time.Time { return time.Now().In(time.FixedZone("", -3*60*60)) }

// closeHours keeps the outbox from sending until openHours is called.
func (f *outboxFixture) closeHours() {
	f.t.Helper()
	f.set(settings{"sending_hours": closedHours()})
}

func (f *outboxFixture) openHours() {
	f.t.Helper()
	f.set(settings{"sending_hours": nil})
}

func (f *outboxFixture) enqueue(body object) (item cluster.OutboxItem) {
	f.t.Helper()
	f.call("POST", "/outbox", body, http.StatusAccepted, &item)
	return item
}

// enqueueExpiring adds a text that expires soon. On a stalled machine the time may pass before a node sees it, so a rejected request is
// repeated with a later time.
func (f *outboxFixture) enqueueExpiring(to, text, tag string) cluster.OutboxItem {
	f.t.Helper()
	for ttl := 500 * time.Millisecond; ; ttl *= 2 {
		m := cluster.OutboxMessage{To: to, Text: text, Tag: tag, ExpiresAt: time.Now().Add(ttl)}
		item, err := f.node.Client().Enqueue(waitCtx(f.t), f.c, m)
		if !hasStatus(err, http.StatusBadRequest) || time.Now().Before(m.ExpiresAt) {
			f.must(err)
			return item
		}
	}
}

// rawResponse is the response to post.
type rawResponse struct {
	status int
	header http.Header
	body   []byte
}

// post sends a POST request with the given header names and values.
func (f *outboxFixture) post(n *cluster.Node, path string, body []byte, header ...string) rawResponse {
	f.t.Helper()
	request, err := http.NewRequestWithContext(waitCtx(f.t), "POST", n.URL()+path, bytes.NewReader(body))
	f.must(err)
	request.Close = true
	request.Header.Set("X-Cliente-Id", f.c.String())
	for pair := range slices.Chunk(header, 2) {
		request.Header.Set(pair[0], pair[1])
	}
	response, err := http.DefaultClient.Do(request)
	f.must(err)
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	f.must(err)
	return rawResponse{response.StatusCode, response.Header, content}
}

func (f *outboxFixture) marshal(body object) []byte {
	f.t.Helper()
	text, err := json.Marshal(body)
	f.must(err)
	return text
}

// upload posts a multipart form to the outbox. Several files go into parts named files, as for an album.
func (f *outboxFixture) upload(n *cluster.Node, key string, fields map[string]string, files ...[]byte) rawResponse {
	f.t.Helper()
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	for name, value := range fields {
		f.must(form.WriteField(name, value))
	}
	name := "file"
	if len(files) > 1 {
		name = "files"
	}
	for _, file := range files {
		part, err := form.CreateFormFile(name, "upload.bin")
		f.must(err)
		_, err = part.Write(file)
		f.must(err)
	}
	f.must(form.Close())
	return f.post(n, "/outbox", body.Bytes(), "Content-Type", form.FormDataContentType(), "Idempotency-Key", key)
}

// accepted checks that a response has the status 202, and returns its item.
func (f *outboxFixture) accepted(r rawResponse) (item cluster.OutboxItem) {
	f.t.Helper()
	if r.status != http.StatusAccepted {
		f.t.Fatalf("got %d %s, want 202", r.status, r.body)
	}
	f.must(json.Unmarshal(r.body, &item))
	return item
}

func (f *outboxFixture) item(id string) (item cluster.OutboxItem) {
	f.t.Helper()
	f.call("GET", "/outbox/"+id, nil, http.StatusOK, &item)
	return item
}

// summarize returns an item's state, followed by what it waits for and its error code if it has them, such as "queued pace".
func summarize(item cluster.OutboxItem) string {
	summary := item.State + " " + item.WaitingFor
	if item.Error != nil {
		summary += " " + item.Error.Code
	}
	return strings.Join(strings.Fields(summary), " ")
}

// waitItem waits until an item's summary starts with want. It fails as soon as the item has finished in another way.
func (f *outboxFixture) waitItem(id, want string) cluster.OutboxItem {
	f.t.Helper()
	item := f.waitItemVia(f.node.Client(), id, want)
	f.item(id) // validates the response against the OpenAPI document
	return item
}

// waitItemVia is like waitItem, but uses the given client, which may have an API key.
func (f *outboxFixture) waitItemVia(client *cluster.Client, id, want string) (item cluster.OutboxItem) {
	f.t.Helper()
	f.must(testkit.Await(waitCtx(f.t), "item "+id+" to be "+want, func(ctx context.Context) (bool, string, error) {
		var err error
		if item, err = client.OutboxItem(ctx, f.c, id); err != nil {
			return false, "", err
		}
		summary := summarize(item)
		done := strings.HasPrefix(summary, want)
		if !done && item.State != "queued" && item.State != "sending" {
			err = fmt.Errorf("it is %s (%+v)", summary, item.Error)
		}
		return done, summary, err
	}))
	return item
}

// wantItem checks, without waiting, that an item's summary starts with want. A message on a phone doesn't imply any result,
// because the outbox stores results only at the end of a turn.
func (f *outboxFixture) wantItem(id, want string) {
	f.t.Helper()
	if got := summarize(f.item(id)); !strings.HasPrefix(got, want) {
		f.t.Errorf("item %s is %s, want %s", id, got, want)
	}
}

// deliver sends a text through the outbox, and waits until the item is sent.
func (f *outboxFixture) deliver(to, text string) cluster.OutboxItem {
	f.t.Helper()
	return f.waitItem(f.enqueue(textTo(to, text)).ID, "sent")
}

// waitFailure waits until an item has failed or expired with a code, and for the event that reports it.
func (f *outboxFixture) waitFailure(id, state, code string) envelope {
	f.t.Helper()
	f.waitItem(id, state+" "+code)
	e := f.waitEvent(f.c, func(e *envelope) bool { return e.Event == "outbox.failed" && e.Payload["id"] == id })
	if failure, _ := e.Payload["error"].(object); e.Payload["state"] != state || failure["code"] != code {
		f.t.Errorf("got outbox.failed with %v, want %s with %s", e.Payload, state, code)
	}
	return e
}

func (f *outboxFixture) inbox(number string) []phone.Message {
	f.t.Helper()
	inbox, err := f.Emulator.Inbox(waitCtx(f.t), number)
	f.must(err)
	return inbox
}

// wantChat waits until a phone shows as many messages as want has, and compares their texts and captions in order.
func (f *outboxFixture) wantChat(number string, want ...string) (inbox []phone.Message) {
	f.t.Helper()
	testwait.Eventually(f.t, fmt.Sprintf("%q on phone %s", want, number), func() bool {
		inbox = f.inbox(number)
		return len(inbox) >= len(want)
	})
	var got []string
	for _, m := range inbox {
		got = append(got, m.Text+m.Caption)
	}
	if !slices.Equal(got, want) {
		f.t.Fatalf("phone %s shows %q, want %q", number, got, want)
	}
	return inbox
}

// hear makes a phone write a text to the account, and returns its ID once the account has stored it.
func (f *outboxFixture) hear(from, text string) string {
	f.t.Helper()
	return f.receive(f.c, from, phone.SendRequest{To: cluster.NumberOf(f.c), Text: text})
}

// eventsSoFar returns the account's stored events of one type. An incoming message from a new phone marks the end of the log. An item's
// outbox.failed is stored a turn later than its state, so call waitFailure first if the result must include it.
func (f *outboxFixture) eventsSoFar(name string) (events []envelope) {
	f.t.Helper()
	last := f.hear(f.addPhone("Marker"), "the end")
	f.streamEvents(f.node, f.c, func(e *envelope) bool {
		if e.Event == name {
			events = append(events, *e)
		}
		return e.Payload["id"] != last
	}, name)
	return events
}

// inject sets a fault for the account's number.
func (f *outboxFixture) inject(with fault.Fault) {
	f.t.Helper()
	with.Number = cluster.NumberOf(f.c)
	f.must(f.Emulator.SetFault(waitCtx(f.t), with))
}

// endFault ends the account's fault of a kind by replacing it with a very short one. ClearFaults would end those of other tests too.
func (f *outboxFixture) endFault(kind string) {
	f.t.Helper()
	f.inject(fault.Fault{Kind: kind, ForMS: 1})
}

// failOver kills the account's owner, and waits until another node has taken over.
func (f *outboxFixture) failOver() {
	f.t.Helper()
	owner := f.owner(f.c)
	owner.Kill()
	f.waitFailover(f.accounts, owner)
}

// countRows returns the number of the account's rows in a table.
func (f *outboxFixture) countRows(table string) (n int) {
	f.t.Helper()
	db := openDatabase(f.t, f.Store.URL())
	defer db.Close()
	f.must(db.QueryRowContext(waitCtx(f.t), "SELECT count(*) FROM "+table+" WHERE cliente = "+f.c.String()).Scan(&n))
	return n
}

// fileHost serves a file that a test can replace. It responds with 503 while it has none.
type fileHost struct {
	url      string
	file     atomic.Pointer[[]byte]
	requests atomic.Int64
}

func startFileHost(t *testing.T) *fileHost {
	h := new(fileHost)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		h.requests.Add(1)
		if file := h.file.Load(); file != nil {
			_, _ = w.Write(*file)
		} else {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	t.Cleanup(server.Close)
	h.url = server.URL
	return h
}

func (h *fileHost) serve(file []byte) { h.file.Store(&file) }

// documentTo returns the body of a message with the host's file.
func (h *fileHost) documentTo(to, caption string) object {
	return object{"to": to, "type": "document", "caption": caption, "file": object{"url": h.url}}
}
