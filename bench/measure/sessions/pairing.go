package sessions

import (
	"context"
	"fmt"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// pairings measures sequential first pairings, from the request for a code until the session is READY and has uploaded
// all prekeys.
func (s *Start) pairings(ctx context.Context, env measure.Env, store string, step func(int, string), into *report.Scenario,
	charts startCharts) (err error) {
	step(1+env.Rounds, "creating a database for pairing")
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: store, Nodes: 1, AllPrekeys: true})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	var cpu, storeCPUs, took [2][]float64
	pair := func(side, pid int, first int, pairOne func(n int) error) error {
		start := time.Now()
		own, storeCPU, err := testbed.CPUDuring([]int{pid}, tb.PostgresPIDs(), func() error {
			for n := range s.Pairings {
				if err := pairOne(first + n); err != nil {
					return err
				}
			}
			return nil
		})
		per := float64(s.Pairings)
		cpu[side], storeCPUs[side] = append(cpu[side], own/per), append(storeCPUs[side], storeCPU/per)
		took[side] = append(took[side], testbed.Millis(time.Since(start))/per)
		return err
	}
	for round := range env.Rounds {
		step(2+env.Rounds+round, fmt.Sprintf("first pairings, round %d", round+1))
		first := 1 + round*s.Pairings
		err := testbed.Alternate(round,
			func() error {
				return pair(0, tb.FirstNode().PID(), first, func(n int) error { return pairByQR(ctx, tb, ownership.Cliente(n)) })
			},
			func() error {
				return pair(1, tb.Rival.PID(), first, func(n int) error { return tb.Rival.Pair(ctx, []string{testbed.RivalNumber(n)}, 1) })
			})
		if err != nil {
			return err
		}
	}
	product, bare := testbed.TotalCPU(testbed.Samples{CPU: cpu[0], StoreCPU: storeCPUs[0]}), testbed.TotalCPU(testbed.Samples{CPU: cpu[1],
		StoreCPU: storeCPUs[1]})
	charts.pairing.Add(testbed.DatabaseName(store), product, bare)
	prefix := testbed.DatabaseName(store) + ", first pairing: "
	into.AtMost(maxPairingCPU, prefix+"CPU including the database, relative to plain whatsmeow", "x", testbed.Ratios(product, bare)...)
	for i, side := range []string{testbed.ProductName, testbed.RivalName} {
		into.Record(prefix+side+", CPU", "ms", cpu[i]...)
		if store == cluster.Postgres {
			into.Record(prefix+side+", database CPU", "ms", storeCPUs[i]...)
		}
		into.Record(prefix+side+", duration", "ms", took[i]...)
	}
	return tb.CheckReferee(ctx)
}

// pairByQR pairs an account by scanning its QR code image, as a user would.
func pairByQR(ctx context.Context, tb *testbed.Testbed, c ownership.Cliente) error {
	ctx, cancel := testbed.WithTimeout(ctx)
	defer cancel()
	number := testbed.ProductNumber(c)
	if _, err := tb.Emulator.AddPhone(ctx, number, "Cliente "+c.String()); err != nil {
		return err
	}
	image := tb.FirstClient().QRCode(c)
	for ; image == ""; image = tb.FirstClient().QRCode(c) {
		if err := testkit.Sleep(ctx, testbed.PollInterval); err != nil {
			return fmt.Errorf("no QR code: %w", context.Cause(ctx))
		}
	}
	if _, err := tb.Emulator.Scan(ctx, number, image); err != nil {
		return err
	}
	return tb.AwaitAccount(ctx, c, testbed.PollInterval)
}
