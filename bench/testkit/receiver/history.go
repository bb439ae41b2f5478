package receiver

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Arrival is the first accepted delivery of an event.
type Arrival struct {
	ID       string // event ID, from the webhook-id header
	Event    string // event name
	Cliente  int64
	Sequence int64     // 0 for a transient event
	Message  string    // WhatsApp's message ID, if the event has one
	Caption  string    // caption of the message's file
	MediaURL string    // empty if the message has no file
	Sent     time.Time // time that Stamp put in the text, or zero
	At       time.Time // when the accepted request arrived
	Failed   int       // earlier attempts that the receiver failed on purpose
}

// Findings summarizes the requests that a receiver has seen.
type Findings struct {
	Calls         int      // all requests
	Failed        int      // requests that the receiver failed on purpose
	MaxConcurrent int      // maximum number of concurrent requests
	Repeated      int      // deliveries of an event that was already accepted, which are allowed after a crash
	Forged        []string // requests with an invalid signature, headers or body
	OutOfOrder    []string // events that arrived after a later event of the same account
	Duplicated    []string // messages that arrived as two different events
	Reused        []string // sequence numbers that two different events of an account had
}

// history records the requests that a receiver has seen.
type history struct {
	calls, failed, repeated        int
	inFlight, maxInFlight          int
	forged, outOfOrder, duplicated []string

	arrivals []Arrival         // in order of arrival
	ids      map[string]bool   // IDs of accepted events
	tries    map[string]int    // failed attempts of events that are not accepted yet, by event ID
	messages map[string]int    // index into arrivals, by message ID
	last     map[int64]Arrival // arrival with the highest sequence number, by account
}

func newHistory() history {
	return history{ids: make(map[string]bool), tries: make(map[string]int), messages: make(map[string]int), last: make(map[int64]Arrival)}
}

// event holds the fields of an event that the receiver checks.
type event struct {
	ID       string `json:"id"`
	Event    string `json:"event"`
	Cliente  int64  `json:"cliente_id"`
	Sequence *int64 `json:"sequence"`
	Payload  struct {
		ID      string `json:"id"`
		Text    string `json:"text"`
		Caption string `json:"caption"`
		Media   struct {
			URL string `json:"url"`
		} `json:"media"`
	} `json:"payload"`
}

// parseEvent decodes an event, and checks it against the value of the webhook-id header.
func parseEvent(body []byte, id string) (e event, err error) {
	if err := json.Unmarshal(body, &e); err != nil {
		return e, err
	}
	switch {
	case e.ID != id:
		return e, fmt.Errorf("webhook-id differs from the event ID %q", e.ID)
	case e.Event == "", e.Cliente <= 0, e.Sequence != nil && *e.Sequence <= 0:
		return e, errors.New("the event lacks a valid name, account or sequence number")
	}
	return e, nil
}

// add records an accepted event.
func (h *history) add(at time.Time, e event) {
	if h.ids[e.ID] {
		h.repeated++
		return
	}
	h.ids[e.ID] = true
	a := Arrival{ID: e.ID, Event: e.Event, Cliente: e.Cliente, Message: e.Payload.ID, Sent: parseStamp(e.Payload.Text), At: at,
		Caption: e.Payload.Caption, MediaURL: e.Payload.Media.URL, Failed: h.tries[e.ID]}
	delete(h.tries, e.ID)
	if e.Sequence != nil {
		a.Sequence = *e.Sequence
		if last := h.last[a.Cliente]; a.Sequence <= last.Sequence {
			h.outOfOrder = append(h.outOfOrder, fmt.Sprintf("account %d: %s %d (%s) after %s %d (%s)", a.Cliente, a.Event, a.Sequence, a.ID,
				last.Event, last.Sequence, last.ID))
		} else {
			h.last[a.Cliente] = a
		}
	}
	if a.Message != "" && (a.Event == "message" || a.Event == "message.sent") {
		if n, ok := h.messages[a.Message]; ok {
			h.duplicated = append(h.duplicated, fmt.Sprintf("account %d: message %s arrived as %s and as %s",
				a.Cliente, a.Message, h.arrivals[n].ID, a.ID))
		} else {
			h.messages[a.Message] = len(h.arrivals)
		}
	}
	h.arrivals = append(h.arrivals, a)
}

// Findings returns the findings so far.
func (r *Receiver) Findings() Findings {
	r.mu.Lock()
	defer r.mu.Unlock()
	h := &r.history
	return Findings{Calls: h.calls, Failed: h.failed, MaxConcurrent: h.maxInFlight, Repeated: h.repeated, Forged: slices.Clone(h.forged),
		OutOfOrder: slices.Clone(h.outOfOrder), Duplicated: slices.Clone(h.duplicated), Reused: reusedSequences(h.arrivals)}
}

// reusedSequences describes the events that have the sequence number of an earlier event of their account.
func reusedSequences(arrivals []Arrival) (reused []string) {
	type position struct{ account, sequence int64 }
	ids := make(map[position]string)
	for _, a := range arrivals {
		p := position{a.Cliente, a.Sequence}
		if id, ok := ids[p]; ok && a.Sequence != 0 {
			reused = append(reused, fmt.Sprintf("account %d: %d is both %s and %s", a.Cliente, a.Sequence, id, a.ID))
		}
		ids[p] = a.ID
	}
	return reused
}

// Arrivals returns the accepted events after the first n, in order of arrival.
func (r *Receiver) Arrivals(n int) []Arrival {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.history.arrivals[n:])
}

const stampMark = " @"

// Stamp appends the current time to a text, so that the receiver can measure latency. The sender and the receiver must
// share a clock.
func Stamp(text string) string {
	return text + stampMark + strconv.FormatInt(time.Now().UnixMicro(), 10)
}

// parseStamp returns the time that Stamp put in a text, or the zero time.
func parseStamp(text string) time.Time {
	i := strings.LastIndex(text, stampMark)
	if i < 0 {
		return time.Time{}
	}
	us, err := strconv.ParseInt(text[i+len(stampMark):], 10, 64)
	if err != nil {
		return time.Time{}
	}
	return time.UnixMicro(us)
}
