package workload

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

const eventPollInterval = 20 * time.Millisecond

// Watcher follows the emulator's event log and keeps what the checks need. The emulator itself keeps only the newest events.
type Watcher struct {
	stop    context.CancelFunc
	running sync.WaitGroup

	mu         sync.Mutex                 // guards the fields below
	changed    chan struct{}              // closed and replaced when events arrive
	byID       map[string][]referee.Event // by message ID
	sockets    map[string][]SocketEvent   // by phone number
	violations []referee.Event
	errs       []error
}

// SocketEvent is the login or the end of one of an account's sockets.
type SocketEvent struct {
	At    time.Time
	Login bool
}

// Watch follows the log from its first event until Close is called.
func Watch(phones Phones) *Watcher {
	ctx, stop := context.WithCancel(context.Background())
	w := &Watcher{
		stop: stop, changed: make(chan struct{}), byID: make(map[string][]referee.Event), sockets: make(map[string][]SocketEvent),
	}
	w.running.Go(func() {
		for last := int64(0); ; {
			events, err := phones.Events(ctx, last)
			if ctx.Err() != nil {
				return
			}
			last = w.record(last, events, err)
			if testkit.Sleep(ctx, eventPollInterval) != nil {
				return
			}
		}
	})
	return w
}

// Close stops following the log.
func (w *Watcher) Close() {
	w.stop()
	w.running.Wait()
}

// record stores the result of polling for the events after last, and returns the number of the newest event.
func (w *Watcher) record(last int64, events []referee.Event, err error) int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	if err != nil {
		w.errs = append(w.errs, fmt.Errorf("reading the emulator's events: %w", err))
		return last
	}
	for _, e := range events {
		if e.N != last+1 {
			w.errs = append(w.errs, fmt.Errorf("missed the emulator's events %d to %d", last+1, e.N-1))
		}
		last = e.N
		if e.ID != "" {
			w.byID[e.ID] = append(w.byID[e.ID], e)
		}
		switch e.Kind {
		case referee.KindLogin, referee.KindLogout:
			w.sockets[e.Number] = append(w.sockets[e.Number], SocketEvent{e.At, e.Kind == referee.KindLogin})
		case referee.KindOverlap, referee.KindConflict, referee.KindFork, referee.KindUndecryptable, referee.KindEmpty, referee.KindStale:
			w.violations = append(w.violations, e)
		}
	}
	if len(events) > 0 {
		close(w.changed)
		w.changed = make(chan struct{})
	}
	return last
}

// Await waits until done returns true. It calls done again whenever the log has grown.
func (w *Watcher) Await(ctx context.Context, done func() bool) error {
	for {
		w.mu.Lock()
		changed := w.changed
		w.mu.Unlock()
		if done() {
			return nil
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-changed:
		}
	}
}

// AwaitReceipts waits for up to the timeout until the accounts have acknowledged all the incoming messages. It returns those that
// are still unacknowledged.
func (w *Watcher) AwaitReceipts(ctx context.Context, incoming []Message, timeout time.Duration) (missing []Message) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	missing = slices.Clone(incoming)
	_ = w.Await(ctx, func() bool { // after a timeout, missing is the result
		missing = slices.DeleteFunc(missing, w.HasReceipt)
		return len(missing) == 0
	})
	return missing
}

// HasReceipt reports whether the account has acknowledged an incoming message. A request to send it again doesn't count.
func (w *Watcher) HasReceipt(m Message) bool {
	number := cluster.NumberOf(m.Account)
	return slices.ContainsFunc(w.History(m.ID), func(e referee.Event) bool {
		return e.Kind == referee.KindReceipt && e.Number == number && e.Detail != "retry"
	})
}

// IsShown reports whether a phone has decrypted an outgoing message.
func (w *Watcher) IsShown(m Message) bool {
	return slices.ContainsFunc(w.History(m.ID), func(e referee.Event) bool { return e.Kind == referee.KindInbox })
}

// History returns the events of a message, oldest first.
func (w *Watcher) History(id string) []referee.Event {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.byID[id])
}

// Sockets returns the socket events of the account with a phone number, oldest first.
func (w *Watcher) Sockets(number string) []SocketEvent {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.sockets[number])
}

// Logins returns the times of all accounts' logins after from and until to, in no particular order.
func (w *Watcher) Logins(from, to time.Time) (times []time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, events := range w.sockets {
		for _, e := range events {
			if e.Login && e.At.After(from) && !e.At.After(to) {
				times = append(times, e.At)
			}
		}
	}
	return times
}

// Violations returns the events that the referee holds against the cluster, such as forked ratchets and overlapping sockets.
func (w *Watcher) Violations() []referee.Event {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.violations)
}

// Errors returns the failures to read the log, and the gaps in it.
func (w *Watcher) Errors() []error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.errs)
}
