package nodes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/node/ownership"
)

const (
	asked    = 20 // clientes that somebody asks for while the rest queue
	askEvery = 200 * time.Millisecond
)

// herd has all nodes come back at once, each with a third of the sessions to restore, and callers
// ask for some that still queue.
func herd(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	var g errgroup.Group
	for _, n := range fx.Nodes() {
		n.Kill()
	}
	begun := time.Now()
	for _, n := range fx.Nodes() {
		g.Go(func() error { return n.Start(ctx) })
	}
	if err := g.Wait(); err != nil {
		return err
	}
	serving := time.Now()
	r.Record("nodes ready after", harness.Millis(serving.Sub(begun)), "ms")

	waiting, cancel := context.WithTimeoutCause(ctx, 5*time.Minute, errors.New("waited 5m"))
	defer cancel()
	client := fx.Cluster.Client()
	var mu sync.Mutex // guards waits
	var waits []time.Duration
	chosen := make(map[ownership.Cliente]bool)
	for range asked {
		// The last of those that have not logged in: nothing but the request can bring it forward.
		c, ok := queued(fx, begun, chosen)
		if !ok {
			break
		}
		chosen[c] = true
		g.Go(func() error {
			at := time.Now()
			_, err := client.WaitReady(waiting, c)
			mu.Lock()
			defer mu.Unlock()
			waits = append(waits, time.Since(at))
			return err
		})
		if err := testkit.Sleep(ctx, askEvery); err != nil {
			return err
		}
	}
	err := g.Wait()
	if err != nil {
		return err
	}
	r.RecordDurations("requested, READY", waits, 0, 0, 2*time.Second)
	for _, c := range fx.Accounts {
		if _, err := fx.Timeline.AwaitLogin(waiting, c, begun); err != nil {
			return fmt.Errorf("cliente %s has not logged in: %w", c, err)
		}
	}
	logins := fx.Timeline.Logins(begun, time.Now())
	slices.SortFunc(logins, time.Time.Compare)
	r.Record("logins", float64(len(logins)), "")
	r.Record("all logged in after", harness.Millis(logins[len(logins)-1].Sub(begun)), "ms")
	// An idle node lets a second's worth through at once, and then its rate.
	for _, span := range []int{1, 5} {
		r.AtMost(fmt.Sprintf("most logins in %d s", span), float64(densest(logins, time.Duration(span)*time.Second)), "",
			float64(harness.NodeCount*fx.Opts.Start*(span+1)))
	}
	for _, n := range fx.Nodes() {
		rss, err := harness.ResidentMB(n.PID())
		if err != nil {
			return err
		}
		r.Record(n.Name()+" resident", rss, "MB")
	}
	return fx.Finish(ctx, r, fx.StartUsualLoad(ctx), 0, -1, 0)
}

// queued returns a cliente that has not logged in since then, other than those before.
func queued(fx *harness.Fixture, since time.Time, before map[ownership.Cliente]bool) (ownership.Cliente, bool) {
	for _, c := range slices.Backward(fx.Accounts) {
		if _, loggedIn := fx.Timeline.FirstLogin(c, since); !loggedIn && !before[c] {
			return c, true
		}
	}
	return 0, false
}

// densest returns how many moments, sorted, lie within one span of that length at most.
func densest(at []time.Time, span time.Duration) (most int) {
	first := 0
	for last := range at {
		for at[last].Sub(at[first]) > span {
			first++
		}
		most = max(most, last-first+1)
	}
	return most
}
