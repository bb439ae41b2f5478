package webhook

import (
	"container/heap"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// The deferred lane sends bursts with the schedule of any other deferred event. But a bot takes seconds to respond, so each call has its
// own goroutine, and only the bursts of one chat wait for each other.

// maxBurstCalls limits the bursts in flight for one webhook and account.
const maxBurstCalls = 8

// keepsOrder reports whether the event is a burst for which the later ones of its chat wait. They stop waiting after the attempts that
// outlast a restart of the receiver.
func (ev *deferredEvent) keepsOrder() bool { return ev.IsBurst() && ev.Attempts < attemptsPerMinute }

// joinChat puts a burst in line behind the earlier ones of its chat.
func (b *backlog) joinChat(ev *deferredEvent) {
	line := b.chats[ev.ChatHash]
	at := len(line)
	for at > 0 && line[at-1].Sequence > ev.Sequence && b.calls[line[at-1]] == nil {
		at--
	}

	if at == 0 {
		if len(line) > 0 {
			heap.Remove(&b.deferred, line[0].index)
		}
		heap.Push(&b.deferred, ev)
	}
	if b.chats == nil {
		b.chats = make(map[int64][]*deferredEvent)
	}
	b.chats[ev.ChatHash] = slices.Insert(line, at, ev)
}

// leaveChat lets the next burst of a chat go, if it has been waiting for this event.
func (b *backlog) leaveChat(ev *deferredEvent) {
	switch line := b.chats[ev.ChatHash]; {
	case len(line) == 0 || line[0] != ev:
	case len(line) == 1:
		delete(b.chats, ev.ChatHash)
	default:
		b.chats[ev.ChatHash] = line[1:]
		heap.Push(&b.deferred, line[1])
	}
}

// startBurst starts the call for a burst that is due. The caller must hold mu.
func (w *worker) startBurst(h *hook, ev *deferredEvent) {
	b := w.backlog
	_, unsaved := b.owner.deadLetters[deliveryKey{h.ID, ev.Sequence}] // the next owner might form another burst
	if unsaved || b.calls[ev] != nil {
		b.reschedule(ev, time.Now().Add(writeDelay))
		return
	}

	ctx, cancel := context.WithCancel(w.Dispatcher.ctx)
	if b.calls == nil {
		b.calls = make(map[*deferredEvent]context.CancelFunc)
	}
	b.calls[ev] = cancel
	b.reschedule(ev, afterCalls())

	caller := &worker{Dispatcher: w.Dispatcher, backlog: b, endpoint: w.endpoint, holder: w.holder, ctx: ctx}
	w.workers.Go(func() {
		defer cancel()
		caller.callBurst(h.URL, ev)
	})
}

// afterCalls returns the due time of something that waits for a call in flight. The end of that call sets the real time.
func afterCalls() time.Time { return time.Now().Add(time.Hour) }

// callBurst sends a burst once, and then lets its backlog continue.
func (w *worker) callBurst(url string, ev *deferredEvent) {
	w.mu.Lock()
	defer w.mu.Unlock()
	b := w.backlog
	inFlight := ev.due
	w.runWithSlots(urlLane{url, burstCalls}, func() {
		if h := w.hook(); h != nil {
			w.retryOne(h, ev)
		}
	})

	delete(b.calls, ev)
	switch {
	case b.retries[ev.Sequence] != ev: // it was delivered, or is a dead letter
	case ev.due.Equal(inFlight): // it was interrupted
		b.reschedule(ev, time.Now().Add(deferredRetry))
	case len(b.retries) > 2*maxDeferred: // it is read from the store again when there is room
		b.remove(ev)
		b.hasMore = true
		b.marked = min(b.marked, ev.Sequence-1)
	case !ev.keepsOrder():
		b.leaveChat(ev)
	}

	if !b.busy {
		if b.index >= 0 {
			heap.Remove(&b.endpoint.waiting, b.index)
		}
		b.due = time.Time{}
		w.requeue(b, false)
		b.endpoint.dispatch()
	}
}

// burstPayload is the payload of account.BurstEvent.
type burstPayload struct {
	Chat string `json:"chat"`
	From string `json:"from"`
	payload.Person
	Name     *string           `json:"name"`
	IsGroup  bool              `json:"is_group"`
	Text     string            `json:"text"`
	Messages []json.RawMessage `json:"messages"`
}

// joinMessages returns the event for a burst, given those of its messages that are still in the log.
func joinMessages(l *account.DeadLetter, messages []account.Event) account.Event {
	var p burstPayload
	var texts []string
	for _, e := range messages {
		var m payload.Message
		_ = json.Unmarshal(e.Payload, &m) // the message is passed on whole anyway
		p = burstPayload{Chat: m.Chat, From: m.From, Person: m.Person, Name: m.Name, IsGroup: m.Group, Messages: append(p.Messages, e.Payload)}
		for _, text := range []*string{m.Text, m.Caption} {
			if text != nil && *text != "" {
				texts = append(texts, *text)
			}
		}
	}
	p.Text = strings.Join(texts, "\n")

	e := messages[len(messages)-1]
	e.ID = l.EventID
	e.Name = account.BurstEvent
	e.Sequence = l.Sequence
	e.Payload, _ = json.Marshal(p) // can't fail: the log holds valid JSON
	return e
}
