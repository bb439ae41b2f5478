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

// pairings measures what a first pairing costs, from the request for a code to READY with all
// prekeys uploaded, one after the other.
func (s *Start) pairings(ctx context.Context, env measure.Env, store string, step func(int, string), into *report.Scenario,
	charts startCharts) (err error) {
	step(1+env.Rounds, "a store for pairings")
	a, err := testbed.Start(ctx, env, testbed.Config{Store: store, Nodes: 1, AllPrekeys: true})
	if err != nil {
		return err
	}
	defer func() { err = a.CloseAfter(err) }()
	var cpu, stored, took [2][]float64
	pair := func(side, pid int, first int, one func(n int) error) error {
		begun := time.Now()
		own, ofStore, err := testbed.CPUDuring([]int{pid}, a.PostgresPIDs(), func() error {
			for n := range s.Pairings {
				if err := one(first + n); err != nil {
					return err
				}
			}
			return nil
		})
		per := float64(s.Pairings)
		cpu[side], stored[side] = append(cpu[side], own/per), append(stored[side], ofStore/per)
		took[side] = append(took[side], testbed.Millis(time.Since(begun))/per)
		return err
	}
	for round := range env.Rounds {
		step(2+env.Rounds+round, fmt.Sprintf("first pairings, round %d", round+1))
		first := 1 + round*s.Pairings
		err := testbed.Alternate(round,
			func() error {
				return pair(0, a.FirstNode().PID(), first, func(n int) error { return pairByQR(ctx, a, ownership.Cliente(n)) })
			},
			func() error {
				return pair(1, a.Rival.PID(), first, func(n int) error { return a.Rival.Pair(ctx, []string{testbed.RivalNumber(n)}, 1) })
			})
		if err != nil {
			return err
		}
	}
	product, bare := testbed.TotalCPU(testbed.Samples{CPU: cpu[0], StoreCPU: stored[0]}), testbed.TotalCPU(testbed.Samples{CPU: cpu[1],
		StoreCPU: stored[1]})
	charts.pairing.Add(store, product, bare)
	prefix := store + ", a first pairing: "
	into.AtMost(barPairing, prefix+"CPU with the store's, against bare whatsmeow", "x", testbed.Ratios(product, bare)...)
	for i, who := range []string{testbed.ProductName, testbed.RivalName} {
		into.Tell(prefix+who+", CPU", "ms", cpu[i]...)
		if store == cluster.Postgres {
			into.Tell(prefix+who+", Postgres's CPU", "ms", stored[i]...)
		}
		into.Tell(prefix+who+", time", "ms", took[i]...)
	}
	return a.CheckReferee(ctx)
}

// pairByQR pairs as a user does, by the picture of the code.
func pairByQR(ctx context.Context, a *testbed.Testbed, c ownership.Cliente) error {
	ctx, cancel := testbed.WithTimeout(ctx)
	defer cancel()
	number := testbed.ProductNumber(c)
	if _, err := a.Emulator.AddPhone(ctx, number, "Cliente "+c.String()); err != nil {
		return err
	}
	picture := a.Caller().QRCode(c)
	for ; picture == ""; picture = a.Caller().QRCode(c) {
		if err := testkit.Sleep(ctx, testbed.PollInterval); err != nil {
			return fmt.Errorf("no QR code: %w", context.Cause(ctx))
		}
	}
	if _, err := a.Emulator.Scan(ctx, number, picture); err != nil {
		return err
	}
	return a.AwaitAccount(ctx, c, testbed.PollInterval)
}
