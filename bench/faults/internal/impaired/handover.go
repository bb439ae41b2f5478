package impaired

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

// handoverTime is the threshold from a fault until the node's first account has another owner, unless Options.For is longer.
const handoverTime = 75 * time.Second

// finding describes what all nodes must report about the impaired one.
type finding struct {
	check string
	texts []string // parts of the message
}

// runHandover impairs the busiest node under load. All its accounts must move, no other may, and all nodes must name the cause.
func runHandover(ctx context.Context, fx *harness.Fixture, r *harness.Result, impair func(*cluster.Node) (finding, error)) error {
	config := fx.LoadConfig(fx.Opts.Rate)
	config.Timeout += handoverTime
	load := harness.StartLoad(ctx, config)
	defer load.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}

	victim, owned, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	start := time.Now()
	want, err := impair(victim)
	if err != nil {
		return err
	}

	if err := awaitOwned(ctx, fx, victim, "the first handover", func(n int) bool { return n < len(owned) }); err != nil {
		return err
	}
	r.AtMost("time until the handover began", time.Since(start).Seconds(), "s", max(handoverTime, fx.Opts.For).Seconds())

	if err := awaitOwned(ctx, fx, victim, "the last handover", func(n int) bool { return n == 0 }); err != nil {
		return err
	}
	if err := awaitFinding(ctx, fx, r, victim, want); err != nil {
		return err
	}

	r.Record("accounts handed over", float64(len(owned)), "")
	others := fx.Timeline.Gaps(harness.Without(fx.Accounts, owned), start, time.Now())
	r.AtMost("disconnections of other accounts", float64(len(others)), "", 0)

	if err := requireService(ctx, fx, r); err != nil {
		return err
	}
	return fx.Finish(ctx, r, load, -1, -1, 0)
}

// requireService checks that all accounts can send although the fault remains, and that none was ever connected twice.
func requireService(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	if _, err := fx.SendFromAll(ctx); err != nil {
		return err
	}

	stats, err := fx.Emulator.Stats(ctx)
	r.RequireZero("accounts connected twice", int(stats.Overlaps-fx.Baseline.Overlaps))
	return err
}

// await polls a condition twice a second for up to harness.RecoveryTimeout.
func await(ctx context.Context, what string, condition testkit.Condition) error {
	ctx, cancel := context.WithTimeout(ctx, harness.RecoveryTimeout)
	defer cancel()

	return testkit.AwaitEvery(ctx, time.Second/2, what, condition)
}

// awaitOwned waits until the number of a node's accounts satisfies done.
func awaitOwned(ctx context.Context, fx *harness.Fixture, n *cluster.Node, what string, done func(accounts int) bool) error {
	return await(ctx, what, func(ctx context.Context) (bool, string, error) {
		owned, err := fx.AccountsByOwner(ctx)
		return err == nil && done(len(owned[n.Name()])), fmt.Sprint(owned, err), nil // a node that is restarting doesn't respond
	})
}

// awaitFinding waits until every running node reports the finding about the victim, and adds its message to the notes.
func awaitFinding(ctx context.Context, fx *harness.Fixture, r *harness.Result, victim *cluster.Node, want finding) error {
	var message string
	matches := func(f cluster.Finding) bool {
		message = f.Message
		isMissing := func(text string) bool { return !strings.Contains(f.Message, text) }
		return f.Node == victim.Name() && f.Check == want.check && !slices.ContainsFunc(want.texts, isMissing)
	}

	for _, n := range fx.Nodes() {
		err := await(ctx, fmt.Sprint(n.Name(), " to report ", want), func(ctx context.Context) (bool, string, error) {
			info, err := n.Client().ClusterInfo(ctx)
			return !n.Running() || slices.ContainsFunc(info.Findings, matches), fmt.Sprint(info.Findings, err), nil
		})
		if err != nil {
			return err
		}
	}

	r.Notes = append(r.Notes, victim.Name()+": "+message)
	return nil
}

// requireNoMoves checks that no account is disconnected for longer than the ring takes to settle and to start rebalancing.
func requireNoMoves(ctx context.Context, fx *harness.Fixture, r *harness.Result, since time.Time) error {
	err := testkit.Sleep(ctx, time.Until(since.Add(20*time.Second)))
	r.RequireZero("accounts moved to the impaired node", len(fx.Timeline.Gaps(fx.Accounts, since, time.Now())))
	return err
}
