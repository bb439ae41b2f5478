package app

import (
	"context"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// errand stands in for the session of a cliente that is not paired any more, while webhooks have not had all of its events: an
// owner delivers them. It is in no touch with WhatsApp. It makes room for a session as soon as somebody asks for the cliente.
type errand struct {
	hold    *ownership.Hold
	account quiescent
	quit    chan error // capacity 1
	ended   context.Context
	err     error // valid once ended is
}

// quiescent is what an errand needs of the cliente's stored state.
type quiescent interface {
	// Listen has the log read, so that its listener knows where it ends.
	Listen()
	Quiesce()
}

// errandLook is between two looks whether something is left to be delivered.
const errandLook = 10 * time.Second

// startErrand returns an errand that ends when left says that nothing is left.
func startErrand(hold *ownership.Hold, a quiescent, left func(context.Context) (bool, error)) *errand {
	ended, end := context.WithCancel(context.Background())
	e := &errand{hold: hold, account: a, quit: make(chan error, 1), ended: ended}
	a.Listen()
	go func() { // it ends by Stop, or with the hold; AfterDone tells of its end
		defer end()
		e.err = e.run(left)
		hold.End(e.err)
		a.Quiesce()
	}()
	return e
}

func (e *errand) run(left func(context.Context) (bool, error)) error {
	look := time.NewTicker(errandLook)
	defer look.Stop()
	for {
		if more, err := left(e.hold.Context()); err == nil && !more {
			return ownership.ErrReleased
		}
		select {
		case <-look.C:
		case cause := <-e.quit:
			return cause
		case <-e.hold.Context().Done():
			return context.Cause(e.hold.Context())
		}
	}
}

// Stop ends the errand.
func (e *errand) Stop(cause error) {
	select {
	case e.quit <- cause:
	default:
	}
}

// Wake ends the errand: somebody asks for the cliente.
func (e *errand) Wake() { e.Stop(ownership.ErrReleased) }

// Snapshot says that the cliente's next owner is to be asked.
func (e *errand) Snapshot() account.Snapshot {
	return account.Snapshot{State: account.NotInitialized, Ending: true}
}

func (e *errand) Changed() <-chan struct{} { return e.ended.Done() }

// Do carries out nothing: the cliente's next owner is to be asked.
func (e *errand) Do(context.Context, account.Command) error { return ownership.ErrReleased }

func (e *errand) Written(context.Context) {}
func (e *errand) Answered(string)         {}

// Paired says that the errand is none of those clientes that end when nobody asks for them, and that a node has few of.
func (e *errand) Paired() bool { return true }

// Unpaired returns false: an errand links nothing.
func (e *errand) Unpaired() bool { return false }
func (e *errand) Halted() bool   { return false }

// HasOwnWay returns false: an errand doesn't connect to WhatsApp.
func (e *errand) HasOwnWay() bool { return false }

// Linking is always false: there is no connection.
func (e *errand) Linking() bool { return false }

// AfterDone calls f on a new goroutine once the errand has ended.
func (e *errand) AfterDone(f func()) { context.AfterFunc(e.ended, f) }

// Err returns why the errand ended.
func (e *errand) Err() error {
	if e.ended.Err() == nil {
		return nil
	}
	return e.err
}

// errands are the clientes that this node takes for the sake of what is left to be delivered.
type errands struct {
	mu  sync.Mutex // guards due
	due map[ownership.Cliente]struct{}
}

// add has the next session of a cliente be an errand.
func (e *errands) add(c ownership.Cliente) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.due == nil {
		e.due = make(map[ownership.Cliente]struct{})
	}
	e.due[c] = struct{}{}
}

// take says whether the session of a cliente that begins now is an errand.
func (e *errands) take(c ownership.Cliente) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	_, ok := e.due[c]
	delete(e.due, c)
	return ok
}
