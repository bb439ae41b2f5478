package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/fence"
)

// simStore models the store on the fake clock: rows that change one transaction at a time, and a clock of its own. The
// tests of package store check the same behavior of the real one.
type simStore struct {
	inFlight sync.WaitGroup // delayed requests

	mu         sync.Mutex // guards the fields below
	identity   fence.IdentityRecord
	fences     map[ownership.Cliente]*simFence
	latest     map[ownership.Cliente]ownership.Token // highest token that each fence has ever had
	stale      []string                              // raises to a token below latest
	heartbeats map[string]*simHeartbeat
	imported   []ownership.Cliente // accounts that were added during the run, in ascending order
}

type simFence struct {
	fence.Fence
	former  fence.Fence
	settled bool
	stopped ownership.Token
}

type simHeartbeat struct {
	at      time.Time
	stopped ownership.Token
}

func newSimStore() *simStore {
	return &simStore{
		latest: make(map[ownership.Cliente]ownership.Token), fences: make(map[ownership.Cliente]*simFence),
		heartbeats: make(map[string]*simHeartbeat)}
}

// simDB is one process's connection.
type simDB struct {
	*simStore
	n *simNode
}

// call runs do if the request gets through, and returns its result if the response does.
func (d simDB) call(ctx context.Context, what string, do func() error) error {
	if !d.n.toStore.pass(ctx, what) {
		return ctx.Err()
	}
	d.mu.Lock()
	err := do()
	d.mu.Unlock()
	if !d.n.fromStore.pass(ctx, what) {
		return ctx.Err()
	}
	return err
}

// write is the check whether the store accepts writes.
func (d simDB) write(ctx context.Context) error {
	return d.call(ctx, "Room", func() error { return nil })
}

var errLost = errors.New("connection lost")

// late runs do some time after its caller got a connection error, as if the process or the network had been paused.
func (d simDB) late(what string, do func()) {
	pause := time.Duration(d.n.sim.chance.of(int(20*time.Second), d.n.name, "late", what))
	d.inFlight.Go(func() {
		time.Sleep(pause)
		d.mu.Lock()
		defer d.mu.Unlock()
		do()
	})
}

func upTo(t, limit ownership.Token) bool { return !limit.Less(t) }

func (d simDB) Raise(
	ctx context.Context, c ownership.Cliente, t ownership.Token, ended []string,
) (former fence.Fence, settled bool, err error) {
	process := d.n.process
	of := map[bool]int{true: 3, false: 30}[c == simUnpaired]
	if !d.n.sim.scripted && d.n.sim.chance.of(of, d.n.name, "lost", t.String()) == 0 {
		d.late(t.String(), func() { _, _, _ = d.raiseLocked(c, t, process, ended) }) // the response is lost
		return fence.Fence{}, false, errLost
	}
	err = d.call(ctx, "Raise"+c.String(), func() (err error) {
		former, settled, err = d.raiseLocked(c, t, process, ended)
		return err
	})
	return former, settled, err
}

func (d simDB) raiseLocked(
	c ownership.Cliente, t ownership.Token, process ownership.Process, ended []string,
) (former fence.Fence, settled bool, err error) {
	f := d.fences[c]
	if f == nil {
		f = &simFence{settled: true}
		d.fences[c] = f
	}
	if former = f.former; f.settled {
		former = f.Fence
	}
	switch {
	case f.Token == t && f.Process == process:
		return former, f.settled, nil
	case !f.Token.Less(t):
		return former, false, ownership.ErrFenced
	}
	if latest := d.latest[c]; t.Less(latest) {
		d.stale = append(d.stale, fmt.Sprintf("%s: cliente %s: %s raises its fence to %s after %s",
			time.Now().Format("05.000"), c, process.Node, t, latest))
	} else {
		d.latest[c] = t
	}
	settled = slices.Contains(ended, former.Process.Incarnation)
	f.former, f.Fence, f.settled = former, fence.Fence{Token: t, Process: process}, settled
	return former, settled, nil
}

