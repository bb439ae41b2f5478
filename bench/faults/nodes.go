package faults

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// returnWait bounds the wait for a node to be back on every ring, or for a session to be READY.
const returnWait = 2 * time.Minute

// busiest returns the node with most clientes, and these.
func (w *world) busiest(ctx context.Context) (*cluster.Node, []ownership.Cliente, error) {
	owned, err := w.ownedBy(ctx)
	if err != nil {
		return nil, nil, err
	}
	most := ""
	for _, name := range sortedKeys(owned) {
		if len(owned[name]) > len(owned[most]) {
			most = name
		}
	}
	n := w.Node(most)
	if n == nil {
		return nil, nil, fmt.Errorf("most clientes are owned by %q, which is no node of ours", most)
	}
	return n, owned[most], nil
}

// owners returns the nodes that own clientes, one at least.
func (w *world) owners(owned map[string][]ownership.Cliente) ([]*cluster.Node, error) {
	owners := slices.DeleteFunc(w.Nodes(), func(n *cluster.Node) bool { return len(owned[n.Name()]) == 0 })
	if len(owners) == 0 {
		return nil, errors.New("no node owns anything")
	}
	return owners, nil
}

// back waits until a node is on every ring again, and every session READY.
func (w *world) back(ctx context.Context, n *cluster.Node, r *Result) error {
	waiting, cancel := context.WithTimeoutCause(ctx, returnWait, fmt.Errorf("waited %v", returnWait))
	defer cancel()
	if err := w.everybodySees(waiting, n); err != nil {
		return err
	}
	w.ready(ctx, r)
	return nil
}

// ready tells of sessions that are not READY in time.
func (w *world) ready(ctx context.Context, r *Result) {
	not := w.allReady(ctx, returnWait)
	r.noteAll("not READY again: %s", not)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.notReady += len(not)
}

// restartAll stops each node by SIGTERM and starts it again, one after the other, and returns how many ended with another code than 0.
// It calls before before each stop.
func (w *world) restartAll(ctx context.Context, r *Result, before func()) (bad int, err error) {
	for _, n := range w.Nodes() {
		before()
		stopping := time.Now()
		ending, cancel := context.WithTimeout(ctx, returnWait)
		code, err := n.Terminate(ending)
		cancel()
		if err != nil {
			return bad, err
		}
		w.o.say("%s ended with code %d after %v", n.Name(), code, time.Since(stopping).Round(time.Millisecond))
		if code != 0 {
			bad++
			r.Notes = append(r.Notes, fmt.Sprintf("%s ended with code %d\n%s", n.Name(), code, n.Tail()))
		}
		if err := n.Start(ctx); err != nil {
			return bad, err
		}
		if err := w.back(ctx, n, r); err != nil {
			return bad, err
		}
		// The next node stops once the load balancer uses this one again.
		if err := testkit.Sleep(ctx, fall*lookEvery); err != nil {
			return bad, err
		}
	}
	return bad, nil
}

// killEvery is the minimum time between two kills. Each kill costs a device two logins, one at the node that takes over and one when it
// moves back. That makes four in 10 s, so anything above mostLogins is the product's fault.
const killEvery = 6 * time.Second

// killAgainAndAgain kills one owner after the other, each once the one before is back, and not before killEvery.
func (w *world) killAgainAndAgain(ctx context.Context, r *Result) error {
	rng := rand.New(rand.NewPCG(w.o.Seed, 0))
	r.tell("seed", float64(w.o.Seed), "")
	died := 0
	for round := range w.o.Rounds {
		owned, err := w.ownedBy(ctx)
		if err != nil {
			return err
		}
		owners, err := w.owners(owned)
		if err != nil {
			return err
		}
		n := owners[rng.IntN(len(owners))]
		next := time.Now().Add(killEvery)
		n.Kill()
		w.o.say("kill %d: %s", round+1, n.Name())
		if err := n.Start(ctx); err != nil {
			return err
		}
		if err := w.back(ctx, n, r); err != nil {
			return err
		}
		for _, other := range w.Nodes() {
			if !other.Running() {
				died++
				if err := other.Start(ctx); err != nil {
					return err
				}
			}
		}
		if err := testkit.Sleep(ctx, time.Until(next)); err != nil {
			return err
		}
	}
	r.tell("kills", float64(w.o.Rounds), "")
	r.atMost("nodes that died beside", float64(died), "", 0)
	return nil
}
