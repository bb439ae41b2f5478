package accounts

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// groupDelay delays WhatsApp's responses, so that owners are killed while waiting for one.
const groupDelay = 100 * time.Millisecond

// groupCreate has accounts create groups while their owner is killed repeatedly. Failed requests are retried with the
// same idempotency key until they return a group. In the end WhatsApp must have exactly the groups that were returned.
func groupCreate(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	rng := rand.New(rand.NewPCG(fx.Opts.Seed, 0))
	r.Record("seed", float64(fx.Opts.Seed), "")
	delay := fault.Fault{Kind: fault.Delay, Number: fault.Everyone, DelayMS: groupDelay.Milliseconds()}
	if err := fx.Emulator.SetFault(ctx, delay); err != nil {
		return err
	}
	returned := make(map[string]ownership.Cliente) // groups returned to clients
	var inFlight, interrupted, retries atomic.Int64
	for round := range fx.Opts.Rounds {
		victim, owned, err := fx.Busiest(ctx)
		if err != nil {
			return err
		}
		killed := make(chan struct{})
		kill := time.AfterFunc(time.Duration(rng.Int64N(int64(3*groupDelay))), func() {
			interrupted.Add(inFlight.Load())
			victim.Kill()
			close(killed)
		})
		ids := make([]string, len(owned))
		var work errgroup.Group
		for i, c := range owned {
			inFlight.Add(1)
			work.Go(func() (err error) {
				defer inFlight.Add(-1)
				ids[i], err = createGroup(ctx, fx, c, fmt.Sprintf("group-%d", round), &retries)
				return err
			})
		}
		err = work.Wait()
		if kill.Stop() { // all requests finished before the kill
			victim.Kill()
		} else {
			<-killed
		}
		if err := errors.Join(err, victim.Start(ctx)); err != nil {
			return fmt.Errorf("round %d: %w", round+1, err)
		}
		if err := fx.AwaitRejoin(ctx, victim, r); err != nil {
			return err
		}
		for i, id := range ids {
			returned[id] = owned[i]
		}
		fx.Opts.Logf("round %d: %d groups while %s was killed", round+1, len(owned), victim.Name())
		if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil { // stay below the login threshold
			return err
		}
	}
	if err := fx.Emulator.ClearFaults(ctx); err != nil {
		return err
	}
	r.Record("groups", float64(len(returned)), "")
	r.Record("requests in flight at a kill", float64(interrupted.Load()), "")
	r.Record("requests retried", float64(retries.Load()), "")
	if err := checkGroups(ctx, fx, r, returned); err != nil {
		return err
	}
	return fx.Check(ctx, r, nil, 0)
}

// createGroup retries a request with the same idempotency key until it returns a group.
func createGroup(ctx context.Context, fx *harness.Fixture, c ownership.Cliente, key string, retries *atomic.Int64) (id string, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("timed out after %v", harness.RecoveryTimeout))
	defer cancel()
	err = testkit.Await(ctx, "a group", func(ctx context.Context) (bool, string, error) {
		group, err := fx.Balancer.Client().CreateGroup(ctx, c, key, key, harness.FriendOf(c))
		var apiErr *cluster.APIError
		if errors.As(err, &apiErr) && apiErr.Status < 500 && apiErr.Status != 409 {
			return false, "", err
		}
		if err != nil {
			retries.Add(1)
			return false, err.Error(), nil
		}
		id = group.ID
		return true, "", nil
	})
	return id, err
}

// checkGroups compares the groups returned to clients with those that WhatsApp has.
func checkGroups(ctx context.Context, fx *harness.Fixture, r *harness.Result, returned map[string]ownership.Cliente) error {
	events, err := fx.Emulator.Events(ctx, 0)
	if err != nil {
		return err
	}
	created := make(map[string]bool)
	var orphans []string
	for _, e := range events {
		if e.Kind != referee.KindGroup || created[e.Peer] {
			continue
		}
		created[e.Peer] = true
		if _, ok := returned[e.Peer]; !ok {
			orphans = append(orphans, e.Peer+" of "+e.Number)
		}
	}
	r.RequireZero("groups created but never returned", len(orphans))
	r.NoteAll("created but never returned: %s", orphans)
	r.RequireZero("groups returned but never created", len(returned)-len(created)+len(orphans))
	return nil
}
