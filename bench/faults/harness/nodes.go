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

// Busiest returns the node that owns the most accounts, and those accounts.
func (fx *Fixture) Busiest(ctx context.Context) (*cluster.Node, []ownership.Cliente, error) {
	owned, err := fx.AccountsByOwner(ctx)
	if err != nil {
		return nil, nil, err
	}
	busiest := ""
	for _, name := range SortedKeys(owned) {
		if len(owned[name]) > len(owned[busiest]) {
			busiest = name
		}
	}
	n := fx.Node(busiest)
	if n == nil {
		return nil, nil, fmt.Errorf("the most accounts are owned by unknown node %q", busiest)
	}
	return n, owned[busiest], nil
}

// Owners returns the nodes that own accounts, or an error if there is none.
func (fx *Fixture) Owners(owned map[string][]ownership.Cliente) ([]*cluster.Node, error) {
	owners := slices.DeleteFunc(fx.Nodes(), func(n *cluster.Node) bool { return len(owned[n.Name()]) == 0 })
	if len(owners) == 0 {
		return nil, errors.New("no node owns an account")
	}
	return owners, nil
}

// AwaitRejoin waits until a node is back on every ring and every session is READY.
func (fx *Fixture) AwaitRejoin(ctx context.Context, n *cluster.Node, r *Result) error {
	waitCtx, cancel := context.WithTimeoutCause(ctx, RecoveryTimeout, fmt.Errorf("timed out after %v", RecoveryTimeout))
	defer cancel()
	if err := fx.AwaitMember(waitCtx, n); err != nil {
		return err
	}
	fx.AwaitReady(ctx, r)
	return nil
}

// AwaitReady waits until every session is READY, and adds a note for each that times out.
func (fx *Fixture) AwaitReady(ctx context.Context, r *Result) {
	notReady := fx.waitAllReady(ctx, RecoveryTimeout)
	r.NoteAll("did not recover: %s", notReady)
	fx.mu.Lock()
	defer fx.mu.Unlock()
	fx.notReady += len(notReady)
}

// BeforeStop is called just before a node is stopped or killed, so that a scenario can choose the moment.
type BeforeStop func(n *cluster.Node) error

// Immediately is the BeforeStop of scenarios for which any moment will do.
func Immediately(*cluster.Node) error { return nil }

// RestartAll restarts the nodes one at a time with SIGTERM. It returns the number of nonzero exit codes.
func (fx *Fixture) RestartAll(ctx context.Context, r *Result, before BeforeStop) (badExits int, err error) {
	for _, n := range fx.Nodes() {
		if err := before(n); err != nil {
			return badExits, err
		}
		stopping := time.Now()
		stopCtx, cancel := context.WithTimeout(ctx, RecoveryTimeout)
		code, err := n.Terminate(stopCtx)
		cancel()
		if err != nil {
			return badExits, err
		}
		fx.Opts.Logf("%s exited with code %d after %v", n.Name(), code, time.Since(stopping).Round(time.Millisecond))
		if code != 0 {
			badExits++
			r.Notes = append(r.Notes, fmt.Sprintf("%s exited with code %d\n%s", n.Name(), code, n.Tail()))
		}
		if err := n.Start(ctx); err != nil {
			return badExits, err
		}
		if err := fx.AwaitRejoin(ctx, n, r); err != nil {
			return badExits, err
		}
		// Let the load balancer pick this node up again before stopping the next.
		if err := testkit.Sleep(ctx, maxFailedChecks*PollInterval); err != nil {
			return badExits, err
		}
	}
	return badExits, nil
}

// killInterval is the minimum time between two kills. Each kill costs a device two logins, one at the node that takes
// over and one when it moves back. That makes four in 10 s, so anything above maxLogins is the product's fault.
const killInterval = 6 * time.Second

// KillRepeatedly kills and restarts a random owner in each round. A round starts after the previous node has rejoined,
// and at least killInterval after the previous kill.
func (fx *Fixture) KillRepeatedly(ctx context.Context, r *Result, before BeforeStop) error {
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
		if err := before(n); err != nil {
			return err
		}
		next := time.Now().Add(killInterval)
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
	r.AtMost("unexpected node crashes", float64(died), "", 0)
	return nil
}
