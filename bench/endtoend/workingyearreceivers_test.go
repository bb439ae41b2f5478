package endtoend_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"session-manager/bench/testkit/fakechatwoot"
)

// textEndpoint records the incoming texts that a webhook delivers.
type textEndpoint struct {
	t      *testing.T
	format string // event or cloud
	isDown atomic.Bool

	mu    sync.Mutex          // guards the fields below
	seen  map[string]bool     // event IDs; a webhook may repeat an event, but not a message under another ID
	texts map[string][]string // by the sender's number
}

func (f *outboxFixture) addTextEndpoint(format string) *textEndpoint {
	e := &textEndpoint{t: f.t, format: format, seen: map[string]bool{}, texts: map[string][]string{}}
	server := httptest.NewServer(e)
	f.t.Cleanup(server.Close)

	f.call("POST", "/webhooks", object{"url": server.URL, "format": format}, http.StatusCreated, nil)
	return e
}

func (e *textEndpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil || e.isDown.Load() {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	from, text := e.parse(body)

	e.mu.Lock()
	defer e.mu.Unlock()
	if id := r.Header.Get("Webhook-Id"); from != "" && !e.seen[id] {
		e.seen[id] = true
		e.texts[from] = append(e.texts[from], text)
	}
}

// parse returns the sender and the text of an incoming message, and empty strings for other events.
func (e *textEndpoint) parse(body []byte) (from, text string) {
	type cloudMessage struct {
		From string
		Type string
		Text struct{ Body string }
	}
	var event struct {
		envelope
		Entry [1]struct {
			Changes [1]struct {
				Value struct{ Messages [1]cloudMessage }
			}
		}
	}
	if err := json.Unmarshal(body, &event); err != nil {
		e.t.Errorf("%v: %s", err, body)
	}
	if e.format == "cloud" {
		m := event.Entry[0].Changes[0].Value.Messages[0]
		if m.Type == "edit" {
			return "", ""
		}
		return m.From, m.Text.Body
	}

	checkEvent(e.t, body)
	if event.Event != "message" || event.Payload["from_me"] == true {
		return "", ""
	}
	return fmt.Sprint(event.Payload["phone"]), fmt.Sprint(event.Payload["text"])
}

func (e *textEndpoint) from(number string) []string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.texts[number])
}

// forget drops a sender's first n texts.
func (e *textEndpoint) forget(number string, n int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.texts[number] = e.texts[number][n:]
}

func (e *textEndpoint) wantNoTexts() {
	e.mu.Lock()
	defer e.mu.Unlock()
	for number, texts := range e.texts {
		if len(texts) > 0 {
			e.t.Fatalf("the %s webhook got the unexpected texts %q from %s", e.format, texts, number)
		}
	}
}

// setReceiversDown makes all receivers respond with 503, or ends that.
func (y *workingYear) setReceiversDown(isDown bool) {
	if isDown {
		y.tell("All receivers go down.")
		y.desk.SetFaults(fakechatwoot.Faults{Status: http.StatusServiceUnavailable})
	} else {
		y.tell("The receivers are back.")
		y.desk.SetFaults(fakechatwoot.Faults{})
	}

	y.bot.isDown.Store(isDown)
	for _, e := range y.endpoints {
		e.isDown.Store(isDown)
	}
}
