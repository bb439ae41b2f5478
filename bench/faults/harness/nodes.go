package harness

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

// RecoveryTimeout bounds the wait for a node to be back on every ring, or for a session to be READY.
const RecoveryTimeout = 2 * time.Minute

// Busiest returns the node with most clientes, and these.
func (fx *Fixture) Busiest(ctx context.Context) (*cluster.Node, []ownership.Cliente, error) {
	owned, err := fx.AccountsByOwner(ctx)
	if err != nil {
		return nil, nil, err
	}
	most := ""
	for _, name := range SortedKeys(owned) {
		if len(owned[name]) > len(owned[most]) {
			most = name
		}
	}
	n := fx.Node(most)
	if n == nil {
		return nil, nil, fmt.Errorf("most clientes are owned by %q, which is no node of ours", most)
	}
	return n, owned[most], nil
}

// Owners returns the nodes that own clientes, one at least.
func (fx *Fixture) Owners(owned map[string][]ownership.Cliente) ([]*cluster.Node, error) {
	owners := slices.DeleteFunc(fx.Nodes(), func(n *cluster.Node) bool { return len(owned[n.Name()]) == 0 })
	if len(owners) == 0 {
		return nil, errors.New("no node owns anything")
	}
	return owners, nil
}

// AwaitRejoin waits until a node is on every ring again, and every session READY.
func (fx *Fixture) AwaitRejoin(ctx context.Context, n *cluster.Node, r *Result) error {
	waiting, cancel := context.WithTimeoutCause(ctx, RecoveryTimeout, fmt.Errorf("waited %v", RecoveryTimeout))
	defer cancel()
	if err := fx.AwaitMember(waiting, n); err != nil {
		return err
	}
	fx.AwaitReady(ctx, r)
	return nil
}

// AwaitReady tells of sessions that are not READY in time.
func (fx *Fixture) AwaitReady(ctx context.Context, r *Result) {
	not := fx.allReady(ctx, RecoveryTimeout)
	r.NoteAll("not READY again: %s", not)
	fx.mu.Lock()
	defer fx.mu.Unlock()
	fx.notReady += len(not)
}

// RestartAll stops each node by SIGTERM and starts it again, one after the other, and returns how many ended with another code than 0.
// It calls before before each stop.
func (fx *Fixture) RestartAll(ctx context.Context, r *Result, before func()) (bad int, err error) {
	for _, n := range fx.Nodes() {
		before()
		stopping := time.Now()
		ending, cancel := context.WithTimeout(ctx, RecoveryTimeout)
		code, err := n.Terminate(ending)
		cancel()
		if err != nil {
			return bad, err
		}
		fx.Opts.Logf("%s ended with code %d after %v", n.Name(), code, time.Since(stopping).Round(time.Millisecond))
		if code != 0 {
			bad++
			r.Notes = append(r.Notes, fmt.Sprintf("%s ended with code %d\n%s", n.Name(), code, n.Tail()))
		}
		if err := n.Start(ctx); err != nil {
			return bad, err
		}
		if err := fx.AwaitRejoin(ctx, n, r); err != nil {
			return bad, err
		}
		// The next node stops once the load balancer uses this one again.
		if err := testkit.Sleep(ctx, fall*PollInterval); err != nil {
			return bad, err
		}
	}
	return bad, nil
}

// killEvery is the minimum time between two kills. Each kill costs a device two logins, one at the node that takes over and one when it
// moves back. That makes four in 10 s, so anything above mostLogins is the product's fault.
const killEvery = 6 * time.Second

// KillRepeatedly kills one owner after the other, each once the one before is back, and not before killEvery.
func (fx *Fixture) KillRepeatedly(ctx context.Context, r *Result) error {
	rng := rand.New(rand.NewPCG(fx.Opts.Seed, 0))
	r.Record("seed", float64(fx.Opts.Seed), "")
	died := 0
	for round := range fx.Opts.Rounds {
		owned, err := fx.AccountsByOwner(ctx)
		if err != nil {
			return err
		}
		owners, err := fx.Owners(owned)
		if err != nil {
			return err
		}
		n := owners[rng.IntN(len(owners))]
		next := time.Now().Add(killEvery)
		n.Kill()
		fx.Opts.Logf("kill %d: %s", round+1, n.Name())
		if err := n.Start(ctx); err != nil {
			return err
		}
		if err := fx.AwaitRejoin(ctx, n, r); err != nil {
			return err
		}
		for _, other := range fx.Nodes() {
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
	r.Record("kills", float64(fx.Opts.Rounds), "")
	r.AtMost("nodes that died beside", float64(died), "", 0)
	return nil
}
