package sessions

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/upload"
)

const (
	maxFilesMemory  = 96 // MB above idle, on either node
	maxMemoryRounds = 2  // each round transfers a gigabyte per form
)

// FilesMemory measures the memory that large files take on two nodes: the accounts' owner, and the node that forwards
// the requests.
type FilesMemory struct {
	Clientes  int      `default:"20" help:"Number of sending accounts."`
	Documents int      `default:"100" help:"Number of documents sent concurrently."`
	Size      int64    `default:"10000000" help:"Document size in bytes."`
	Forms     []string `default:"multipart,json" help:"Request encodings to test, in order."`
}

// Name implements [measure.Scenario].
func (f *FilesMemory) Name() string { return "files-memory" }

// About implements [measure.Scenario].
func (f *FilesMemory) About() string {
	return "Peak memory increase on the owner and on a forwarding node while large documents are sent concurrently."
}

// Run implements [measure.Scenario].
func (f *FilesMemory) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o, rounds := *f, min(env.Rounds, maxMemoryRounds)
	if env.Quick {
		rounds, env.Quick = 1, false // memory needs the full time to settle
	}
	steps := 1 + rounds*len(o.Forms)
	env.Step(0, steps, "creating accounts")
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: cluster.Postgres, Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	a, err := tb.NewAccounts(ctx, o.Clientes)
	if err != nil {
		return err
	}
	if _, err := tb.AddNode(ctx); err != nil { // the new node owns no accounts
		return err
	}
	if err := tb.AwaitRing(ctx); err != nil {
		return err
	}
	forms := make([]*burst, len(o.Forms))
	for i, form := range o.Forms {
		forms[i] = &burst{senders: newSenders(a, o.Size, upload.Form(form))}
		defer forms[i].client.Close()
		if err := forms[i].sendAll(ctx, "first", 2); err != nil {
			return fmt.Errorf("%s: %w", form, err)
		}
	}
	idle, err := a.SettleNodes(ctx)
	if err != nil {
		return err
	}
	for round := range rounds {
		for i, b := range forms {
			env.Step(1+round*len(forms)+i, steps, fmt.Sprintf("sending %d documents as %s", o.Documents, b.form))
			if err := b.round(ctx, o.Documents, idle); err != nil {
				return fmt.Errorf("%s: %w", b.form, err)
			}
		}
	}
	into.Record("idle memory of the owner", "MB", idle[0])
	into.Record("idle memory of the forwarding node", "MB", idle[1])
	for _, b := range forms {
		prefix := string(b.form) + ": "
		into.AtMost(maxFilesMemory, prefix+"peak memory increase on the owner", "MB", b.growth[0]...)
		into.AtMost(maxFilesMemory, prefix+"peak memory increase on the forwarding node", "MB", b.growth[1]...)
		into.Record(prefix+"time to send all documents", "s", b.took...)
		if err := b.checkArrivals(ctx, into, prefix); err != nil {
			return err
		}
	}
	into.Note("Increases are relative to idle memory, which is measured before the first round: after a few warm-up documents of the " +
		"same size and two garbage collections, once memory has stopped shrinking. A round's peak is the kernel's VmHWM.")
	return tb.CheckReferee(ctx)
}

// burst sends large documents in one form, and keeps one result per round.
type burst struct {
	*senders
	growth [2][]float64 // MB above idle, on the owner and on the forwarding node
	took   []float64    // seconds until all were sent
}

// round sends documents concurrently through the second node. idle is the memory of both nodes before the first round,
// in MB.
func (b *burst) round(ctx context.Context, documents int, idle [2]float64) error {
	if _, err := b.SettleNodes(ctx); err != nil {
		return err
	}
	start := time.Now()
	if err := b.sendAll(ctx, "large", documents); err != nil {
		return err
	}
	b.took = append(b.took, time.Since(start).Seconds())
	for i, n := range b.Nodes() {
		peak, err := testbed.PeakMemory(n.PID())
		if err != nil {
			return err
		}
		b.growth[i] = append(b.growth[i], peak-idle[i])
	}
	return nil
}

// sendAll sends n documents concurrently, spread over the accounts.
func (b *burst) sendAll(ctx context.Context, prefix string, n int) error {
	b.Batch++
	g, ctx := errgroup.WithContext(ctx)
	for i := range n {
		name := fmt.Sprintf("%s%d-%d.bin", prefix, b.Batch, i)
		b.sent = append(b.sent, b.generator.Document(name))
		g.Go(func() error { return b.send(ctx, i%b.Count, name, b.Nodes()[1].URL()) })
	}
	return g.Wait()
}
