package sessions

import (
	"context"
	"fmt"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/upload"
)

const (
	barFilesMemory   = 96 // MB more than idle, at either node
	mostMemoryRounds = 2  // a gigabyte goes through each for each form
)

// FilesMemory measures what large files take of the memory of two nodes: the accounts' owner, and the one that callers ask.
type FilesMemory struct {
	Clientes  int      `default:"20" help:"How many accounts the documents are sent by."`
	Documents int      `default:"100" help:"How many are sent at once."`
	Size      int64    `default:"10000000" help:"Bytes of a document."`
	Forms     []string `default:"multipart,json" help:"How requests have them, one after the other."`
}

// Name returns files-memory.
func (f *FilesMemory) Name() string { return "files-memory" }

// About says what it measures.
func (f *FilesMemory) About() string {
	return "Large documents sent at once through a node that isn't the owner: how far the memory of both rises above that of idle ones."
}

// Params returns the scenario's sizes.
func (f *FilesMemory) Params() map[string]string {
	return map[string]string{"clientes": fmt.Sprint(f.Clientes), "documents": fmt.Sprint(f.Documents), "size": fmt.Sprint(f.Size),
		"forms": strings.Join(f.Forms, ",")}
}

// Run measures.
func (f *FilesMemory) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o, rounds := *f, min(env.Rounds, mostMemoryRounds)
	if env.Quick {
		rounds, env.Quick = 1, false // memory takes its time to settle
	}
	steps := 1 + rounds*len(o.Forms)
	env.Step(0, steps, "accounts")
	a, err := testbed.Start(ctx, env, testbed.Config{Store: cluster.Postgres, Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = a.CloseAfter(err) }()
	w, err := a.NewAccounts(ctx, o.Clientes)
	if err != nil {
		return err
	}
	if _, err := a.AddNode(ctx); err != nil { // it owns nothing
		return err
	}
	if err := a.AwaitRing(ctx); err != nil {
		return err
	}
	forms := make([]*crowded, len(o.Forms))
	for i, form := range o.Forms {
		forms[i] = &crowded{senders: newSenders(w, o.Size, upload.Form(form))}
		defer forms[i].caller.Close()
		if err := forms[i].atOnce(ctx, "first", 2); err != nil {
			return fmt.Errorf("%s: %w", form, err)
		}
	}
	idle, err := w.SettleNodes(ctx)
	if err != nil {
		return err
	}
	for round := range rounds {
		for i, c := range forms {
			env.Step(1+round*len(forms)+i, steps, fmt.Sprintf("%d documents as %s", o.Documents, c.form))
			if err := c.round(ctx, o.Documents, idle); err != nil {
				return fmt.Errorf("%s: %w", c.form, err)
			}
		}
	}
	into.Tell("memory of the idle owner", "MB", idle[0])
	into.Tell("memory of the other idle node", "MB", idle[1])
	for _, c := range forms {
		prefix := string(c.form) + ": "
		into.AtMost(barFilesMemory, prefix+"memory more than idle, at the owner", "MB", c.more[0]...)
		into.AtMost(barFilesMemory, prefix+"memory more than idle, at the node that was asked", "MB", c.more[1]...)
		into.Tell(prefix+"until all were sent", "s", c.took...)
		if err := c.arrived(ctx, into, prefix); err != nil {
			return err
		}
	}
	into.Note("Idle is before the first round, after a few documents of the same size, two collections of garbage, and once the memory " +
		"shrinks no more. The most in a round is the kernel's VmHWM.")
	return a.CheckReferee(ctx)
}

// crowded are senders of large documents in one form, and what came of them, a value a round.
type crowded struct {
	*senders
	more [2][]float64 // MB above idle, at the owner and at the node that is asked
	took []float64    // seconds until all were sent
}

// round sends documents at once by the second node. idle is the memory of both before the first round, in MB.
func (c *crowded) round(ctx context.Context, documents int, idle [2]float64) error {
	if _, err := c.SettleNodes(ctx); err != nil {
		return err
	}
	begun := time.Now()
	if err := c.atOnce(ctx, "large", documents); err != nil {
		return err
	}
	c.took = append(c.took, time.Since(begun).Seconds())
	for i, n := range c.Nodes() {
		most, err := testbed.PeakMemory(n.PID())
		if err != nil {
			return err
		}
		c.more[i] = append(c.more[i], most-idle[i])
	}
	return nil
}

// SendConcurrently sends n documents, which the clientes share.
func (c *crowded) atOnce(ctx context.Context, what string, n int) error {
	c.Batch++
	g, ctx := errgroup.WithContext(ctx)
	for i := range n {
		name := fmt.Sprintf("%s%d-%d.bin", what, c.Batch, i)
		c.sent = append(c.sent, c.maker.Document(name))
		g.Go(func() error { return c.send(ctx, i%c.Count, name, c.Nodes()[1].URL()) })
	}
	return g.Wait()
}
