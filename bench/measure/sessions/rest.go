package sessions

import (
	"context"
	"fmt"
	"strings"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/releases"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/process"
)

// Rest measures idle nodes: a single one with SQLite, which is usual for a few hundred accounts, and a small cluster. It doesn't force
// garbage collections.
type Rest struct {
	Sessions []int         `default:"0,300,1000" help:"Account counts to test on a single node."`
	Cluster  int           `default:"20" help:"Number of accounts in the three-node cluster with Postgres and etcd."`
	Settle   time.Duration `default:"25s" help:"Delay between READY and the measurement. Up to 20 accounts wait a third as long."`
	Watch    time.Duration `default:"20s" help:"Duration of the CPU measurement."`
}

// fewAccounts is the size up to which startup leaves so little garbage that a shorter wait suffices.
const fewAccounts = 20

// Name implements [measure.Scenario].
func (r *Rest) Name() string { return "rest" }

// About implements [measure.Scenario].
func (r *Rest) About() string {
	return "Memory and CPU of nodes with idle accounts, and the cost of starting the accounts. Use --former to compare with another release."
}

// Params implements [measure.Scenario].
func (r *Rest) Params() map[string]string {
	return map[string]string{"sessions": strings.Trim(fmt.Sprint(r.Sessions), "[]"), "cluster": fmt.Sprint(r.Cluster),
		"settle": r.Settle.String(), "watch": r.Watch.String()}
}

// Run implements [measure.Scenario].
func (r *Rest) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	o := *r
	env.Rounds = min(env.Rounds, idleRounds)
	if env.Quick {
		env.Rounds, o.Settle, o.Watch = 1, min(o.Settle, time.Second), min(o.Watch, 2*time.Second)
		o.Sessions = o.Sessions[:min(len(o.Sessions), 2)]
	}
	var trials []releases.Trial
	for _, n := range o.Sessions {
		name := fmt.Sprintf("%d accounts", n)
		trials = append(trials, releases.Trial{Name: name, Run: func(program string, record releases.Record) error {
			return o.singleNode(ctx, env, program, n, record)
		}})
	}
	trials = append(trials, releases.Trial{Name: "three nodes", Run: func(program string, record releases.Record) error {
		return o.smallCluster(ctx, env, program, record)
	}})
	into.Note("Memory is the anonymous memory of the node and its crash-reporting child process, plus file-backed pages counted once.")
	return releases.Compare(env, into, trials...)
}

// singleNode measures one node after a restart with n accounts.
func (r *Rest) singleNode(ctx context.Context, env measure.Env, program string, n int, record releases.Record) (err error) {
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: cluster.SQLite, Nodes: 1, Program: program, Standalone: true})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	if err := tb.SeedAccounts(ctx, 1, n); err != nil {
		return err
	}
	var took, cpu, discarded []float64
	if err := tb.Restart(ctx, n, &took, &cpu, &discarded); err != nil {
		return err
	}
	prefix := fmt.Sprintf("%d accounts: ", n)
	if n > 0 {
		record(releases.Figure{Name: prefix + "time from restart until all are READY", Unit: "ms"}, took[0])
		record(releases.Figure{Name: prefix + "startup CPU per account", Unit: "ms"}, cpu[0])
	}
	spent, err := r.idleCPU(ctx, tb, n, tb.FirstNode().PID())
	if err != nil {
		return err
	}
	record(releases.Figure{Name: fmt.Sprintf("%sidle CPU time over %v", prefix, r.Watch), Unit: "ms"}, spent)
	anonymous, files, err := process.Memory(tb.FirstNode().PID())
	record(releases.Figure{Name: prefix + "resident memory", Unit: "MB"}, float64(anonymous+files)/(1<<20))
	record(releases.Figure{Name: prefix + "resident memory excluding mapped files", Unit: "MB"}, float64(anonymous)/(1<<20))
	return err
}

// smallCluster measures three nodes, with etcd and Postgres.
func (r *Rest) smallCluster(ctx context.Context, env measure.Env, program string, record releases.Record) (err error) {
	tb, err := threeNodes(ctx, env, program, r.Cluster)
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	pids := tb.PostgresPIDs()
	for _, n := range tb.Nodes() {
		pids = append(pids, n.PID())
	}
	for _, e := range tb.Etcd {
		pids = append(pids, e.PID())
	}
	spent, err := r.idleCPU(ctx, tb, r.Cluster, pids...)
	record(releases.Figure{Name: fmt.Sprintf("3 nodes, %d accounts: idle CPU time over %v including etcd and Postgres", r.Cluster, r.Watch),
		Unit: "ms"}, spent)
	return err
}

// idleCPU waits until the accounts have settled, and returns the CPU that the processes use after that, in ms.
func (r *Rest) idleCPU(ctx context.Context, tb *testbed.Testbed, accounts int, pids ...int) (float64, error) {
	for _, c := range tb.Clients {
		c.Close()
	}
	settle := r.Settle
	if accounts <= fewAccounts {
		settle /= 3
	}
	if err := testkit.Sleep(ctx, settle); err != nil {
		return 0, err
	}
	used, _, err := testbed.CPUDuring(pids, nil, func() error { return testkit.Sleep(ctx, r.Watch) })
	return used, err
}

// threeNodes starts three nodes of a program, with etcd and Postgres, and waits until the accounts are READY. The
// caller closes the result.
func threeNodes(ctx context.Context, env measure.Env, program string, accounts int) (*testbed.Testbed, error) {
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: cluster.Postgres, Nodes: 3, Program: program, Standalone: true,
		EtcdArgs: testbed.EtcdDefaults})
	if err != nil {
		return nil, err
	}
	if err = tb.AwaitRing(ctx); err == nil {
		err = tb.SeedAccounts(ctx, 1, accounts)
	}
	if err == nil {
		err = tb.AwaitReady(ctx, accounts)
	}
	if err != nil {
		return nil, tb.CloseAfter(err)
	}
	return tb, nil
}
