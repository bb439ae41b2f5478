package sessions

import (
	"context"
	"fmt"

	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/quantile"
)

// measureHops adds a node that owns no accounts, and sends pairs of texts: one at the owner and one through the new
// node. Their order alternates, so that both see the same machine conditions.
func measureHops(ctx context.Context, a *testbed.Accounts, pairs int, into *report.Scenario) error {
	second, err := a.AddNode(ctx)
	if err != nil {
		return err
	}
	if err := a.AwaitRing(ctx); err != nil {
		return err
	}
	a.Reconnect()
	defer second.Kill()      // later measurements expect a single node
	for i := range a.Count { // warm up the connection to the owner
		if _, err := a.SendText(ctx, a.Clients[1], i, -1); err != nil {
			return err
		}
	}
	var adds99, adds50, direct, hopped []float64
	for round := range a.Env.Rounds {
		a.Batch++
		var waits [2][]float64
		_, _, err := a.MeasureCPU(ctx, a.FirstNode().PID(), func() error {
			for n := range 2 * pairs {
				at := (n/2 + round + n) % 2 // alternate which node goes first
				wait, err := a.SendText(ctx, a.Clients[at], n/2%a.Count, n)
				if err != nil {
					return fmt.Errorf("send through %s: %w", a.Nodes()[at].Name(), err)
				}
				waits[at] = append(waits[at], testbed.Millis(wait))
			}
			return nil
		})
		if err != nil {
			return err
		}
		direct, hopped = append(direct, quantile.Of(waits[0], 0.99)), append(hopped, quantile.Of(waits[1], 0.99))
		adds99 = append(adds99, hopped[round]-direct[round])
		adds50 = append(adds50, quantile.Of(waits[1], 0.5)-quantile.Of(waits[0], 0.5))
	}
	into.AtMost(maxHopLatency, "latency p99 added by forwarding", "ms", adds99...)
	into.Record("median latency added by forwarding", "ms", adds50...)
	into.Record("sequential requests to the owner: latency p99", "ms", direct...)
	into.Record("sequential forwarded requests: latency p99", "ms", hopped...)
	return nil
}
