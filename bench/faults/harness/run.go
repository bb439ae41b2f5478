package harness

import (
	"context"
	"errors"
	"fmt"
)

// Run runs a scenario, and then repairs the faults that it has left. If work has failed for 90 s, "status --check" must fail on a node
// that responds. After the repair, it must pass on all nodes.
func (fx *Fixture) Run(ctx context.Context, s Scenario, r *Result) error {
	watching, stop := context.WithCancel(ctx)
	troubles := make(chan []string)
	go func() { troubles <- fx.watchStatus(watching) }()

	err := s.Run(ctx, fx, r)
	stop()
	r.NoteAll("while work kept failing, %s", <-troubles)
	r.RequireZero("status checks passed while work kept failing", fx.outage.missedChecks())
	if err != nil {
		return err
	}

	if err := fx.repair(ctx); err != nil {
		return fmt.Errorf("repair: %w", err)
	}
	err = fx.awaitStatus(ctx, r, "status passed again", statusTimeout, func(s status) bool { return s.passed == len(fx.Nodes()) })
	r.RequireNone("delivered messages that are listed as rejected", fx.wronglyRejected(ctx))

	if s.EvictsNoOne {
		var evictions []string
		for _, n := range fx.Nodes() {
			evictions = append(evictions, LogLines(n, "node is cut off")...)
		}
		r.RequireNone("evictions", evictions)
	}
	return err
}

// OnRepair registers how to end a fault after the scenario. Run itself repairs the network, media disks, the emulator and stopped nodes.
// Only the scenario's own goroutine may call OnRepair.
func (fx *Fixture) OnRepair(undo func(context.Context) error) { fx.undo = append(fx.undo, undo) }

func (fx *Fixture) repair(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, RecoveryTimeout)
	defer cancel()

	errs := []error{fx.Emulator.ClearFaults(ctx)}
	for _, dir := range fx.MediaDisks {
		errs = append(errs, repairDisk(dir))
	}
	for _, undo := range fx.undo {
		errs = append(errs, undo(ctx))
	}

	for _, n := range fx.Nodes() {
		if fx.Network != nil {
			errs = append(errs, fx.Network.Heal(ctx, n.Name()))
		}
		if !n.Running() {
			errs = append(errs, n.Start(ctx))
		}
	}
	return errors.Join(errs...)
}
