package endtoend_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// envelope is an event as webhooks and streams deliver it.
type envelope struct {
	ID       string            `json:"id"`
	Event    string            `json:"event"`
	Cliente  ownership.Cliente `json:"cliente_id"`
	Sequence *int64            `json:"sequence"`
	Payload  map[string]any    `json:"payload"`
}

// has reports whether the payload has the given fields. It compares the values as fmt.Sprint formats them.
func (e *envelope) has(fields map[string]string) bool {
	for name, want := range fields {
		if got, ok := e.Payload[name]; !ok || fmt.Sprint(got) != want {
			return false
		}
	}
	return true
}

// eventSink is a webhook endpoint that collects events.
type eventSink struct {
	t      *testing.T
	mu     sync.Mutex // guards events
	events []envelope
}

func (sink *eventSink) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return // the node has disconnected
	}
	checkEvent(sink.t, body)
	var e envelope
	if err := json.Unmarshal(body, &e); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	sink.mu.Lock()
	defer sink.mu.Unlock()
	// a delivery is repeated if its response was late
	if !slices.ContainsFunc(sink.events, func(one envelope) bool { return one.ID == e.ID }) {
		sink.events = append(sink.events, e)
	}
}

// eventsOf returns the events of an account, or all events if c is 0.
func (sink *eventSink) eventsOf(c ownership.Cliente) []envelope {
	sink.mu.Lock()
	defer sink.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(sink.events), func(e envelope) bool { return c != 0 && e.Cliente != c })
}

// eventIDs returns the IDs of an account's first events, as a node streams them.
func (f *fixture) eventIDs(node *cluster.Node, c ownership.Cliente, events int) (ids []string) {
	f.t.Helper()
	f.streamEvents(node, c, func(e *envelope) bool {
		ids = append(ids, e.ID)
		return len(ids) < events
	})
	return ids
}

// streamEvents calls do for each event of an account, starting with the first, until do returns false.
func (f *fixture) streamEvents(node *cluster.Node, c ownership.Cliente, do func(e *envelope) bool, moreTypes ...string) {
	f.t.Helper()
	url := node.URL() + "/events"
	if moreTypes != nil {
		url += "?types=*," + strings.Join(moreTypes, ",")
	}
	request, err := http.NewRequestWithContext(waitCtx(f.t), http.MethodGet, url, nil)
	f.must(err)
	request.Header.Set("X-Cliente-Id", c.String())
	request.Header.Set("Last-Event-ID", "0")
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	f.must(err)
	defer response.Body.Close()
	for in := bufio.NewScanner(response.Body); in.Scan(); {
		if data, ok := strings.CutPrefix(in.Text(), "data: "); ok {
			checkEvent(f.t, []byte(data))
			var e envelope
			if f.must(json.Unmarshal([]byte(data), &e)); !do(&e) {
				return
			}
		}
	}
	f.t.Fatalf("the event stream of account %s ended early", c)
}

// waitEvent returns the first event of an account for which match returns true, and waits for it if necessary.
func (f *fixture) waitEvent(c ownership.Cliente, match func(e *envelope) bool) (found envelope) {
	f.t.Helper()
	f.streamEvents(f.runningNode(), c, func(e *envelope) bool {
		found = *e
		return !match(e)
	})
	return found
}
