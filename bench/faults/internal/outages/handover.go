package outages

import (
	"context"
	"slices"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// If a single node can't reach the store or WhatsApp, it hands its clientes over (node/DESIGN.md, rule 8). If all can't, nothing moves.

// How long after the cut the last cliente may be back. A node tries the store all the time, but WhatsApp only after a session has noticed
// the silence (up to 38 s) and failed to connect (10 s).
const (
	withoutStore    = time.Minute
	withoutWhatsApp = 2 * time.Minute
)

// dropRules returns the nftables rules that cut a node off, for outgoing and incoming packets.
type dropRules func(*cluster.Node) (out, in []string)

func fromStore(fx *harness.Fixture) dropRules {
	return func(*cluster.Node) (out, in []string) { return tcp(hostOf(fx.Store.URL())) }
}

func fromWhatsApp(fx *harness.Fixture) dropRules {
	return func(*cluster.Node) (out, in []string) { return tcp(hostOf(fx.EmulatorURL())) }
}

func cutStore(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return cutting(ctx, fx, r, 0, fromStore(fx), givenAway(fx, r, withoutStore))
}

// cutWhatsApp leaves sockets whose end the other side can't see. They overlap there, as in isolate.
func cutWhatsApp(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return cutting(ctx, fx, r, -1, fromWhatsApp(fx), givenAway(fx, r, withoutWhatsApp))
}

func givenAway(fx *harness.Fixture, r *harness.Result, within time.Duration) func(*aCut) {
	return func(c *aCut) {
		moved := fx.Timeline.Moved(c.its, c.at, c.until)
		r.RequireZero("clientes that stayed", len(c.its)-len(moved))
		r.RecordDurations("login elsewhere after the cut", moved, 0, 0, within)
	}
}

func allCutFromStore(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return allCut(ctx, fx, r, fromStore(fx), 0, 0)
}

func allCutFromWhatsApp(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return allCut(ctx, fx, r, fromWhatsApp(fx), -1, fx.Opts.For)
}

// allCut cuts off all nodes by the rules, one soon after the other, and heals them. Clients keep retrying for extraTimeout longer than
// usual.
func allCut(ctx context.Context, fx *harness.Fixture, r *harness.Result, rules dropRules, overlaps int,
	extraTimeout time.Duration) error {
	config := fx.LoadConfig(fx.Opts.Rate)
	config.Timeout += extraTimeout
	l := harness.StartLoad(ctx, config)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	before, err := fx.AccountsByOwner(ctx)
	if err != nil {
		return err
	}
	for _, n := range fx.Nodes() {
		out, in := rules(n)
		if err := fx.Network.Drop(ctx, n.Name(), out, in); err != nil {
			return err
		}
	}
	fx.Opts.Logf("all nodes are cut off")
	if err := testkit.Sleep(ctx, fx.Opts.For); err != nil {
		return err
	}
	after, err := fx.AccountsByOwner(ctx)
	if err != nil {
		return err
	}
	for _, n := range fx.Nodes() {
		if err := fx.Network.Heal(ctx, n.Name()); err != nil {
			return err
		}
	}
	moved := 0
	for node, clientes := range before {
		moved += len(slices.DeleteFunc(slices.Clone(clientes), func(c ownership.Cliente) bool { return slices.Contains(after[node], c) }))
	}
	r.Record("nodes with clientes", float64(len(before)), "")
	r.RequireZero("clientes that moved", moved)
	return fx.Finish(ctx, r, l, -1, -1, overlaps)
}
