package webhook

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/events"
	"session-manager/node/ownership"
)

// AccountQueue delivers the events of one account that this node owns. The store reports each event through Publish and
// Advance.
//
// Invariant: an active webhook without a backlog has received every event up to last, unless its cursor still has to be
// read.
type Post struct {
	dispatcher *Courier
	hold       *ownership.Hold
	log        events.Log

	// The fields below are guarded by dispatcher.mu.
	lastKnown   bool            // last is valid
	last        int64           // highest sequence known to be in the log
	readVersion int             // Dispatcher.version up to which cursors have been read
	early       []account.Event // transient events that arrived before the cursors were read
	backlogs    map[laneKey]*backlog
	skips       int                        // unwanted events since the cursors of idle webhooks were last stored
	cursors     map[string]int64           // to be stored, by webhook ID
	deadLetters map[deliveryKey]deadLetter // to be stored
	closing     bool
	onDone      []func()
	done        bool
}

// Attach sets the account's log and starts delivery. Call it before the first event is published.
func (q *Post) Attach(log events.Log) {
	q.log = log
	q.dispatcher.mu.Lock()
	q.dispatcher.queues[q] = struct{}{}
	q.dispatcher.mu.Unlock()
	context.AfterFunc(q.hold.Context(), q.Finish)
}

// Publish accepts a stored event, in sequence order, or a transient one. It doesn't block.
func (q *Post) Publish(e account.Event) {
	d := q.dispatcher
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case q.closing || q.done:
	case e.Passes():
		q.publishTransient(e)
	default:
		q.advance(e.Sequence, &e)
	}
}

// Advance records that the log has reached sequence last. Events up to there may not have been published.
func (q *Post) Advance(last int64) {
	d := q.dispatcher
	d.mu.Lock()
	defer d.mu.Unlock()
	if !q.closing && !q.done {
		q.advance(last, nil)
	}
}

// advance records that the log has reached sequence last. e is the last event, or nil if it must be read from the log.
// The caller must hold dispatcher.mu.
func (q *Post) advance(last int64, e *account.Event) {
	if !q.lastKnown {
		q.lastKnown = true
		notify(q.dispatcher.staleCursors) // cursors can be compared with the end of the log now
	}
	if last > q.last {
		before := q.last
		q.last = last
		q.offer(before, e)
	}
}

// offer passes an event to the webhooks that want it. before is the sequence of the previous event. If e is nil, the webhooks read
// the log.
func (q *Post) offer(before int64, e *account.Event) {
	skipped := false
	for _, h := range q.dispatcher.hooks.forAccount(q.hold.Cliente()) {
		b := q.backlogs[laneKey{h.ID, ordered}]
		if b == nil {
			if !h.active() || h.activeVersion > q.readVersion {
				continue
			}
			if e != nil && !h.Reads(e.Name) {
				skipped = true
				continue
			}
			b = q.backlogFor(h, ordered, before)
		}
		if e != nil {
			b.enqueue(*e, before)
		}
		if b.schedule(); b.needsProbe && (e == nil || h.Reads(e.Name)) {
			b.needsProbe = false
			b.expedite(time.Now())
		}
	}
	if skipped {
		if q.skips++; q.skips >= maxSkips {
			q.saveIdleCursors()
		}
	}
}

// publishTransient passes a transient event to the webhooks that subscribe to it by name, or keeps it until their cursors are
// known.
func (q *Post) publishTransient(e account.Event) {
	var named []*hook
	for _, h := range q.dispatcher.hooks.forAccount(q.hold.Cliente()) {
		switch {
		case !h.active() || !h.Reads(e.Name):
		case h.activeVersion > q.readVersion:
			if len(q.early) < maxTransient {
				q.early = append(q.early, e)
			}
			return
		default:
			named = append(named, h)
		}
	}
	for _, h := range named {
		b := q.backlogFor(h, transient, 0)
		if len(b.transient) < maxTransient {
			b.transient = append(b.transient, e)
		}
		b.schedule()
	}
}