func (d simDB) Settle(ctx context.Context, c ownership.Cliente, t ownership.Token, certain bool, fresh time.Duration) (ok bool, err error) {
	if d.n.sim.mutant == "no takeover delay" {
		certain = true
	}
	return ok, d.call(ctx, "Settle"+c.String(), func() error {
		f := d.fences[c]
		if f.Token != t {
			return ownership.ErrFenced
		}
		heartbeat := d.heartbeats[f.former.Process.Incarnation]
		ok = certain || upTo(f.former.Token, f.stopped) ||
			heartbeat == nil || time.Since(heartbeat.at) >= fresh || upTo(f.former.Token, heartbeat.stopped)
		f.settled = f.settled || ok
		return nil
	})
}

func (d simDB) HasStopped(ctx context.Context, c ownership.Cliente) (stopped bool, err error) {
	return stopped, d.call(ctx, "HasStopped"+c.String(), func() error {
		f := d.fences[c]
		heartbeat := d.heartbeats[f.former.Process.Incarnation]
		stopped = upTo(f.former.Token, f.stopped) || heartbeat != nil && upTo(f.former.Token, heartbeat.stopped)
		return nil
	})
}

func (d simDB) Swap(ctx context.Context, c ownership.Cliente, old, t ownership.Token) error {
	return d.call(ctx, "Swap"+c.String(), func() error {
		f := d.fences[c]
		switch {
		case f.Token == old && f.Process == d.n.process:
			f.Token = t
			d.latest[c] = t
		case f.Token != t || f.Process != d.n.process:
			return ownership.ErrFenced
		}
		return nil
	})
}

func (d simDB) MarkStopped(ctx context.Context, c ownership.Cliente, t ownership.Token) error {
	return d.call(ctx, "Stopped"+c.String(), func() error {
		if f := d.fences[c]; f.stopped.Less(t) {
			f.stopped = t
		}
		return nil
	})
}

// Erase behaves like DeleteUnpaired.
func (d simDB) Erase(ctx context.Context, c ownership.Cliente, t ownership.Token) error {
	return d.DeleteUnpaired(ctx, c, t)
}

// DeleteUnpaired has no rows to delete. Only a mutant deletes the fence.
func (d simDB) DeleteUnpaired(ctx context.Context, c ownership.Cliente, t ownership.Token) error {
	return d.call(ctx, "Forsake"+c.String(), func() error {
		if f := d.fences[c]; f.Token == t && d.n.sim.mutant == "fence deleted with the rows" {
			d.fences[c] = &simFence{settled: true}
		}
		return nil
	})
}

func (d simDB) Poll(ctx context.Context) (fence.PollResult, error) {
	heartbeat := func() error {
		if d.heartbeats[d.n.process.Incarnation] == nil {
			d.heartbeats[d.n.process.Incarnation] = &simHeartbeat{}
		}
		d.heartbeats[d.n.process.Incarnation].at = time.Now()
		return nil
	}
	st := fence.PollResult{Generation: 1, Clientes: make(map[ownership.Cliente]bool)}
	readFences := func() error {
		for c, f := range d.fences {
			if f.Process == d.n.process {
				st.Clientes[c] = true
			}
		}
		return nil
	}
	steps := []func() error{heartbeat, readFences}
	if d.n.sim.mutant == "no heartbeat" {
		steps = []func() error{readFences}
	}
	for _, step := range steps {
		if err := d.call(ctx, "Poll", step); err != nil {
			return fence.PollResult{}, err
		}
	}
	return st, nil
}

func (d simDB) EndHeartbeat(ctx context.Context) error {
	return d.call(ctx, "EndNote", func() error {
		if heartbeat := d.heartbeats[d.n.process.Incarnation]; heartbeat != nil {
			heartbeat.at = time.Time{}
		}
		return nil
	})
}

func (d simDB) MarkAllStopped(ctx context.Context, t ownership.Token) error {
	return d.call(ctx, "AllStopped", func() error { d.heartbeats[d.n.process.Incarnation] = &simHeartbeat{stopped: t}; return nil })
}

func (d simDB) RunningOnHeartbeats(ctx context.Context, fresh time.Duration) (map[string]bool, error) {
	running := make(map[string]bool)
	return running, d.call(ctx, "Riders", func() error {
		for incarnation, n := range d.heartbeats {
			running[incarnation] = time.Since(n.at) < fresh
		}
		return nil
	})
}
