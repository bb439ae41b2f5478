package session

import (
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/lifecycle"
	"session-manager/node/session/webversion"
)

// stateTracker guards a session's state machine, and reports each change to the store, the connection and subscribers.
type stateTracker struct {
	conn       *conn.Conn
	store      StateStore
	events     EventStore
	versions   *webversion.Keeper
	proceed    chan struct{}  // capacity 1; signals the run loop to stop waiting
	publishing sync.WaitGroup // tracks the publishStates goroutine

	mu        sync.Mutex // guards the fields below; acquired before conn's lock
	machine   lifecycle.Machine
	changed   chan struct{}
	publisher statusPublisher
}

func newStateTracker(c *conn.Conn, store StateStore, events EventStore, versions *webversion.Keeper, m lifecycle.Machine) *stateTracker {
	c.SetStatus(m.Snapshot())
	return &stateTracker{
		conn: c, store: store, events: events, versions: versions, machine: m, proceed: make(chan struct{}, 1), changed: make(chan struct{}),
	}
}

// Snapshot returns the session's current state, and marks it as seen by a caller.
func (t *stateTracker) Snapshot() account.Snapshot {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.machine.Report()
}

// peek is like Snapshot, but doesn't mark the state as seen.
func (t *stateTracker) peek() account.Snapshot {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.machine.Snapshot()
}

// current returns only the session's state.
func (t *stateTracker) current() account.State {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.machine.State()
}

// Changed returns a channel that is closed at the next change, or when the session ends. Call it before Snapshot.
func (t *stateTracker) Changed() <-chan struct{} {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.changed
}

// step passes an event to the state machine, and returns the effects to execute.
func (t *stateTracker) step(event lifecycle.Event) []lifecycle.Effect {
	return t.stepAt(time.Now(), event)
}

func (t *stateTracker) stepAt(now time.Time, event lifecycle.Event) []lifecycle.Effect {
	before, after, effects := t.stepMachine(now, event)
	if after.State != before.State {
		t.conn.Node.Metrics.StateChanged(before.State, after.State)
		t.logState(after)
	}
	t.countOutdated(before, after)
	if after.QR != "" && after.QR != before.QR {
		t.events.Announce(account.EventQR, payload.QR(after.QR, after.QRExpires))
	}
	switch e := event.(type) { // in any state, because subscribers may have no other way to find out
	case lifecycle.PasskeyRequested:
		t.events.Announce(account.EventPasskey, payload.Passkey(account.StageChallenge, e.Request, ""))
	case lifecycle.PasskeyAccepted:
		if e.Code != "" {
			t.events.Announce(account.EventPasskey, payload.Passkey(account.StageConfirm, "", e.Code))
		}
	}
	return effects
}

// stepMachine is the part of stepAt that holds mu.
func (t *stateTracker) stepMachine(now time.Time, event lifecycle.Event) (before, after account.Snapshot, effects []lifecycle.Effect) {
	t.mu.Lock()
	defer t.mu.Unlock()
	before = t.machine.Snapshot()
	effects = t.machine.Step(now, event)
	after = t.machine.Snapshot()
	if after != before {
		t.conn.SetStatus(after) // under mu, so that nobody sees the new state before Admit does
	}
	for _, effect := range effects {
		switch effect.(type) {
		case lifecycle.Proceed:
			select {
			case t.proceed <- struct{}{}:
			default:
			}
		case lifecycle.Wait, lifecycle.Connect: // drop a Proceed that was meant for an earlier wait
			select {
			case <-t.proceed:
			default:
			}
		}
	}
	if after != before {
		close(t.changed)
		t.changed = make(chan struct{})
	}
	if after != before && !after.Pending {
		t.store.SaveSnapshot(after)
	}
	if lifecycle.EndsOutage(now, before, after) {
		t.publisher.outage = before.OfflineSince
	}
	t.publishLocked(now, after)
	return before, after, effects
}

// logState logs a state change. It skips a rejected version, which package webversion logs once for the node.
func (t *stateTracker) logState(snapshot account.Snapshot) {
	if snapshot.LastError.Code == lifecycle.CodeOutdated {
		return
	}
	attributes := []any{"state", string(snapshot.State), "attempts", snapshot.Attempts, "err", snapshot.LastError.Message}
	if snapshot.LastError.Code != "" {
		allowed, skipped := t.conn.LogLimiter.Allow(string(snapshot.State)+" "+snapshot.LastError.Message, time.Now())
		if !allowed {
			return
		}
		if skipped > 0 {
			attributes = append(attributes, "repeated", skipped)
		}
	}
	t.conn.Log.Info("session", attributes...)
}

// countOutdated updates the engine's count of accounts that are waiting for a newer version.
func (t *stateTracker) countOutdated(before, after account.Snapshot) {
	was, is := before.LastError.Code == lifecycle.CodeOutdated, after.LastError.Code == lifecycle.CodeOutdated
	switch {
	case is && !was:
		t.versions.AddWaiting(1)
	case was && !is:
		t.versions.AddWaiting(-1)
	}
}

// peekPaired is like peek, and also reports whether the account has credentials.
func (t *stateTracker) peekPaired() (snapshot account.Snapshot, paired bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.machine.Snapshot(), t.machine.Paired()
}

// peekInterrupted is like peek, and also reports whether a pairing was interrupted.
func (t *stateTracker) peekInterrupted() (snapshot account.Snapshot, interrupted bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.machine.Snapshot(), t.machine.Interrupted()
}

// isStable reports whether the connection has lasted long enough to reset the failure counters.
func (t *stateTracker) isStable() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.machine.IsStable(time.Now())
}
