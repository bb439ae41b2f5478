package session

import (
	"context"
	"runtime/pprof"
	"time"

	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/payload"
	"session-manager/node/session/internal/history"
	"session-manager/node/session/internal/lifecycle"
)

// publishRetry is the delay before retrying to store a session.status event.
const publishRetry = time.Second

// statusPublisher tracks the session.status events of a session. stateTracker.mu guards it.
type statusPublisher struct {
	last    account.State // state in the last event; empty if there was none
	outage  time.Time     // start of an outage whose end no event has reported yet; zero if there is none
	loaded  bool          // last has been read from the store
	running bool          // publishStates is running
	closed  bool          // no more events are published

	gap   *payload.Gap // an incomplete gap that no event has reported yet
	gapTo time.Time    // identifies the last incomplete gap, which each late chunk ends again
}

// isDue is like lifecycle.StatusEventDue, but repeats READY to report a gap.
func (p *statusPublisher) isDue(at time.Time, snapshot account.Snapshot) (due bool, recheck time.Duration) {
	if p.gap != nil && snapshot.State == account.Ready {
		return lifecycle.StatusEventDue(at, snapshot, "")
	}
	return lifecycle.StatusEventDue(at, snapshot, p.last)
}

// gapReporter is a history.Store that reports incomplete gaps in session.status events.
type gapReporter struct {
	history.Store
	state *stateTracker
}

func (r gapReporter) PutGap(ctx context.Context, g account.Gap) error {
	if err := r.Store.PutGap(ctx, g); err != nil || g.Outcome() != account.GapIncomplete {
		return err
	}

	t := r.state
	t.mu.Lock()
	defer t.mu.Unlock()
	if !g.To.Equal(t.publisher.gapTo) {
		t.publisher.gap = payload.NewGap(g)
		t.publisher.gapTo = g.To
		t.publishLocked(time.Now(), t.machine.Snapshot())
	}
	return nil
}

// startPublishing records the state in the last session.status event of any owner. Only the first call has an effect
// and returns true.
func (t *stateTracker) startPublishing(last account.State) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.publisher.loaded {
		return false
	}
	t.publisher.last, t.publisher.loaded = last, true
	return true
}

// publishLocked starts publishStates if a session.status event is due, now or later. The goroutine doesn't run
// permanently, because thousands of sessions stay READY.
func (t *stateTracker) publishLocked(at time.Time, snapshot account.Snapshot) {
	if !t.publisher.loaded || t.publisher.running || t.publisher.closed {
		return
	}
	snapshot = lifecycle.WithOutage(snapshot, t.publisher.last, t.publisher.outage)
	if due, delay := t.publisher.isDue(at, snapshot); due || delay > 0 {
		t.publisher.running = true
		t.publishing.Go(t.publishStates)
	}
}

// publishStates stores a session.status event for each state that is due. It returns when no further event can become
// due without a state change.
func (t *stateTracker) publishStates() {
	pprof.SetGoroutineLabels(t.conn.Labels)
	for {
		t.mu.Lock()
		at, snapshot, changed, last := time.Now(), t.machine.Snapshot(), t.changed, t.publisher.last
		snapshot = lifecycle.WithOutage(snapshot, last, t.publisher.outage)
		due, delay := t.publisher.isDue(at, snapshot)
		if t.publisher.closed || t.conn.Context().Err() != nil || !due && delay == 0 {
			t.publisher.running = false
			t.mu.Unlock()
			return
		}
		t.mu.Unlock()
		if due {
			if t.publishState(at, snapshot, last) {
				continue
			}
			delay = publishRetry
		}
		timer := time.NewTimer(delay)
		select {
		case <-timer.C:
		case <-changed:
		case <-t.conn.Context().Done():
		}
		timer.Stop()
	}
}

// publishState stores the event for one state, preceded by a session.restriction event if WhatsApp has banned or locked
// the account. It returns false if the store failed; the store logs the error.
func (t *stateTracker) publishState(at time.Time, snapshot account.Snapshot, previous account.State) bool {
	t.mu.Lock()
	gap := t.publisher.gap
	t.mu.Unlock()

	if snapshot.State == account.DisconnectedBanned &&
		t.events.Put(t.conn.Context(), account.EventRestriction, at, t.restriction(snapshot)) != nil {
		return false
	}
	if t.events.Put(t.conn.Context(), account.EventStatus, at, payload.Status(snapshot, previous, gap)) != nil {
		return false // the retry repeats the restriction
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.publisher.last = snapshot.State
	if t.publisher.gap == gap {
		t.publisher.gap = nil
	}
	if snapshot.State == account.Ready && snapshot.OfflineSince.Equal(t.publisher.outage) {
		t.publisher.outage = time.Time{}
	}
	return true
}

// stopPublishing stops publishStates and waits for it.
func (t *stateTracker) stopPublishing() {
	t.mu.Lock()
	t.publisher.closed = true
	close(t.changed) // wakes publishStates
	t.changed = make(chan struct{})
	t.mu.Unlock()
	t.publishing.Wait()
}

// publishDeletion stores the account's last session.status event. It must follow stopPublishing. A failure doesn't delay the deletion.
func (t *stateTracker) publishDeletion() {
	t.mu.Lock()
	previous := t.publisher.last
	t.mu.Unlock()

	reason := account.ErrorInfo{Code: codes.AccountDeleted.Name, Message: "the account was deleted"}
	t.publishState(time.Now(), account.Snapshot{State: account.DisconnectedLogout, LastError: reason}, previous)
}

// codeBanned is WhatsApp's code for a temporary ban.
const codeBanned = 402

// restriction returns the payload of session.restriction for a banned or locked account.
func (t *stateTracker) restriction(snapshot account.Snapshot) []byte {
	switch snapshot.Restriction.Code {
	case 0:
		return payload.Restriction("banned", true, codeBanned, snapshot.LastError.Message, snapshot.BannedUntil)
	case int(events.ConnectFailureMainDeviceGone):
		return payload.Restriction("locked", true, snapshot.Restriction.Code, snapshot.Restriction.Reason, time.Time{})
	}
	return payload.Restriction("banned", true, snapshot.Restriction.Code, snapshot.Restriction.Reason, time.Time{})
}
