package outbox

import (
	"context"
	"fmt"
	"slices"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
)

const minDrainRate = 0.7 // threshold, relative to the rate of /send

// Drain compares the throughput of an outbox without a pace with that of /send.
type Drain struct {
	Stores   []string `default:"sqlite,postgres" help:"Databases to test."`
	Clientes int      `default:"100" help:"Number of accounts that send concurrently. A single account is also measured."`
	Each     int      `default:"40" help:"Messages per concurrent account per round."`
	Alone    int      `default:"1000" help:"Messages per round for the single account."`
}

// Name implements [measure.Scenario].
func (d *Drain) Name() string { return "outbox-drain" }

// About implements [measure.Scenario].
func (d *Drain) About() string {
	return "Throughput of an outbox with outbox_pace_ms 0, compared with POST /send and one sequential caller per account."
}

// Run implements [measure.Scenario].
func (d *Drain) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	o := *d
	if env.Quick {
		o.Each, o.Alone = min(o.Each, 6), min(o.Alone, 100)
	}
	for i, store := range o.Stores {
		step := func(n int, what string) {
			env.Step(i*(env.Rounds+1)+n, len(o.Stores)*(env.Rounds+1), what+" on "+testbed.DatabaseName(store))
		}
		if err := o.measureStore(ctx, env, store, step, into); err != nil {
			return fmt.Errorf("%s: %w", store, err)
		}
	}
	into.Note("Both rates run from the first message that the emulator accepts to the last. All items are in the outbox before the first " +
		"is due, so adding them isn't counted. Recipient phones are offline during the measurement.")
	return nil
}

// measureStore runs the scenario with one kind of store.
func (d *Drain) measureStore(ctx context.Context, env measure.Env, store string, step func(n int, what string),
	into *report.Scenario) (err error) {
	step(0, "creating accounts")
	f, err := start(ctx, env, store, 1, d.Clientes)
	if err != nil {
		return err
	}
	defer func() { err = f.CloseAfter(err) }()
	if err := f.removePace(ctx); err != nil {
		return err
	}
	sizes := []*struct {
		label          string
		accounts, each int
		outbox, direct []float64 // messages per second
	}{{label: "1 account", accounts: 1, each: d.Alone}, {label: fmt.Sprintf("%d accounts", d.Clientes), accounts: d.Clientes, each: d.Each}}
	for round := range env.Rounds {
		step(round+1, fmt.Sprintf("round %d", round+1))
		for _, s := range sizes {
			n := s.accounts * s.each
			drain := func() error { return f.drain(ctx, n, s.accounts) }
			send := func() error { return f.SendTexts(ctx, s.accounts, s.each, new(testbed.Samples)) }
			err := testbed.Alternate(round,
				func() error { return f.addRate(ctx, n, drain, &s.outbox) },
				func() error { return f.addRate(ctx, n, send, &s.direct) })
			if err != nil {
				return err
			}
		}
	}
	for _, s := range sizes {
		prefix := fmt.Sprintf("%s, %s: ", testbed.DatabaseName(store), s.label)
		into.AtLeast(minDrainRate, prefix+"outbox throughput relative to /send", "x", testbed.Ratios(s.outbox, s.direct)...)
		into.Record(prefix+"outbox, throughput", "1/s", s.outbox...)
		into.Record(prefix+"/send, throughput", "1/s", s.direct...)
	}
	return f.CheckReferee(ctx)
}

// drain schedules n items for the same moment and waits until they are sent. Like SendTexts, it keeps the phones offline meanwhile.
func (f *fixture) drain(ctx context.Context, n, accounts int) error {
	_, _, err := f.MeasureCPU(ctx, f.FirstNode().PID(), func() error {
		b, err := f.schedule(ctx, n, accounts, 0)
		if err != nil {
			return err
		}
		return f.awaitSent(ctx, b.goal)
	})
	return err
}

// addRate runs work, and appends the rate per second at which the emulator accepted its last n messages. Earlier ones belong to a batch
// that schedule has discarded.
func (f *fixture) addRate(ctx context.Context, n int, work func() error, rates *[]float64) error {
	before, err := f.Emulator.Stats(ctx)
	if err != nil {
		return err
	}
	if err := work(); err != nil {
		return err
	}
	events, err := f.Emulator.Events(ctx, before.LastEvent)
	if err != nil {
		return err
	}
	messages := slices.DeleteFunc(events, func(e referee.Event) bool { return e.Kind != referee.KindMessage })
	if len(messages) < n {
		return fmt.Errorf("the emulator's log has %d of %d messages", len(messages), n)
	}
	messages = messages[len(messages)-n:]
	*rates = append(*rates, float64(n-1)/messages[n-1].At.Sub(messages[0].At).Seconds())
	return nil
}
