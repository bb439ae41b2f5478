package messages

import (
	"context"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

// stranger is a phone whose name no database takes as it is.
const (
	stranger     = "5491122229000"
	strangerName = "Eva\x00X"
)

// refusedValue has somebody write whose name, and whose texts, hold what Postgres refuses: this is no
// fault of the database, and nobody needs to log in again.
func refusedValue(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	if _, err := fx.Emulator.AddPhone(ctx, stranger, strangerName); err != nil {
		return err
	}
	config := fx.LoadConfig(fx.Opts.Rate)
	usual := config.Incoming
	config.Incoming = func(c ownership.Cliente, n int) workload.Message {
		m := usual(c, n)
		if m.Phone = stranger; n%2 == 1 {
			m.Text += "\x00 and more"
		}
		return m
	}
	begun := time.Now()
	l := harness.StartLoad(ctx, config)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.For); err != nil {
		return err
	}
	r.AtMost("extra logins", float64(len(fx.Timeline.Logins(begun, time.Now()))), "", 0)
	return fx.Finish(ctx, r, l, 0, -1, 0)
}

// streamErrors has WhatsApp break each stream soon after its login, for a while: every cliente's in one
// of the ways that there are.
func streamErrors(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	begun := time.Now()
	for n, c := range fx.Accounts {
		if err := fx.Emulator.SetFault(ctx, brokenStreams(n, c)); err != nil {
			return err
		}
	}
	if err := fx.DropSockets(ctx); err != nil {
		return err
	}
	if err := testkit.Sleep(ctx, fx.Opts.For); err != nil {
		return err
	}
	if err := fx.Emulator.ClearFaults(ctx); err != nil {
		return err
	}
	r.Record("broken for", time.Since(begun).Seconds(), "s")
	r.Record("logins meanwhile", float64(len(fx.Timeline.Logins(begun, time.Now()))), "")
	fx.AwaitReady(ctx, r)
	return fx.Finish(ctx, r, l, -1, -1, 0)
}

// brokenStreams returns the fault of the n-th cliente.
func brokenStreams(n int, c ownership.Cliente) fault.Fault {
	f := fault.Fault{Kind: fault.StreamError, Number: cluster.NumberOf(c)}
	switch n % 4 {
	case 0: // as after a pairing, but there was none
		f.Code, f.At = 515, fault.AtLogin
	case 1: // after it was READY
		f.Code, f.At = 503, fault.AtActive
	case 2:
		f.Tag, f.At = "xml-not-well-formed", fault.AtActive
	default:
		f.Code, f.At = 500, fault.AtLogin
	}
	return f
}
