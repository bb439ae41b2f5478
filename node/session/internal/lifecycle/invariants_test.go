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
	rng := rand.New(rand.NewPCG(seed, 0))
	connects := 0
	for range 300 {
		now := start
		w := walker{m: New(now, 3), linked: rng.IntN(2) == 0}
		w.m.Step(now, Begin{})
		var starts []time.Time
		for range 300 {
			now = now.Add(time.Duration(rng.Int64N(int64(300 * time.Millisecond))))
			events := w.possible()
			event, prev := events[rng.IntN(len(events))], w.m.phase
			if scanned, ok := event.(Scanned); ok {
				w.linked = true
				event = scanned
			}
			effects := w.m.Step(now, event)
			w.close = nil
			if _, ok := event.(Deleted); ok {
				w.linked = false
			}
			if !allowed(event, prev, effects) {
				t.Fatalf("%T in phase %s returned unexpected effects %v", event, prev, effects)
			}
			for _, effect := range effects {
				switch effect := effect.(type) {
				case Close:
					w.close = effect.How
				case Connect:
					connects++
					starts = append(slices.DeleteFunc(starts, func(at time.Time) bool { return now.Sub(at) >= connectionWindow }), now)
					if len(starts) > maxConnections {
						t.Fatalf("%d connections in %v", len(starts), connectionWindow)
					}
				case Finish:
					if w.linked {
						t.Fatalf("the session of a paired account finished: %v", effect.Cause)
					}
				}
			}
			if snap := w.m.Snapshot(); snap.QR != "" && snap.State != account.QRRequired || w.m.phase == Resting && prev != Resting && snap.Pending {
				t.Fatalf("%T in phase %s: inconsistent snapshot %+v", event, prev, snap)
			}
		}
	}
	if connects < 1000 {
		t.Errorf("only %d connections", connects)
	}
}

// allowed reports whether an event may return these effects. Only requests and commands return Proceed, and only events
// of a connection return Deadline and Close. An event that is the result of an effect returns exactly one effect that
// has a result itself, after any number of Drops.
func allowed(event Event, prev Phase, effects []Effect) bool {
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
			if prev != Connecting && prev != Showing && prev != Online {
				return false
			}
		default:
			if !last {
				return false
			}
		}
	}
	switch event.(type) {
	case Found, Elapsed, StoreRecovered, Refreshed, Deleted, DeleteFailed, Ended:
		return len(effects) > 0 || prev == Over
	}
	return true
}
