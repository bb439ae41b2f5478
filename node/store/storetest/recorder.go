package storetest

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store"
)

// Recorder is a Listener that records its calls.
type Recorder struct {
	Changed chan struct{} // signals a call; capacity 1

	mu        sync.Mutex // guards the fields below
	published []account.Event
	advanced  []int64
}

// NewRecorder returns an empty Recorder.
func NewRecorder() *Recorder { return &Recorder{Changed: make(chan struct{}, 1)} }

// Publish implements eventlog.Listener.
func (e *Recorder) Publish(event account.Event) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.published = append(e.published, event)
	e.notify()
}

// Advance implements eventlog.Listener.
func (e *Recorder) Advance(last int64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.advanced = append(e.advanced, last)
	e.notify()
}

func (e *Recorder) notify() {
	select {
	case e.Changed <- struct{}{}:
	default:
	}
}

// Published returns the published events.
func (e *Recorder) Published() []account.Event {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.published)
}

// Names returns the published events, each as its sequence and name.
func (e *Recorder) Names() (list []string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, event := range e.published {
		list = append(list, fmt.Sprint(event.Sequence, " ", event.Name))
	}
	return list
}

// Last returns the highest sequence reported so far.
func (e *Recorder) Last() (last int64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, event := range e.published {
		last = max(last, event.Sequence)
	}
	return max(last, slices.Max(append([]int64{0}, e.advanced...)))
}

// WaitFor waits until a call of the listener makes condition true.
func (e *Recorder) WaitFor(t *testing.T, what string, condition func() bool) {
	t.Helper()
	limit := time.After(testwait.Timeout)
	for !condition() {
		select {
		case <-e.Changed:
		case <-limit:
			t.Fatalf("timed out waiting for %s; published %q, last sequence %d", what, e.Names(), e.Last())
		}
	}
}

// RecordedAccount returns a paired account, its device's stores, and the recorder that listens to its log.
func RecordedAccount(t *testing.T, s *store.Store, c ownership.Cliente, revision int64) (*store.Account, *AllStores, *Recorder) {
	t.Helper()
	PairedAccount(t, s, c, revision, fmt.Sprintf("54911%08d", c))
	_, hold := Acquire(t, s, c, revision+1)
	e := NewRecorder()
	a := s.Account(hold, e)
	device, err := a.Container.Device(Context(t))
	if err != nil {
		t.Fatal(err)
	}
	return a, Stores(device), e
}
