package sse

import (
	"encoding/json"
	"io"
	"strconv"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/events"
	"session-manager/node/ownership"
)

const (
	// KeepAliveInterval is how long a stream may stay idle before it sends a comment. Proxies close idle connections
	// after 30 s or more.
	KeepAliveInterval = 15 * time.Second
	// reconnectDelay is the delay, in milliseconds, that clients are asked to wait before they reconnect. An account that moves has
	// its next owner by then, or the request waits for it.
	reconnectDelay = 250
	// chunk is the size at which a batch is split into several writes, in bytes. A client must read each within
	// StallTimeout.
	chunk = 32 << 10
)

// writer writes events to one client.
type writer struct {
	to     io.Writer
	types  Types
	id     string    // ID of the last event processed, sent or not
	sentID string    // last ID that was sent
	due    time.Time // when the next keep-alive is due
	sent   func(n int)
	err    error // error of the first failed write; later writes are skipped
}

// buffers holds buffers that writers borrow for a write.
var buffers = sync.Pool{New: func() any { return new([]byte) }}

// writeStart writes the starting point, so that a client that disconnects before the first event can resume without a gap.
func (w *writer) writeStart(id string) {
	w.id, w.sentID = id, id
	w.write([]byte("retry: "+strconv.Itoa(reconnectDelay)+"\nid: "+id+"\n\n"), 0)
}

// keepAlive writes a comment if the stream was idle for KeepAliveInterval. It includes the current ID if the client
// doesn't have it yet.
func (w *writer) keepAlive() {
	switch {
	case time.Now().Before(w.due):
	case w.sentID == w.id:
		w.write([]byte(":\n\n"), 0)
	default:
		w.sentID = w.id
		w.write([]byte(":\nid: "+w.id+"\n\n"), 0)
	}
}

// item is an event with its ID in the stream, or "" if it is transient.
type item struct {
	cliente ownership.Cliente
	id      string
	event   *account.Event
}

// writeEvents writes those events that the client asked for.
func (w *writer) writeEvents(list []item) {
	buf := buffers.Get().(*[]byte)
	defer buffers.Put(buf)
	b, n := (*buf)[:0], 0
	for _, e := range list {
		if e.id != "" {
			w.id = e.id
		}
		if !w.types.Has(e.event.Name) {
			continue
		}
		if e.id != "" {
			w.sentID = e.id
		}
		b, n = appendEvent(b, e), n+1
		if len(b) >= chunk {
			w.write(b, n)
			b, n = b[:0], 0
		}
	}
	if n > 0 {
		w.write(b, n)
	}
	if cap(b) <= 2*chunk {
		*buf = b
	}
}

func appendEvent(b []byte, e item) []byte {
	text, err := json.Marshal(events.NewEnvelope(e.cliente, e.event, nil)) // contains no line breaks
	if err != nil {
		panic(err) // the log stores only valid JSON
	}
	if e.id != "" {
		b = append(append(append(b, "id: "...), e.id...), '\n')
	}
	b = append(append(append(b, "event: "...), e.event.Name...), "\ndata: "...)
	return append(append(b, text...), "\n\n"...)
}

func (w *writer) write(b []byte, events int) {
	if w.err != nil {
		return
	}
	if _, w.err = w.to.Write(b); w.err == nil {
		w.due = time.Now().Add(KeepAliveInterval)
		w.sent(events)
	}
}
