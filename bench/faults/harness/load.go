package harness

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

const (
	SendTimeout = 90 * time.Second       // for all attempts of one send
	RetryDelay  = 100 * time.Millisecond // delay between two attempts
)

// LoadConfig describes the usual load: the accounts send through the balancer at the given rate, and phones write to them at a fifth
// of it. A rate that isn't positive generates no traffic.
func (fx *Fixture) LoadConfig(perSecond int) workload.Config {
	c := workload.Config{
		Accounts: fx.Accounts, Client: fx.Balancer.Client, Phones: fx.Emulator, Timeout: SendTimeout, Retry: workload.RetryAfter(RetryDelay),
		OutgoingEvery: workload.Every(perSecond), IncomingEvery: 5 * workload.Every(perSecond), Observe: fx.Observe, OnSent: fx.noteRetries,
	}
	c.Outgoing = func(account ownership.Cliente, n int) workload.Message {
		return workload.Message{Phone: FriendOf(account), Text: fmt.Sprintf("%s-%d", account, n)}
	}
	c.Incoming = func(account ownership.Cliente, n int) workload.Message {
		return workload.Message{Phone: WriterTo(account), Text: fmt.Sprintf("to %s: %d", account, n)}
	}
	return c
}

// StartLoad starts a load. The caller stops it.
func StartLoad(ctx context.Context, c workload.Config) *workload.Load {
	l := workload.New(c)
	l.Start(ctx)
	return l
}

// StartUsualLoad starts the usual load at the scenario's rate. The caller stops it.
func (fx *Fixture) StartUsualLoad(ctx context.Context) *workload.Load {
	return StartLoad(ctx, fx.LoadConfig(fx.Opts.Rate))
}

// AddGroups creates a group for each account and its friend, and redirects every fourth send of the load there. It returns the
// groups' JIDs.
func (fx *Fixture) AddGroups(ctx context.Context, c *workload.Config) (map[ownership.Cliente]string, error) {
	groups := make(map[ownership.Cliente]string)
	for _, account := range c.Accounts {
		group, err := fx.Emulator.AddGroup(ctx, "of "+account.String(), []string{cluster.NumberOf(account), FriendOf(account)})
		if err != nil {
			return nil, err
		}
		groups[account] = group
	}
	direct, accounts := c.Outgoing, len(c.Accounts)
	c.Outgoing = func(account ownership.Cliente, n int) workload.Message {
		m := direct(account, n)
		if n/accounts%4 == 3 {
			m.To = groups[account]
		}
		return m
	}
	return groups, nil
}

// recordSends records what the clients saw. maxFailures and maxLatency are thresholds, unless they are negative.
func recordSends(r *Result, l *workload.Load, maxFailures int, maxLatency time.Duration) {
	outgoing := l.Outgoing()
	failures, kinds := 0, make(map[string]int)
	for _, m := range outgoing {
		failures += len(m.Failures)
		for _, f := range m.Failures {
			kinds[ErrorKind(f.Err)]++
		}
	}
	latencies := workload.Latencies(outgoing)
	r.Record("sends", float64(len(outgoing)), "")
	if maxFailures < 0 {
		r.Record("failed requests", float64(failures), "")
	} else {
		r.AtMost("failed requests", float64(failures), "", float64(maxFailures))
	}
	r.AtMost("sends never acknowledged", float64(len(outgoing)-len(latencies)), "", 0)
	r.RecordDurations("send latency", latencies, 0, 0, max(maxLatency, 0))
	if n := l.Skipped(); n > 0 {
		r.Record("sends skipped", float64(n), "")
	}
	for _, kind := range SortedKeys(kinds) {
		r.Notes = append(r.Notes, fmt.Sprintf("%d × %s", kinds[kind], kind))
	}
}

// ErrorKind describes an error without details such as addresses, so that equal errors can be counted.
func ErrorKind(err error) string {
	var apiErr *cluster.APIError
	if errors.As(err, &apiErr) {
		return apiErr.Error()
	}
	var op *net.OpError
	var t interface{ Timeout() bool }
	switch {
	case errors.As(err, &t) && t.Timeout():
		return "timeout"
	case errors.As(err, &op):
		return op.Op + ": " + op.Err.Error()
	}
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return err.Error()
}

// SendFromAll sends one message from every account, with retries, and returns how long after the call each was
// acknowledged.
func (fx *Fixture) SendFromAll(ctx context.Context) (delays []time.Duration, err error) {
	start := time.Now()
	ctx, cancel := context.WithTimeoutCause(ctx, RecoveryTimeout, fmt.Errorf("timed out after %v", RecoveryTimeout))
	defer cancel()
	var mu sync.Mutex // guards delays
	var g errgroup.Group
	g.SetLimit(16)
	for _, c := range fx.Accounts {
		g.Go(func() error {
			text := fmt.Sprintf("%s-after-%d", c, start.UnixNano())
			_, _, err := fx.Balancer.Client().SendUntil(ctx, c, cluster.Message{To: FriendOf(c), Text: text, Key: text})
			mu.Lock()
			defer mu.Unlock()
			delays = append(delays, time.Since(start))
			return err
		})
	}
	return delays, g.Wait()
}

// RecordLastFailure records how long after since the last send attempt failed.
func RecordLastFailure(r *Result, l *workload.Load, since time.Time, threshold time.Duration) {
	last := time.Duration(0)
	for _, m := range l.Outgoing() {
		for _, f := range m.Failures {
			last = max(last, f.At.Sub(since))
		}
	}
	r.AtMost("last failed send after the outage", Millis(last), "ms", Millis(threshold))
}
