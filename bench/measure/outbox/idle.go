package outbox

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

const (
	maxIdleCost = 1.1 // threshold, relative to an empty outbox
	idleRounds  = 3   // enough, because both sides are watched during the same minute
	nextWeek    = 7 * 24 * time.Hour
)

// Idle measures the cost of items that aren't due.
type Idle struct {
	Clientes int           `default:"1000" help:"Number of accounts, all on one node."`
	Each     int           `default:"1000" help:"Items per account."`
	Watch    time.Duration `default:"60s" help:"Duration of the CPU measurement. Some of a node's background work runs once a minute."`
}

// Name implements [measure.Scenario].
func (i *Idle) Name() string { return "outbox-idle" }

// About implements [measure.Scenario].
func (i *Idle) About() string {
	return "CPU, memory and database statements of an idle node whose accounts have many outbox items that are due next week, compared " +
		"with an empty outbox."
}

// idleSide is a node with its own Postgres, and its measurements.
type idleSide struct {
	*fixture
	name                      string
	nodeCPU, storeCPU, allCPU []float64 // cores
	memory                    []float64 // MB
	statements                float64   // per minute
	list                      string    // the statements by kind
}

// Run implements [measure.Scenario].
func (i *Idle) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o, rounds := *i, min(env.Rounds, idleRounds)
	if env.Quick {
		rounds, o.Clientes, o.Each, o.Watch = 1, min(o.Clientes, 100), min(o.Each, 100), min(o.Watch, 2*time.Second)
	}
	full, empty := &idleSide{name: fmt.Sprintf("%d items due next week", o.Clientes*o.Each)}, &idleSide{name: "empty outbox"}
	env.Step(0, rounds+3, "creating accounts")
	for _, s := range []*idleSide{full, empty} {
		if s.fixture, err = start(ctx, env, cluster.Postgres, 1, o.Clientes); err != nil {
			return err
		}
		defer func() { err = s.CloseAfter(err) }()
	}
	env.Step(1, rounds+3, "creating items")
	if err := full.fill(ctx, o.Each); err != nil {
		return err
	}
	both := func(do func(s *idleSide) error) error {
		var g errgroup.Group
		g.Go(func() error { return do(full) })
		g.Go(func() error { return do(empty) })
		return g.Wait()
	}
	// Otherwise Postgres would do this work during the measurement.
	if err := both(func(s *idleSide) error { return s.Exec(ctx, "VACUUM ANALYZE", "CHECKPOINT") }); err != nil {
		return err
	}
	for round := range rounds {
		env.Step(round+2, rounds+3, fmt.Sprintf("round %d", round+1))
		// Nodes of the same age are in the same phase of their periodic work.
		if err := both(func(s *idleSide) error { return s.restart(ctx) }); err != nil {
			return err
		}
		if err := both(func(s *idleSide) error { return s.watch(ctx, o.Watch) }); err != nil {
			return err
		}
	}
	env.Step(rounds+2, rounds+3, "counting statements")
	err = both(func(s *idleSide) (err error) {
		s.statements, s.list, err = s.IdleStatements(ctx, o.Watch)
		return err
	})
	if err != nil {
		return err
	}
	recordIdle(into, full, empty)
	return both(func(s *idleSide) error { return s.CheckReferee(ctx) })
}

func recordIdle(into *report.Scenario, full, empty *idleSide) {
	relative := func(what string, with, without []float64) {
		into.AtMost(maxIdleCost, full.name+": "+what+" relative to an empty outbox", "x", testbed.Ratios(with, without)...)
	}
	relative("CPU of the node", full.nodeCPU, empty.nodeCPU)
	relative("CPU including Postgres", full.allCPU, empty.allCPU)
	relative("memory of the node", full.memory, empty.memory)
	relative("database statements", []float64{full.statements}, []float64{empty.statements})
	for _, s := range []*idleSide{full, empty} {
		into.Record(s.name+": CPU of the node", "cores", s.nodeCPU...)
		into.Record(s.name+": CPU of Postgres", "cores", s.storeCPU...)
		into.Record(s.name+": memory of the node", "MB", s.memory...)
		into.Record(s.name+": database statements per minute", "", s.statements)
		into.Note("SQL statements per minute, %s: %s.", s.name, s.list)
	}
	into.Note("The two nodes have %d connected accounts each and separate Postgres servers, and are measured at the same time. Both "+
		"restart before each round. Memory is resident memory after two garbage collections, at the end of the round.", full.Count)
}

// fill gives every account the given number of items that are due next week. It adds the first through the API and copies that row,
// because a million requests would take longer than the rest of the scenario.
func (f *fixture) fill(ctx context.Context, each int) error {
	first, due := make([]item, f.Count), time.Now().Add(nextWeek)
	for i := range first {
		first[i] = f.newItem(i, due)
	}
	if err := f.enqueueAll(ctx, first); err != nil {
		return err
	}
	// The copies are due a second apart. jsonb_populate_record takes all columns that it isn't given from the original.
	err := f.Exec(ctx, fmt.Sprintf(`INSERT INTO outbox_items SELECT copied.*
		FROM outbox_items i, generate_series(1::bigint, %d) n, jsonb_populate_record(i, jsonb_build_object(
			'id', i.id || lpad(to_hex(n), 5, '0'), 'key', i.key || '-' || n,
			'send_at', i.send_at + n * 1000000, 'expires_at', i.expires_at + n * 1000000, 'deadline', i.deadline + n * 1000000)) copied`, each-1),
		fmt.Sprintf("UPDATE outbox_queues SET open_items = %d", each))
	if err != nil {
		return err
	}
	queued, err := f.Client().OutboxItems(ctx, first[0].account, cluster.OutboxFilter{State: "queued"})
	if err == nil && len(queued) != each {
		err = fmt.Errorf("account %s lists %d queued items, want %d", first[0].account, len(queued), each)
	}
	return err
}

// restart restarts the node, so that earlier work doesn't affect its memory, and waits until it has settled.
func (s *idleSide) restart(ctx context.Context) error {
	_, err := s.IdleNode(ctx, s.Count, 0)
	return err
}

// watch adds a round: the CPU usage during d, and the memory afterwards.
func (s *idleSide) watch(ctx context.Context, d time.Duration) error {
	n := s.FirstNode()
	nodeMS, storeMS, err := testbed.CPUDuring([]int{n.PID()}, s.PostgresPIDs(), func() error { return testkit.Sleep(ctx, d) })
	if err != nil {
		return err
	}
	resident, err := s.SettledMemory(ctx, n.PID(), testbed.CollectNode(n))
	if err != nil {
		return err
	}
	s.nodeCPU = append(s.nodeCPU, nodeMS/testbed.Millis(d))
	s.storeCPU = append(s.storeCPU, storeMS/testbed.Millis(d))
	s.allCPU = append(s.allCPU, (nodeMS+storeMS)/testbed.Millis(d))
	s.memory = append(s.memory, float64(resident)/1e6)
	return nil
}
