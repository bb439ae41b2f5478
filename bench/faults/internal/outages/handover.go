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

// If a single node can't reach the store or WhatsApp, it hands its accounts over (node/DESIGN.md, rule 8). If no node
// can, nothing moves.

// These are the thresholds from the cut until the last account has recovered. A node probes the store continuously, but
// WhatsApp only after a session has noticed the silence (up to 38 s) and failed to connect (10 s).
const (
	storeHandoverTime    = time.Minute
	whatsAppHandoverTime = 2 * time.Minute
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
	return runPartition(ctx, fx, r, 0, fromStore(fx), checkHandover(fx, r, storeHandoverTime))
}

// cutWhatsApp sets no limit on overlaps, because the emulator can't see that the node has closed its sockets.
func cutWhatsApp(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return runPartition(ctx, fx, r, -1, fromWhatsApp(fx), checkHandover(fx, r, whatsAppHandoverTime))
}

func checkHandover(fx *harness.Fixture, r *harness.Result, within time.Duration) func(*partition) {
	return func(c *partition) {
		moved := fx.Timeline.Moved(c.owned, c.at, c.until)
		r.RequireZero("accounts not handed over", len(c.owned)-len(moved))
		r.RecordDurations("time from partition to login on another node", moved, 0, 0, within)
	}
}

func cutAllFromStore(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return cutAll(ctx, fx, r, fromStore(fx), 0, 0)
}

func cutAllFromWhatsApp(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return cutAll(ctx, fx, r, fromWhatsApp(fx), -1, fx.Opts.For)
}

// cutAll cuts off all nodes in quick succession, and later heals them. Clients keep retrying for extraTimeout longer
// than usual.
func cutAll(ctx context.Context, fx *harness.Fixture, r *harness.Result, rules dropRules, maxOverlaps int,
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
	for node, accounts := range before {
		moved += len(slices.DeleteFunc(slices.Clone(accounts), func(c ownership.Cliente) bool { return slices.Contains(after[node], c) }))
	}
	r.Record("nodes with accounts", float64(len(before)), "")
	r.RequireZero("accounts moved", moved)
	return fx.Finish(ctx, r, l, -1, -1, maxOverlaps)
}
