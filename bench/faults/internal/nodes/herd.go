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
	requestCount    = 20 // accounts requested while the rest are queued
	requestInterval = 200 * time.Millisecond
)

// herd restarts all nodes simultaneously, each with a third of the sessions to restore, and requests some accounts that
// are still queued.
func herd(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	var g errgroup.Group
	for _, n := range fx.Nodes() {
		n.Kill()
	}
	start := time.Now()
	for _, n := range fx.Nodes() {
		g.Go(func() error { return n.Start(ctx) })
	}
	if err := g.Wait(); err != nil {
		return err
	}
	serving := time.Now()
	r.Record("nodes ready after", harness.Millis(serving.Sub(start)), "ms")

	waitCtx, cancel := context.WithTimeoutCause(ctx, 5*time.Minute, errors.New("timed out after 5m"))
	defer cancel()
	client := fx.Cluster.Client()
	var mu sync.Mutex // guards waits
	var waits []time.Duration
	chosen := make(map[ownership.Cliente]bool)
	for range requestCount {
		// Pick the last account that hasn't logged in, so that only the request can explain an early start.
		c, ok := queued(fx, start, chosen)
		if !ok {
			break
		}
		chosen[c] = true
		g.Go(func() error {
			at := time.Now()
			_, err := client.WaitReady(waitCtx, c)
			mu.Lock()
			defer mu.Unlock()
			waits = append(waits, time.Since(at))
			return err
		})
		if err := testkit.Sleep(ctx, requestInterval); err != nil {
			return err
		}
	}
	err := g.Wait()
	if err != nil {
		return err
	}
	r.RecordDurations("time to READY for a requested account", waits, 0, 0, 2*time.Second)
	for _, c := range fx.Accounts {
		if _, err := fx.Timeline.AwaitLogin(waitCtx, c, start); err != nil {
			return fmt.Errorf("account %s has not logged in: %w", c, err)
		}
	}
	logins := fx.Timeline.Logins(start, time.Now())
	slices.SortFunc(logins, time.Time.Compare)
	r.Record("logins", float64(len(logins)), "")
	r.Record("all accounts logged in after", harness.Millis(logins[len(logins)-1].Sub(start)), "ms")
	// An idle node allows a burst of one second's worth of logins, and then keeps to its rate.
	for _, span := range []int{1, 5} {
		r.AtMost(fmt.Sprintf("most logins in %d s", span), float64(maxInWindow(logins, time.Duration(span)*time.Second)), "",
			float64(harness.NodeCount*fx.Opts.Start*(span+1)))
	}
	for _, n := range fx.Nodes() {
		rss, err := harness.ResidentMB(n.PID())
		if err != nil {
			return err
		}
		r.Record(n.Name()+" resident memory", rss, "MB")
	}
	return fx.Finish(ctx, r, fx.StartUsualLoad(ctx), 0, -1, 0)
}

// queued returns the last account that hasn't logged in since the given time and isn't in exclude.
func queued(fx *harness.Fixture, since time.Time, exclude map[ownership.Cliente]bool) (ownership.Cliente, bool) {
	for _, c := range slices.Backward(fx.Accounts) {
		if _, loggedIn := fx.Timeline.FirstLogin(c, since); !loggedIn && !exclude[c] {
			return c, true
		}
	}
	return 0, false
}

// maxInWindow returns the largest number of the sorted times that fall within one span.
func maxInWindow(at []time.Time, span time.Duration) (peak int) {
	first := 0
	for last := range at {
		for at[last].Sub(at[first]) > span {
			first++
		}
		peak = max(peak, last-first+1)
	}
	return peak
}
