package faults

import (
	"context"
	"slices"
	"time"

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

func (w *world) fromStore(*cluster.Node) (out, in []string) { return tcp(hostOf(w.Store.URL())) }

func (w *world) fromWhatsApp(*cluster.Node) (out, in []string) { return tcp(hostOf(w.EmulatorURL())) }

func cutStore(ctx context.Context, w *world, r *Result) error {
	return cutting(ctx, w, r, 0, w.fromStore, w.givenAway(r, withoutStore))
}

// cutWhatsApp leaves sockets whose end the other side can't see. They overlap there, as in isolate.
func cutWhatsApp(ctx context.Context, w *world, r *Result) error {
	return cutting(ctx, w, r, -1, w.fromWhatsApp, w.givenAway(r, withoutWhatsApp))
}

func (w *world) givenAway(r *Result, within time.Duration) func(*aCut) {
	return func(c *aCut) {
		moved := w.watch.moved(c.its, c.at, c.until)
		r.never("clientes that stayed", len(c.its)-len(moved))
		r.spread("login elsewhere after the cut", moved, 0, 0, within)
	}
}

func allCutFromStore(ctx context.Context, w *world, r *Result) error {
	return allCut(ctx, w, r, w.fromStore, 0, 0)
}

func allCutFromWhatsApp(ctx context.Context, w *world, r *Result) error {
	return allCut(ctx, w, r, w.fromWhatsApp, -1, w.o.For)
}

// allCut cuts off all nodes by the rules, one soon after the other, and heals them. Clients keep retrying for extraTimeout longer than usual.
func allCut(ctx context.Context, w *world, r *Result, rules func(*cluster.Node) (out, in []string), overlaps int,
	extraTimeout time.Duration) error {
	config := w.loadConfig(w.o.Rate)
	config.Timeout += extraTimeout
	l := startLoad(ctx, config)
	defer l.Stop()
	if err := testkit.Sleep(ctx, w.o.WarmUp); err != nil {
		return err
	}
	before, err := w.ownedBy(ctx)
	if err != nil {
		return err
	}
	for _, n := range w.Nodes() {
		out, in := rules(n)
		if err := w.network.drop(ctx, n.Name(), out, in); err != nil {
			return err
		}
	}
	w.o.say("all nodes are cut off")
	if err := testkit.Sleep(ctx, w.o.For); err != nil {
		return err
	}
	after, err := w.ownedBy(ctx)
	if err != nil {
		return err
	}
	for _, n := range w.Nodes() {
		if err := w.network.heal(ctx, n.Name()); err != nil {
			return err
		}
	}
	moved := 0
	for node, clientes := range before {
		moved += len(slices.DeleteFunc(slices.Clone(clientes), func(c ownership.Cliente) bool { return slices.Contains(after[node], c) }))
	}
	r.tell("nodes with clientes", float64(len(before)), "")
	r.never("clientes that moved", moved)
	return w.finish(ctx, r, l, -1, -1, overlaps)
}
