package endtoend_test

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"io"
	"net/http"
	"reflect"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
)

// upgradeWithStoredData runs a single node with each program in turn. The idempotency keys, received files and poll secrets that the first
// program stored must keep working.
func upgradeWithStoredData(t *testing.T, store string, requestsOf func(f *fixture, received string) []keyedRequest, programs ...string) {
	f := startForStoredData(t, store, programs[0])
	c := f.accounts[0]
	node := f.Nodes()[0]

	received := f.receiveDocument()
	requests := requestsOf(f, received)
	results := f.performAll(node, requests)

	for round, program := range programs[1:] {
		t.Log("restarting as", program)
		f.restartAs(program)
		f.wantReplays(node, requests, results)

		if got := f.mustDo(node, "GET", "/messages/"+received+"/media", c, nil, http.StatusOK, nil); got != samplePDF {
			t.Errorf("round %d: got the received file %q, want %q", round, got, samplePDF)
		}

		ballot := phone.SendRequest{To: cluster.NumberOf(c), ID: results["poll"].MessageID, Options: []string{"a"}}
		vote, err := f.Emulator.Vote(waitCtx(t), f.ana, ballot)
		f.must(err)
		f.waitEvent(c, func(e *envelope) bool { return e.Event == "poll.vote" && e.Payload["id"] == vote })
	}
	f.wantNoViolations(0)
}

const samplePDF = "%PDF-1.4 hola\n%%EOF\n"

// startForStoredData starts a single node with one account. The node may fetch files from the test's servers.
func startForStoredData(t *testing.T, store, program string) *fixture {
	t.Helper()
	return startClusterWith(t, 1, cluster.Options{Nodes: 1, Embedded: true, Store: store, NodeArgs: []string{cluster.FilesPrivate}}, program)
}

// receiveDocument makes Ana send samplePDF to the first account, and returns the message's ID.
func (f *fixture) receiveDocument() string {
	f.t.Helper()
	c := f.accounts[0]
	id, err := f.Emulator.Write(waitCtx(f.t), f.ana, phone.SendRequest{To: cluster.NumberOf(c), Type: "document",
		File: &phone.Attachment{Data: []byte(samplePDF), Filename: "x.pdf"}})
	f.must(err)

	f.waitAcked(c, id)
	return id
}

// keyedRequest is a request with an Idempotency-Key. The body is nil, an encodedBody, or a value to encode as JSON.
type keyedRequest struct {
	key, method, path string
	body              any
}

// encodedBody is a request body that is sent unchanged.
type encodedBody struct {
	contentType string
	data        []byte
}

// keyedResult has the IDs in the response to a keyed request.
type keyedResult struct {
	ID        string                // of a group, channel, status, label or outbox item
	MessageID string                `json:"message_id"`
	ItemIDs   []string              `json:"message_ids"` // of an album
	ServerID  int                   `json:"server_id"`   // of a post
	Messages  []struct{ ID string } // in the Cloud API
	Results   []struct {
		Invite struct {
			OutboxID  string `json:"outbox_id"`
			MessageID string `json:"message_id"`
		}
	}
	Result struct { // of an MCP tool
		StructuredContent struct {
			MessageID string `json:"message_id"`
			OutboxID  string `json:"outbox_id"`
		}
	}
}

// performAll sends the requests for the first time, and returns their results by key.
func (f *fixture) performAll(n *cluster.Node, requests []keyedRequest) map[string]keyedResult {
	f.t.Helper()
	results := make(map[string]keyedResult)
	for _, r := range requests {
		result, replayed := f.doKeyed(n, r)
		if replayed {
			f.t.Errorf("%s: the first request was replayed", r.key)
		}
		results[r.key] = result
	}

	if f.t.Failed() {
		f.t.FailNow()
	}
	return results
}

// wantReplays repeats the requests, and checks that they return their first results and send nothing to Ana.
func (f *fixture) wantReplays(n *cluster.Node, requests []keyedRequest, results map[string]keyedResult) {
	f.t.Helper()
	before := f.countDeliveries()

	for _, r := range requests {
		got, replayed := f.doKeyed(n, r)
		if !reflect.DeepEqual(got, results[r.key]) {
			f.t.Errorf("%s: got %+v, want %+v", r.key, got, results[r.key])
		}

		// An MCP call, and a chat's timer in release 0.4, have no header that reports a replay.
		if !replayed && r.method != "PATCH" && r.path != "/mcp" {
			f.t.Errorf("%s: the request wasn't replayed", r.key)
		}
	}

	if extra := f.countDeliveries() - before - 1; extra != 0 {
		f.t.Errorf("the retries sent %d messages", extra)
	}
}

// countDeliveries returns how many messages Ana's phone has received, including repeated ones. It first sends one more text, so that no
// earlier message is still in flight.
func (f *fixture) countDeliveries() (count int) {
	f.t.Helper()
	last := rand.Text()
	f.send(f.Client(), f.accounts[0], last)
	f.waitShownOnce(f.accounts[0], last)

	inbox, err := f.Emulator.Inbox(waitCtx(f.t), f.ana)
	f.must(err)
	for _, m := range inbox {
		count += m.Copies
	}
	return count
}

// doKeyed sends a request and expects it to succeed. It also reports whether the node replayed a stored result.
func (f *fixture) doKeyed(n *cluster.Node, r keyedRequest) (result keyedResult, replayed bool) {
	f.t.Helper()
	response, text := f.roundTrip(n, "", r)
	if response.StatusCode/100 != 2 {
		f.t.Errorf("%s: got %s %s, want success", r.key, response.Status, text)
		return result, false
	}

	if len(text) > 0 {
		f.must(json.Unmarshal(text, &result))
	}
	if r.path == "/mcp" {
		result.ID = "" // JSON-RPC echoes the ID of the request, even if the tool fails
	}
	if r.method == "POST" && reflect.ValueOf(result).IsZero() {
		f.t.Errorf("%s: got %s, want an ID", r.key, text)
	}
	return result, response.Header.Get("Idempotent-Replayed") == "true"
}

// roundTrip sends a request for the first account, with an optional API key. Unlike doBody, it doesn't validate the response, because those
// of an old release needn't match today's OpenAPI document.
func (f *fixture) roundTrip(n *cluster.Node, apiKey string, r keyedRequest) (*http.Response, []byte) {
	f.t.Helper()
	body, isEncoded := r.body.(encodedBody)
	if !isEncoded && r.body != nil {
		data, err := json.Marshal(r.body)
		f.must(err)
		body = encodedBody{"application/json", data}
	}

	request, err := http.NewRequestWithContext(waitCtx(f.t), r.method, n.URL()+r.path, bytes.NewReader(body.data))
	f.must(err)
	request.Header.Set("X-Cliente-Id", f.accounts[0].String())
	for name, value := range map[string]string{"Content-Type": body.contentType, "Idempotency-Key": r.key, "X-API-Key": apiKey} {
		if value != "" {
			request.Header.Set(name, value)
		}
	}

	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	f.must(err)
	defer response.Body.Close()

	text, err := io.ReadAll(response.Body)
	f.must(err)
	return response, text
}
