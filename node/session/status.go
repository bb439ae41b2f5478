package session

import (
	"runtime/pprof"
	"time"

	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/lifecycle"
)

// publishRetry is the pause before another attempt to store a session.status.
const publishRetry = time.Second

// statusPublisher tracks the session.status events of a session. stateTracker.mu guards it.
type statusPublisher struct {
	last    account.State // in the last event; "": there was none
	loaded  bool          // last has been read from the store
	running bool          // publishStates is running
	closed  bool          // no more events are published
}

// startPublishing records the state in the last session.status of any owner. Only the first call counts, and returns true.
func (t *stateTracker) startPublishing(last account.State) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.publisher.loaded {
		return false
	}
	t.publisher.last, t.publisher.loaded = last, true
	return true
}

// publishLocked starts publishStates if a session.status is due, or may be due later. Thousands of sessions stay READY,
// so none has a goroutine for this all the time.
func (t *stateTracker) publishLocked(at time.Time, now account.Snapshot) {
	if !t.publisher.loaded || t.publisher.running || t.publisher.closed {
		return
	}
	if due, again := lifecycle.Notice(at, now, t.publisher.last); due || again > 0 {
		t.publisher.running = true
		t.publishing.Go(t.publishStates)
	}
}

// publishStates stores a session.status for each state that is due, and returns when time alone makes no other one due.
func (t *stateTracker) publishStates() {
	pprof.SetGoroutineLabels(t.conn.Labels)
	for {
		t.mu.Lock()
		at, now, changed, told := time.Now(), t.machine.Snapshot(), t.changed, t.publisher.last
		due, again := lifecycle.Notice(at, now, told)
		if t.publisher.closed || t.conn.Context().Err() != nil || !due && again == 0 {
			t.publisher.running = false
			t.mu.Unlock()
			return
		}
		t.mu.Unlock()
		if due {
			if t.publishState(at, now, told) {
				continue
			}
			again = publishRetry
		}
		timer := time.NewTimer(again)
		select {
		case <-timer.C:
		case <-changed:
		case <-t.conn.Context().Done():
		}
		timer.Stop()
	}
}

// publishState stores the event of one state, after a session.restriction if WhatsApp has banned or locked the account.
// It returns false if the store failed, which the store has logged.
func (t *stateTracker) publishState(at time.Time, now account.Snapshot, previous account.State) bool {
	if now.State == account.DisconnectedBanned && t.events.Put(t.conn.Context(), account.EventRestriction, at, t.restriction(now)) != nil {
		return false
	}
	if t.events.Put(t.conn.Context(), account.EventStatus, at, payload.Status(now, previous)) != nil {
		return false // the retry repeats the restriction
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.publisher.last = now.State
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

// codeBanned is WhatsApp's code for a temporary ban.
const codeBanned = 402

// banned records the end of a temporary ban.
func (t *stateTracker) banned(e *events.TemporaryBan) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.bannedUntil = time.Time{}
	if e.Expire > 0 {
		t.bannedUntil = time.Now().Add(e.Expire)
	}
}

// restriction returns the payload of session.restriction for a banned or locked account.
func (t *stateTracker) restriction(now account.Snapshot) []byte {
	switch now.Restriction.Code {
	case 0:
		t.mu.Lock()
		until := t.bannedUntil
		t.mu.Unlock()
		return payload.Restriction("banned", true, codeBanned, now.LastError.Message, until)
	case int(events.ConnectFailureMainDeviceGone):
		return payload.Restriction("locked", true, now.Restriction.Code, now.Restriction.Reason, time.Time{})
	}
	return payload.Restriction("banned", true, now.Restriction.Code, now.Restriction.Reason, time.Time{})
}
