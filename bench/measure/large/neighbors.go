package large

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/measure"
	"session-manager/bench/measure/releases"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/process"
)

const (
	neighborsRounds = 3 // enough, because both builds are watched at the same time
)

// Neighbors measures what a node pays for the accounts of other nodes.
type Neighbors struct {
	Clientes int           `default:"1000000" help:"Number of accounts that other nodes own."`
	Nodes    int           `default:"20" help:"Number of other nodes, which the benchmark simulates."`
	Moves    int           `default:"5" help:"Accounts that change their owner per second."`
	Settle   time.Duration `default:"10s" help:"Time after the node is ready that counts as startup. It must cover the first full pass."`
	Watch    time.Duration `default:"60s" help:"Duration of the CPU measurement. Over 13m, it includes a regular full pass."`
	LeaseTTL time.Duration `default:"20s" help:"--lease-ttl of both builds. Older ones must read all of etcd within that time."`
}

// Name implements [measure.Scenario].
func (n *Neighbors) Name() string { return "neighbors" }

// About implements [measure.Scenario].
func (n *Neighbors) About() string {
	return "CPU, memory and startup time of a node without accounts, in a cluster whose other nodes own very many and move a few."
}

// Run implements [measure.Scenario].
func (n *Neighbors) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o, rounds := *n, min(env.Rounds, neighborsRounds)
	if o.Nodes < 1 {
		return errors.New("--neighbors-nodes must be positive")
	}
	if env.Quick {
		rounds, o.Clientes, o.Settle, o.Watch = 1, min(o.Clientes, 20_000), min(o.Settle, 2*time.Second), min(o.Watch, 5*time.Second)
	}
	sides := make(map[string]*restingNode)
	for _, program := range releases.Programs(env) {
		env.Step(0, rounds+1, "creating accounts, "+releases.Name(program))
		f, err1 := newFixture(ctx, env, testbed.Config{Nodes: 1, Program: program, NodeArgs: []string{"--lease-ttl", o.LeaseTTL.String()}}, 0)
		if err1 != nil {
			return err1
		}
		s := &restingNode{neighborhood: neighborhood{fixture: f}}
		defer func() { err = errors.Join(err, s.close()) }()
		if err := s.populate(ctx, o.Nodes, o.Clientes); err != nil {
			return err
		}
		sides[program] = s
	}
	var results releases.Results
	for round := range rounds {
		env.Step(round+1, rounds+1, fmt.Sprintf("round %d", round+1))
		// The nodes start one after the other, because reading etcd keeps the cores busy.
		for _, program := range releases.InTurn(env, round) {
			if err := sides[program].start(ctx, o.Settle); err != nil {
				return fmt.Errorf("%s: %w", releases.Name(program), err)
			}
		}
		if err := both(sides, func(s *restingNode) error { return s.watch(ctx, o.Moves, o.Watch) }); err != nil {
			return err
		}
		if err := both(sides, func(s *restingNode) error { return s.finish(ctx) }); err != nil {
			return err
		}
		for _, program := range releases.Programs(env) {
			sides[program].record(results.Of(program))
		}
	}
	results.AddTo(into)
	into.Note("Each build has its own etcd and Postgres, and both are watched at the same time. Startup lasts until %v after the node is "+
		"ready, and includes one pass over all accounts. Memory is resident memory after two garbage collections. The CPU of etcd and "+
		"the database writes of a move, which another node would make, are left out.", o.Settle)
	return nil
}

// both calls do for all sides concurrently.
func both(sides map[string]*restingNode, do func(s *restingNode) error) error {
	var g errgroup.Group
	for program, s := range sides {
		g.Go(func() error {
			if err := do(s); err != nil {
				return fmt.Errorf("%s: %w", releases.Name(program), err)
			}
			return nil
		})
	}
	return g.Wait()
}

// restingNode is the real node of a neighborhood, and its measurements in the current round.
type restingNode struct {
	neighborhood
	startTime, startCPU time.Duration
	nodeCPU, storeCPU   float64 // cores
	memory, peakMemory  float64 // MB
	moves               int
}

// start starts the node and measures its startup. It then waits until the node knows its neighbors, so that it takes no moving account.
func (s *restingNode) start(ctx context.Context, settle time.Duration) error {
	before, err := process.CPU(s.PostgresPIDs()...)
	if err != nil {
		return err
	}
	begin := time.Now()
	if err := s.startNodes(ctx); err != nil {
		return err
	}
	s.startTime = time.Since(begin)
	if err := testkit.Sleep(ctx, settle); err != nil {
		return err
	}
	after, err := process.CPU(append(s.PostgresPIDs(), s.FirstNode().PID())...)
	if err != nil {
		return err
	}
	s.startCPU = after - before
	return s.awaitRing(ctx)
}

// watch measures the CPU during d, while accounts move.
func (s *restingNode) watch(ctx context.Context, perSecond int, d time.Duration) error {
	begin := time.Now()
	nodeMS, storeMS, err := testbed.CPUDuring([]int{s.FirstNode().PID()}, s.PostgresPIDs(), func() (err error) {
		s.moves, err = s.moveSteadily(ctx, perSecond, d)
		return err
	})
	took := testbed.Millis(time.Since(begin))
	s.nodeCPU, s.storeCPU = nodeMS/took, storeMS/took
	return err
}

// finish measures the memory, checks the cluster and kills the node.
func (s *restingNode) finish(ctx context.Context) error {
	n := s.FirstNode()
	resident, err := s.SettledMemory(ctx, n.PID(), testbed.CollectNode(n))
	if err != nil {
		return err
	}
	s.memory = float64(resident) / 1e6
	if s.peakMemory, err = testbed.PeakMemory(n.PID()); err != nil {
		return err
	}
	if err := s.checkUndisturbed(ctx); err != nil {
		return err
	}
	return s.killNodes(ctx)
}

func (s *restingNode) record(record releases.Record) {
	record(releases.Figure{Name: "at rest: CPU of the node and Postgres", Unit: "cores", Main: true}, s.nodeCPU+s.storeCPU)
	record(releases.Figure{Name: "at rest: CPU of the node", Unit: "cores"}, s.nodeCPU)
	record(releases.Figure{Name: "at rest: CPU of Postgres", Unit: "cores"}, s.storeCPU)
	record(releases.Figure{Name: "at rest: memory of the node", Unit: "MB", Main: true}, s.memory)
	record(releases.Figure{Name: "peak memory of the node", Unit: "MB"}, s.peakMemory)
	record(releases.Figure{Name: "startup: time until the node is ready", Unit: "ms"}, testbed.Millis(s.startTime))
	record(releases.Figure{Name: "startup: CPU time of the node and Postgres", Unit: "ms"}, testbed.Millis(s.startCPU))
	record(releases.Figure{Name: "changes of owner", Total: true}, float64(s.moves))
}
