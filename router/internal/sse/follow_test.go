package sse

import (
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
)

const envelope = `data: {"id":"evt_51_a","event":"message","timestamp":"0001-01-01T00:00:00.000Z","cliente_id":51,` +
	`"sequence":8,"node":"","epoch":"1.7","metadata":{},"payload":{"text":"hola"}}` + "\n"

// A stream reports its starting point, the events, and a keep-alive when idle. It ends with the ownership.
func TestFollow(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		feed, hold := newTestFeed(t, 7)
		r := NewReceivers(func(p any) { t.Error(p) })
		in := connect(t, r, always, newTestMetrics().Follow(feed, 7, nil))
		if got, want := block(t, in), "retry: 250\nid: 7-1.7\n"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		feed.Publish(account.Event{ID: "evt_51_a", Sequence: 8, Epoch: "1.7", Name: "message", Payload: []byte("{\"text\":\n\"hola\"}")})
		feed.Publish(account.Event{ID: "evt_q", Name: "session.qr", Payload: []byte(`{}`)})
		feed.Publish(account.Event{ID: "evt_p", Name: "chat.presence", Payload: []byte(`{}`)}) // sent only to clients that name it
		if got, want := block(t, in), "id: 8-1.7\nevent: message\n"+envelope; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if got := block(t, in); !strings.HasPrefix(got, "event: session.qr\ndata: {") || !strings.Contains(got, `"sequence":null`) {
			t.Errorf("%q", got) // no id, because it isn't in the log
		}
		start := time.Now()
		if got := block(t, in); got != ":\n" || time.Since(start) != KeepAliveInterval {
			t.Errorf("%q after %s", got, time.Since(start))
		}
		hold.End(ownership.ErrReleased)
		if got := block(t, in); got != "the end" || time.Since(start) != KeepAliveInterval {
			t.Errorf("%q after %s", got, time.Since(start))
		}
		r.Close()
	})
}

// A client gets only the event types that it asks for, but also learns how far the log was read. When it reconnects, the skipped
// events may have been deleted.
func TestTypes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		feed, _ := newTestFeed(t, 7)
		r := NewReceivers(func(p any) { t.Error(p) })
		defer r.Close()
		in := connect(t, r, always, newTestMetrics().Follow(feed, 7, Types{"session.status", "chat.presence"}))
		block(t, in)
		feed.Publish(account.Event{Sequence: 8, Epoch: "1.7", Name: "session.status", Payload: []byte(`{}`)})
		feed.Publish(account.Event{Sequence: 9, Epoch: "1.7", Name: "message", Payload: []byte(`{}`)})
		feed.Publish(account.Event{Name: "chat.presence", Payload: []byte(`{}`)})
		for _, want := range []string{"id: 8-1.7\nevent: session.status\n", "event: chat.presence\n", ":\nid: 9-1.7\n", ":\n"} {
			if got := block(t, in); !strings.HasPrefix(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	})
	for types, want := range map[string]bool{"": true, "*": true, "message": true, "call.received,message": true, "message.ack": false} {
		if Types(strings.Fields(strings.ReplaceAll(types, ",", " "))).Has("message") != want {
			t.Errorf("%q has message: %v", types, !want)
		}
	}
}
