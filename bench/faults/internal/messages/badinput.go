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

// This phone's name contains a NUL byte, which a database can't store unchanged.
const (
	nulSender     = "5491122229000"
	nulSenderName = "Eva\x00X"
)

// rejectedValue has a phone write whose name and texts contain bytes that Postgres rejects. Nodes must not treat that
// as a database outage, so no account may log in again.
func rejectedValue(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	if _, err := fx.Emulator.AddPhone(ctx, nulSender, nulSenderName); err != nil {
		return err
	}
	config := fx.LoadConfig(fx.Opts.Rate)
	usual := config.Incoming
	config.Incoming = func(c ownership.Cliente, n int) workload.Message {
		m := usual(c, n)
		if m.Phone = nulSender; n%2 == 1 {
			m.Text += "\x00 and more"
		}
		return m
	}
	start := time.Now()
	l := harness.StartLoad(ctx, config)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.For); err != nil {
		return err
	}
	r.AtMost("extra logins", float64(len(fx.Timeline.Logins(start, time.Now()))), "", 0)
	return fx.Finish(ctx, r, l, 0, -1, 0)
}

// streamErrors has WhatsApp break each stream soon after login, for the scenario's duration. The accounts get different
// kinds of stream error.
func streamErrors(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	start := time.Now()
	for n, c := range fx.Accounts {
		if err := fx.Emulator.SetFault(ctx, streamFault(n, c)); err != nil {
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
	r.Record("fault duration", time.Since(start).Seconds(), "s")
	r.Record("logins during the fault", float64(len(fx.Timeline.Logins(start, time.Now()))), "")
	fx.AwaitReady(ctx, r)
	return fx.Finish(ctx, r, l, -1, -1, 0)
}

// streamFault returns the fault for the n-th account.
func streamFault(n int, c ownership.Cliente) fault.Fault {
	f := fault.Fault{Kind: fault.StreamError, Number: cluster.NumberOf(c)}
	switch n % 4 {
	case 0: // the restart request that normally follows a pairing
		f.Code, f.At = 515, fault.AtLogin
	case 1: // after the session is READY
		f.Code, f.At = 503, fault.AtActive
	case 2:
		f.Tag, f.At = "xml-not-well-formed", fault.AtActive
	default:
		f.Code, f.At = 500, fault.AtLogin
	}
	return f
}