// backlogFor returns the backlog of a lane. It creates one if needed, for a webhook that has received every event up to
// after.
func (q *Post) backlogFor(h *hook, ln lane, after int64) *backlog {
	k := laneKey{h.ID, ln}
	b := q.backlogs[k]
	if b == nil {
		b = &backlog{laneKey: k, owner: q, hook: h, endpoint: q.dispatcher.endpointFor(k), after: after, read: after, index: -1,
			opened: time.Now()}
		if q.backlogs == nil {
			q.backlogs = make(map[laneKey]*backlog)
		}
		q.backlogs[k] = b
	}
	return b
}

// hook is an immutable copy of a webhook. A changed webhook gets a new hook.
type hook struct {
	account.Webhook
	slots          *laneSlots // shared by all webhooks with this URL
	since          time.Time  // when this node began to deliver to its URL
	activeVersion  int        // Dispatcher.version that activated it
	redriveVersion int        // Dispatcher.version that last redrove its dead letters
}

// active reports whether events are being delivered to the webhook.
func (h *hook) active() bool { return h.Enabled && !h.Paused }

// wants reports whether the webhook should receive the event. It parses the payload only if the settings depend on it.
func (h *hook) wants(e *account.Event) bool {
	if !h.Reads(e.Name) || h.ignores(e) {
		return false
	}
	switch h.Format {
	case account.FormatHub:
		_, ok := hubText(e)
		return ok
	case account.FormatCloud:
		return cloudapi.Wants(&h.Webhook, e)
	}
	return true
}

// ignores reports whether the event belongs to a chat that the webhook excludes.
func (h *hook) ignores(e *account.Event) bool {
	if len(h.Ignore) == 0 {
		return false
	}
	var payload struct {
		Chat string `json:"chat"`
	}
	if json.Unmarshal(e.Payload, &payload) != nil || payload.Chat == "" {
		return false
	}
	return slices.ContainsFunc(h.Ignore, func(suffix string) bool { return strings.HasSuffix(payload.Chat, suffix) })
}

// hookIndex is an immutable index of all webhooks.
type hookIndex struct {
	global    []*hook // webhooks that receive the events of every account
	byAccount map[ownership.Cliente][]*hook
	byID      map[string]*hook
	slots     map[string]*laneSlots // by URL
}

// laneSlots limits the concurrent calls to a URL, by lane, so that a URL that hangs for many webhooks leaves capacity
// for the others.
type laneSlots [3]chan struct{}

// forAccount returns the webhooks for an account. Callers must not modify the slice.
func (h *hookIndex) forAccount(c ownership.Cliente) []*hook {
	own := h.byAccount[c]
	if len(own) == 0 {
		return h.global
	}
	return slices.Concat(own, h.global)
}

// version returns the latest Dispatcher.version that requires reading cursors or dead letters of the webhook.
func (h *hook) version() int { return max(h.activeVersion, h.redriveVersion) }

// newHookIndex builds the index. Webhooks that were already active keep their versions; newly active ones get the given
// version. maxCalls limits the concurrent calls to a URL.
func newHookIndex(webhooks []account.Webhook, before *hookIndex, version, maxCalls int) *hookIndex {
	next := &hookIndex{
		byAccount: make(map[ownership.Cliente][]*hook), byID: make(map[string]*hook, len(webhooks)), slots: make(map[string]*laneSlots),
	}
	for _, w := range webhooks {
		h := &hook{Webhook: w, activeVersion: version, redriveVersion: version, since: time.Now()}
		if old := before.byID[w.ID]; old != nil && old.active() {
			h.activeVersion = old.activeVersion
			if w.URL == old.URL {
				h.since = old.since
			}
			if w.RedrivenAt.Equal(old.RedrivenAt) {
				h.redriveVersion = old.redriveVersion
			}
		}
		if h.slots = next.slots[w.URL]; h.slots == nil {
			if h.slots = before.slots[w.URL]; h.slots == nil {
				h.slots = &laneSlots{make(chan struct{}, maxCalls), make(chan struct{}, max(maxCalls/8, 1)), make(chan struct{}, maxCalls)}
			}
			next.slots[w.URL] = h.slots
		}
		next.byID[w.ID] = h
		if w.Cliente == 0 {
			next.global = append(next.global, h)
		} else {
			c := ownership.Cliente(w.Cliente)
			next.byAccount[c] = append(next.byAccount[c], h)
		}
	}
	return next
}
