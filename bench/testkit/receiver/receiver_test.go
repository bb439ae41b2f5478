package receiver

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
)

const secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"

// sender posts signed events as a node would.
type sender struct {
	t      *testing.T
	to     *Receiver
	client *http.Client
	secret string
}

func start(t *testing.T) (*Receiver, *sender) {
	t.Helper()
	r, err := Start(1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	if err := r.SetSecret(secret); err != nil {
		t.Fatal(err)
	}
	s := &sender{t: t, to: r, client: &http.Client{Transport: &http.Transport{}, Timeout: 10 * time.Second}, secret: secret}
	t.Cleanup(s.client.CloseIdleConnections)
	return r, s
}

// post returns the status of the response, or 0 if there is none.
func (s *sender) post(cliente int, sequence int, message, text string) int {
	return s.postAs(fmt.Sprintf("evt_%d_%d", cliente, sequence), cliente, sequence, message, text)
}

func (s *sender) postAs(id string, cliente int, sequence int, message, text string) int {
	s.t.Helper()
	body, err := json.Marshal(map[string]any{"id": id, "event": "message", "cliente_id": cliente, "sequence": sequence,
		"payload": map[string]any{"id": message, "text": text}})
	if err != nil {
		s.t.Fatal(err)
	}
	key, err := standardwebhooks.NewWebhook(s.secret)
	if err != nil {
		s.t.Fatal(err)
	}
	now := time.Now()
	signature, err := key.Sign(id, now, body)
	if err != nil {
		s.t.Fatal(err)
	}
	req, err := http.NewRequestWithContext(s.t.Context(), http.MethodPost, s.to.URL(), strings.NewReader(string(body)))
	if err != nil {
		s.t.Fatal(err)
	}
	req.Header.Set("webhook-id", id)
	req.Header.Set("webhook-timestamp", fmt.Sprint(now.Unix()))
	req.Header.Set("webhook-signature", signature)
	resp, err := s.client.Do(req)
	if err != nil {
		return 0
	}
	resp.Body.Close()
	return resp.StatusCode
}

func (s *sender) want(status, got int) {
	s.t.Helper()
	if got != status {
		s.t.Errorf("got status %d, want %d", got, status)
	}
}

// The receiver reports each kind of violation, and nothing else.
func TestReceiverFindsViolations(t *testing.T) {
	r, s := start(t)
	s.want(204, s.post(51, 1, "A", Stamp("hola @ home")))
	s.want(204, s.post(51, 3, "B", "no time"))
	s.want(204, s.post(52, 1, "C", ""))
	s.want(204, s.post(51, 1, "A", "")) // a redelivery, as after a crash
	if f := r.Findings(); f.Calls != 4 || f.Repeated != 1 || len(f.Forged)+len(f.OutOfOrder)+len(f.Duplicated) != 0 {
		t.Fatalf("got %+v, want 4 calls, 1 repeated and no violations", f)
	}
	s.want(204, s.post(51, 2, "D", ""))
	s.want(204, s.post(51, 4, "B", ""))
	s.secret = "whsec_" + strings.Repeat("A", 32)
	s.want(400, s.post(51, 5, "E", ""))
	f := r.Findings()
	if len(f.OutOfOrder) != 1 || !strings.Contains(f.OutOfOrder[0], "message 2 (evt_51_2) after message 3 (evt_51_3)") {
		t.Errorf("out of order: %q", f.OutOfOrder)
	}
	if len(f.Duplicated) != 1 || !strings.Contains(f.Duplicated[0], "message B arrived as evt_51_3 and as evt_51_4") {
		t.Errorf("duplicated: %q", f.Duplicated)
	}
	if len(f.Forged) != 1 || !strings.Contains(f.Forged[0], "evt_51_5") {
		t.Errorf("forged: %q", f.Forged)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if missing := r.Await(ctx, []string{"A", "E", "D"}); len(missing) != 1 || missing[0] != "E" {
		t.Errorf("missing: %q", missing)
	}
	a, ok := r.Message("A")
	if wait := a.At.Sub(a.Sent); !ok || wait < 0 || wait > time.Minute {
		t.Errorf("%+v", a)
	}
	if b, _ := r.Message("B"); !b.Sent.IsZero() || r.Count() != 5 || len(r.Arrivals(4)) != 1 {
		t.Errorf("%+v, %d events", b, r.Count())
	}
}

func TestReceiverFindsReusedSequenceNumbers(t *testing.T) {
	r, s := start(t)
	s.want(204, s.post(51, 2, "A", ""))
	s.want(204, s.post(51, 2, "A", "")) // a redelivery
	s.want(204, s.post(51, 1, "B", "")) // only late
	s.want(204, s.post(52, 2, "C", ""))
	s.want(204, s.postAs("evt_other", 51, 2, "D", ""))
	if got := r.Findings().Reused; len(got) != 1 || got[0] != "account 51: 2 is both evt_51_2 and evt_other" {
		t.Errorf("reused: %q", got)
	}
}

func TestParseEventRejectsInvalidEvents(t *testing.T) {
	for body, id := range map[string]string{
		`{"id":"evt_1","event":"message","cliente_id":51,"sequence":1}`: "evt_2",
		`{"id":"evt_1","cliente_id":51,"sequence":1}`:                   "evt_1",
		`{"id":"evt_1","event":"message","sequence":1}`:                 "evt_1",
		`{"id":"evt_1","event":"message","cliente_id":51,"sequence":0}`: "evt_1",
		`hola`: "evt_1",
	} {
		if _, err := parseEvent([]byte(body), id); err == nil {
			t.Errorf("parseEvent(%s, %s) succeeded, want an error", body, id)
		}
	}
	e, err := parseEvent([]byte(`{"id":"evt_1","event":"session.qr","cliente_id":51,"sequence":null}`), "evt_1")
	if err != nil || e.Sequence != nil {
		t.Errorf("transient event: got %+v, %v", e, err)
	}
}

// The receiver fails, delays and goes down on demand, and doesn't count a failed delivery as accepted.
func TestReceiverFailsOnDemand(t *testing.T) {
	r, s := start(t)
	r.SetBehavior(Behavior{FailRate: 1})
	s.want(503, s.post(51, 1, "A", ""))
	if r.Count() != 0 || r.Findings().Failed != 1 {
		t.Errorf("got %d accepted events and %+v, want 0 accepted and 1 failed", r.Count(), r.Findings())
	}
	r.SetBehavior(Behavior{FailRate: 0.5})
	statuses := make(map[int]int)
	for n := range 200 {
		statuses[s.post(52, n+1, "", "")]++
	}
	if statuses[204]+statuses[503] != 200 || statuses[204] < 50 || statuses[503] < 50 {
		t.Errorf("got statuses %v, want about half to fail", statuses)
	}
	r.SetBehavior(Behavior{Delay: time.Minute})
	done := make(chan int)
	go func() { done <- s.post(51, 1, "A", "") }()
	select {
	case status := <-done:
		t.Errorf("got status %d, want the request to hang", status)
	case <-time.After(50 * time.Millisecond):
	}
	r.Down()
	s.want(0, <-done)
	s.want(0, s.post(51, 1, "A", ""))
	r.SetBehavior(Behavior{})
	if err := r.Up(); err != nil {
		t.Fatal(err)
	}
	s.want(204, s.post(51, 1, "A", ""))
	if a, ok := r.Message("A"); !ok || a.Failed != 1 {
		t.Errorf("after Up: got %+v, want an arrival after 1 failed attempt", a)
	}
}
