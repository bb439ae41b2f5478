package lifecycle

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
)

// TestInvariants sends random events, and checks the invariants in the package comment.
func TestInvariants(t *testing.T) {
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	chance := rand.New(rand.NewPCG(seed, 0))
	connects := 0
	for range 300 {
		now := start
		w := walker{m: New(now, 3), linked: chance.IntN(2) == 0}
		w.m.Step(now, Begin{})
		var begun []time.Time
		for range 300 {
			now = now.Add(time.Duration(chance.Int64N(int64(300 * time.Millisecond))))
			events := w.possible()
			event, was := events[chance.IntN(len(events))], w.m.phase
			if scanned, ok := event.(Scanned); ok {
				w.linked = true
				event = scanned
			}
			effects := w.m.Step(now, event)
			w.close = nil
			if _, ok := event.(Deleted); ok {
				w.linked = false
			}
			if !allowed(event, was, effects) {
				t.Fatalf("%T while %s asks for %v", event, was, effects)
			}
			for _, effect := range effects {
				switch effect := effect.(type) {
				case Close:
					w.close = effect.How
				case Connect:
					connects++
					begun = append(slices.DeleteFunc(begun, func(at time.Time) bool { return now.Sub(at) >= connectionWindow }), now)
					if len(begun) > maxConnections {
						t.Fatalf("%d connections in %v", len(begun), connectionWindow)
					}
				case Finish:
					if w.linked {
						t.Fatalf("a paired account is given up: %v", effect.Cause)
					}
				}
			}
			if told := w.m.Snapshot(); told.QR != "" && told.State != account.QRRequired || w.m.phase == Resting && was != Resting && told.Pending {
				t.Fatalf("%T while %s: callers are told %+v", event, was, told)
			}
		}
	}
	if connects < 1000 {
		t.Errorf("only %d connections", connects)
	}
}

// allowed reports whether an event may return these effects. Proceed answers only requests and orders, and Deadline and
// Close only events of a connection. An event that answers an effect returns exactly one effect that has an answer
// itself, after any number of Drops.
func allowed(event Event, was Phase, effects []Effect) bool {
	for i, effect := range effects {
		last := i == len(effects)-1
		switch effect.(type) {
		case Drop:
			if last {
				return false
			}
		case Proceed:
			switch event.(type) {
			case Request, Restart, Halt, Unlink:
			default:
				return false
			}
		case Deadline, Close:
			if was != Connecting && was != Showing && was != Online {
				return false
			}
		default:
			if !last {
				return false
			}
		}
	}
	switch event.(type) {
	case Found, Elapsed, Returned, Refreshed, Deleted, DeleteFailed, Ended:
		return len(effects) > 0 || was == Over
	}
	return true
}
