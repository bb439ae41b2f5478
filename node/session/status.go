package session

import (
	"errors"
	"runtime/pprof"
	"time"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/lifecycle"
)

// publishRetry is the pause before another attempt to store a session.status.
const publishRetry = time.Second

// telling tracks the session.status events of a session. Session.mu guards it.
type telling struct {
	last    account.State // in the last event; "": there was none
	loaded  bool          // last has been read from the store
	running bool          // publishStates is running
	closed  bool          // no more events are published
}

// recall takes over the state in the last session.status of any owner, as read with the device.
func (s *Session) recall(device *wastore.Device, err error) {
	if errors.Is(err, account.ErrStoreUnavailable) {
		return
	}
	state := s.stores.Device.LastStatus()
	if state == "" && err == nil && device.ID != nil {
		state = account.Ready // the log no longer has the event
	}
	s.mu.Lock()
	isFirst := !s.told.loaded
	if isFirst {
		s.told.last, s.told.loaded = state, true
	}
	s.mu.Unlock()
	if last := s.stores.Device.Last(); isFirst {
		s.step(lifecycle.Recalled{
			OfflineSince: last.LastOnline(), Unlinked: last.Unlinked, LastPhone: last.LastPhone, Fetches: last.Fetches,
		})
	}
}

// publishLocked starts publishStates if a session.status is due, or may be due later. Thousands of sessions stay READY,
// so none has a goroutine for this all the time.
func (s *Session) publishLocked(at time.Time, now account.Snapshot) {
	if !s.told.loaded || s.told.running || s.told.closed {
		return
	}
	if due, again := lifecycle.Notice(at, now, s.told.last); due || again > 0 {
		s.told.running = true
		s.tellers.Go(s.publishStates)
	}
}

// publishStates stores a session.status for each state that is due, and returns when time alone makes no other one due.
func (s *Session) publishStates() {
	pprof.SetGoroutineLabels(s.labels)
	for {
		s.mu.Lock()
		at, now, changed, told := time.Now(), s.machine.Snapshot(), s.changed, s.told.last
		due, again := lifecycle.Notice(at, now, told)
		if s.told.closed || s.ctx.Err() != nil || !due && again == 0 {
			s.told.running = false
			s.mu.Unlock()
			return
		}
		s.mu.Unlock()
		if due {
			if s.publishState(at, now, told) {
				continue
			}
			again = publishRetry
		}
		timer := time.NewTimer(again)
		select {
		case <-timer.C:
		case <-changed:
		case <-s.ctx.Done():
		}
		timer.Stop()
	}
}

// publishState stores the event of one state, after a session.restriction if WhatsApp has banned or locked the account.
// It returns false if the store failed, which the store has logged.
func (s *Session) publishState(at time.Time, now account.Snapshot, previous account.State) bool {
	if now.State == account.DisconnectedBanned && s.stores.Events.Put(s.ctx, account.EventRestriction, at, s.restriction(now)) != nil {
		return false
	}
	if s.stores.Events.Put(s.ctx, account.EventStatus, at, payload.Status(now, previous)) != nil {
		return false // the retry repeats the restriction
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.told.last = now.State
	return true
}

// endTelling stops publishStates and waits for it.
func (s *Session) endTelling() {
	s.mu.Lock()
	s.told.closed = true
	close(s.changed) // wakes publishStates
	s.changed = make(chan struct{})
	s.mu.Unlock()
	s.tellers.Wait()
}
