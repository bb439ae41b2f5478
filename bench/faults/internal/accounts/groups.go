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

// groupDelay is how much later answers come from WhatsApp, so that owners die while they wait for one.
const groupDelay = 100 * time.Millisecond

// groupCreate has accounts create groups while their owner is killed, again and again. Whoever gets no answer repeats the request under its
// key, until the group is named. In the end WhatsApp has one group for each key, and that is the one that was named.
func groupCreate(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	rng := rand.New(rand.NewPCG(fx.Opts.Seed, 0))
	r.Record("seed", float64(fx.Opts.Seed), "")
	delay := fault.Fault{Kind: fault.Delay, Number: fault.Everyone, DelayMS: groupDelay.Milliseconds()}
	if err := fx.Emulator.SetFault(ctx, delay); err != nil {
		return err
	}
	named := make(map[string]ownership.Cliente) // groups that callers were told of
	var waiting, cutOff, repeated atomic.Int64
	for round := range fx.Opts.Rounds {
		victim, its, err := fx.Busiest(ctx)
		if err != nil {
			return err
		}
		killed := make(chan struct{})
		kill := time.AfterFunc(time.Duration(rng.Int64N(int64(3*groupDelay))), func() {
			cutOff.Add(waiting.Load())
			victim.Kill()
			close(killed)
		})
		ids := make([]string, len(its))
		var work errgroup.Group
		for i, c := range its {
			waiting.Add(1)
			work.Go(func() (err error) {
				defer waiting.Add(-1)
				ids[i], err = createGroup(ctx, fx, c, fmt.Sprintf("group-%d", round), &repeated)
				return err
			})
		}
		err = work.Wait()
		if kill.Stop() { // all were faster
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
			named[id] = its[i]
		}
		fx.Opts.Logf("round %d: %d groups while %s was killed", round+1, len(its), victim.Name())
		if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil { // accounts may not log in too often
			return err
		}
	}
	if err := fx.Emulator.ClearFaults(ctx); err != nil {
		return err
	}
	r.Record("groups", float64(len(named)), "")
	r.Record("under way at a kill", float64(cutOff.Load()), "")
	r.Record("requests repeated", float64(repeated.Load()), "")
	if err := judgeGroups(ctx, fx, r, named); err != nil {
		return err
	}
	return fx.Check(ctx, r, nil, 0)
}

// createGroup repeats a request for a group under its key until it is answered with one.
func createGroup(ctx context.Context, fx *harness.Fixture, c ownership.Cliente, key string, repeated *atomic.Int64) (id string, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("waited %v", harness.RecoveryTimeout))
	defer cancel()
	err = testkit.Await(ctx, "a group", func(ctx context.Context) (bool, string, error) {
		group, err := fx.Balancer.Client().CreateGroup(ctx, c, key, key, harness.FriendOf(c))
		var refused *cluster.Refusal
		if errors.As(err, &refused) && refused.Status < 500 && refused.Status != 409 {
			return false, "", err
		}
		if err != nil {
			repeated.Add(1)
			return false, err.Error(), nil
		}
		id = group.ID
		return true, "", nil
	})
	return id, err
}

// judgeGroups compares the groups that callers were told of with those that WhatsApp has.
func judgeGroups(ctx context.Context, fx *harness.Fixture, r *harness.Result, named map[string]ownership.Cliente) error {
	events, err := fx.Emulator.Events(ctx, 0)
	if err != nil {
		return err
	}
	created := make(map[string]bool)
	var strays []string
	for _, e := range events {
		if e.Kind != referee.KindGroup || created[e.Peer] {
			continue
		}
		created[e.Peer] = true
		if _, ok := named[e.Peer]; !ok {
			strays = append(strays, e.Peer+" of "+e.Number)
		}
	}
	r.RequireZero("groups that nobody was told of", len(strays))
	r.NoteAll("nobody was told of %s", strays)
	r.RequireZero("groups that WhatsApp doesn't have", len(named)-len(created)+len(strays))
	return nil
}
