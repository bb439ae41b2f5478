package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/workload"
)

// maxResume is the target for the time from the database's first commit after a power loss to each account's first send.
const maxResume = 15 * time.Second

// fixedFaults measures what single faults cost. The cluster must be redundant again after each.
func fixedFaults(ctx context.Context, t *trial, r *harness.Result) error {
	for _, step := range []script{powerOffEach, switchOver, stopEtcd} {
		if err := t.awaitRedundancy(ctx); err != nil {
			return err
		}
		if err := step(ctx, t, r); err != nil {
			return err
		}
	}
	return t.awaitRedundancy(ctx)
}

// powerOffEach keeps each machine off until all accounts send without it. The primary's machine is the last of each round, so that a round
// has the loss of two standbys and of one primary.
func powerOffEach(ctx context.Context, t *trial, r *harness.Result) error {
	var failovers, resumes, repairs []time.Duration
	for range t.fx.Opts.Rounds {
		primary, err := t.awaitPrimary(ctx)
		if err != nil {
			return err
		}

		for _, m := range slices.Concat(t.machines[primary+1:], t.machines[:primary+1]) {
			t.logf("%s: power loss", m.name)
			err := m.powerOff(ctx, func() error {
				off := time.Now()
				if _, err := t.awaitPrimary(ctx); err != nil {
					return err
				}
				if m == t.machines[primary] {
					failovers = append(failovers, time.Since(off))
				}

				delays, err := t.awaitSends(ctx, time.Now())
				resumes = append(resumes, delays...)
				return errors.Join(err, t.awaitSurvives(ctx, false))
			})
			if err != nil {
				return err
			}

			booted := time.Now()
			if err := t.awaitRedundancy(ctx); err != nil {
				return err
			}
			repairs = append(repairs, time.Since(booted))
		}
	}

	r.RecordDurations("from the primary's loss to commits", failovers, 0, 0, 0)
	r.RecordDurations("from commits to an account's sends", resumes, 0, 0, maxResume)
	r.RecordDurations("from boot to redundancy", repairs, 0, 0, 0)
	return nil
}

// switchOver moves the primary. Nothing scans a QR code here, so an account that sends afterwards didn't need one.
func switchOver(ctx context.Context, t *trial, r *harness.Result) error {
	t.logf("switchover")
	sends, err := t.sendsDuring(ctx, func() error {
		if err := t.fx.Store.Switchover(ctx); err != nil {
			return err
		}
		_, err := t.awaitSends(ctx, time.Now())
		return err
	})

	latencies := workload.Latencies(sends)
	r.RequireZero("sends given up in the switchover", len(sends)-len(latencies))
	r.RecordDurations("send latency in the switchover", latencies, 0, 0, 0)
	return err
}

// stopEtcd keeps all members of etcd down for the scenario's duration.
func stopEtcd(ctx context.Context, t *trial, r *harness.Result) error {
	outage := func() error { return testkit.Sleep(ctx, t.fx.Opts.For) }
	for _, m := range t.machines {
		during := outage
		outage = func() error { return m.kill(during, m.etcd) }
	}

	t.logf("stopping all of etcd")
	sends, err := t.sendsDuring(ctx, outage)
	r.RecordDurations("send latency without etcd", workload.Latencies(sends), 0, 0, 0)
	retried := slices.DeleteFunc(sends, func(m workload.Message) bool { return len(m.Failures) == 0 })
	r.AtMost("sends that needed a retry without etcd", float64(len(retried)), "", 0)
	return err
}

// sendsDuring returns the sends that started during a fault, once they have all finished.
func (t *trial) sendsDuring(ctx context.Context, fault func() error) (sends []workload.Message, err error) {
	from := len(t.load.Outgoing())
	if err := fault(); err != nil {
		return nil, err
	}

	to := len(t.load.Outgoing())
	err = await(ctx, "sends to finish", func(context.Context) (bool, string, error) {
		sends = t.load.Outgoing()[from:to]
		return !slices.ContainsFunc(sends, func(m workload.Message) bool { return !m.IsAccepted() && m.Err == nil }), "in flight", nil
	})
	return sends, err
}

// awaitRedundancy waits until the cluster reports that it can lose a machine, and all accounts send.
func (t *trial) awaitRedundancy(ctx context.Context) error {
	if err := t.awaitSurvives(ctx, true); err != nil {
		return err
	}
	_, err := t.awaitSends(ctx, time.Now())
	return err
}

// awaitSurvives waits until survives_machine_loss has a value at every running node.
func (t *trial) awaitSurvives(ctx context.Context, want bool) error {
	return await(ctx, fmt.Sprint("survives_machine_loss to be ", want), func(ctx context.Context) (bool, string, error) {
		for _, n := range t.fx.Nodes() {
			if !n.Running() {
				continue
			}
			if info, err := n.Client().ClusterInfo(ctx); err != nil || info.Redundancy.SurvivesMachineLoss != want {
				return false, fmt.Sprint(n.Name(), info.Redundancy.Problems, err), nil
			}
		}
		return true, "", nil
	})
}
