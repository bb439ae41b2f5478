package app

import (
	"context"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// deliveryOnlySession stands in for the session of an account that is stopped or no longer paired, but has undelivered webhook events
// or expired outbox items, which only an owner can handle. It never connects to WhatsApp, and ends as soon as a request needs a real
// session.
type deliveryOnlySession struct {
	hold    *ownership.Hold
	account deliveryOnlyStore
	quit    chan error // capacity 1
	done    context.Context
	err     error // valid once done is canceled
}

// deliveryOnlyStore is the part of an account's store that a deliveryOnlySession uses.
type deliveryOnlyStore interface {
	// Listen reads the event log, so that its listener learns where the log ends.
	Listen()
	Quiesce()
}

// backlogCheckInterval is how often a deliveryOnlySession checks for undelivered events.
const backlogCheckInterval = 10 * time.Second

// startDeliveryOnly starts a session that ends once hasBacklog returns false.
func startDeliveryOnly(hold *ownership.Hold, a deliveryOnlyStore, hasBacklog func(context.Context) (bool, error)) *deliveryOnlySession {
	done, cancel := context.WithCancel(context.Background())
	s := &deliveryOnlySession{hold: hold, account: a, quit: make(chan error, 1), done: done}
	a.Listen()
	go func() { // ends on Stop or with the hold; AfterDone reports the end
		defer cancel()
		s.err = s.run(hasBacklog)
		hold.End(s.err)
		a.Quiesce()
	}()
	return s
}

func (s *deliveryOnlySession) run(hasBacklog func(context.Context) (bool, error)) error {
	ticker := time.NewTicker(backlogCheckInterval)
	defer ticker.Stop()
	for {
		if more, err := hasBacklog(s.hold.Context()); err == nil && !more {
			return ownership.ErrReleased
		}
		select {
		case <-ticker.C:
		case cause := <-s.quit:
			return cause
		case <-s.hold.Context().Done():
			return context.Cause(s.hold.Context())
		}
	}
}

// Stop ends the session.
func (s *deliveryOnlySession) Stop(cause error) {
	select {
	case s.quit <- cause:
	default:
	}
}

// Wake ends the session, because a request needs a real one.
func (s *deliveryOnlySession) Wake() { s.Stop(ownership.ErrReleased) }

// Snapshot reports the session as ending, so that callers retry with the account's next owner.
func (s *deliveryOnlySession) Snapshot() account.Snapshot {
	return account.Snapshot{State: account.NotInitialized, Ending: true}
}

func (s *deliveryOnlySession) Changed() <-chan struct{} { return s.done.Done() }

// Do rejects every command, so that the caller retries with the account's next owner.
func (s *deliveryOnlySession) Do(context.Context, account.Command) error {
	return ownership.ErrReleased
}

func (s *deliveryOnlySession) WaitSaved(context.Context) {}
func (s *deliveryOnlySession) ResponseDelivered(string)  {}

// Paired returns true, so the idle timeout and the cap on unpaired accounts don't apply.
func (s *deliveryOnlySession) Paired() bool { return true }

// Unpaired returns false, because the session never starts a pairing.
func (s *deliveryOnlySession) Unpaired() bool { return false }
func (s *deliveryOnlySession) Halted() bool   { return false }

// Online returns false, so the outbox only expires items.
func (s *deliveryOnlySession) Online() (phone string, ok bool) { return "", false }

// HasOwnProxy returns false, because the session doesn't connect to WhatsApp.
func (s *deliveryOnlySession) HasOwnProxy() bool { return false }

// Linking returns false, because there is no connection.
func (s *deliveryOnlySession) Linking() bool { return false }

// AfterDone calls f on a new goroutine once the session has ended.
func (s *deliveryOnlySession) AfterDone(f func()) { context.AfterFunc(s.done, f) }

// Err returns why the session ended, or nil while it runs.
func (s *deliveryOnlySession) Err() error {
	if s.done.Err() == nil {
		return nil
	}
	return s.err
}

// deliveryOnlySet holds the accounts that this node acquires only to deliver their remaining events.
type deliveryOnlySet struct {
	mu      sync.Mutex // guards pending
	pending map[ownership.Cliente]struct{}
}

// add makes the account's next session a deliveryOnlySession.
func (s *deliveryOnlySet) add(c ownership.Cliente) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.pending == nil {
		s.pending = make(map[ownership.Cliente]struct{})
	}
	s.pending[c] = struct{}{}
}

// take removes the account from the set and reports whether it was present.
func (s *deliveryOnlySet) take(c ownership.Cliente) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, ok := s.pending[c]
	delete(s.pending, c)
	return ok
}
