package demo

import (
	"context"
	"errors"
	"fmt"
	"sort"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/receiver"
	"session-manager/node/ownership"
)

// pairConcurrency limits concurrent pairings, because each first login stores 812 one-time keys.
const pairConcurrency = 4

func (d *demo) start(ctx context.Context, f *figures) error {
	c, err := cluster.Start(ctx, cluster.Options{
		Nodes: nodes, BinDir: d.o.BinDir, Store: d.o.Store, Emulator: true, RefreshCodes: true, Log: d.o.Log,
		NodeArgs: []string{cluster.AllowPrivate, "--emulator-console"},
	})
	if err != nil {
		return err
	}
	d.cluster = c
	for _, n := range c.Nodes() {
		f.add("%s %s pid %d", n.Name(), n.URL(), n.PID())
		for _, other := range c.Nodes() {
			if err := n.Client().WaitMember(ctx, other.Name(), true); err != nil {
				return err
			}
		}
	}
	if d.webhook, err = receiver.Start(0); err != nil {
		return err
	}
	if _, err = c.Client().AddReceiver(ctx, 0, cluster.Webhook{Events: []string{"message"}}, d.webhook); err != nil {
		return err
	}
	_, err = c.Emulator.AddPhone(ctx, friend, "Ana")
	return err
}

func (d *demo) pair(ctx context.Context, f *figures) error {
	for i := range d.o.Clientes {
		d.paired = append(d.paired, accountOf(firstAccount+ownership.Cliente(i)))
	}
	took := make([]time.Duration, len(d.paired))
	var mu sync.Mutex // guards owners
	owners := make(map[string]int)
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(pairConcurrency)
	for i, a := range d.paired {
		g.Go(func() error {
			start := time.Now()
			s, err := d.link(ctx, a, i == 0)
			took[i] = time.Since(start)
			mu.Lock()
			defer mu.Unlock()
			owners[s.Owner]++
			return err
		})
	}
	if err := g.Wait(); err != nil {
		return err
	}
	f.add("pairing time, including the scan: %s", summarize(took))
	f.add("account %s used a pairing code; the others used QR codes, which the emulator refreshed once",
		d.paired[0].cliente)
	f.add("accounts per node: %s", tally(owners))
	return nil
}

// link pairs an account with its phone, by pairing code if byCode is set and by QR code otherwise.
func (d *demo) link(ctx context.Context, a account, byCode bool) (cluster.Status, error) {
	if !byCode {
		return d.cluster.Pair(ctx, a.cliente, a.number)
	}
	if _, err := d.cluster.Emulator.AddPhone(ctx, a.number, "Account "+a.cliente.String()); err != nil {
		return cluster.Status{}, err
	}
	return d.cluster.PairByCode(ctx, a.cliente, a.number)
}

// tally formats counts by name, such as "node1 2, node2 3".
func tally(counts map[string]int) string {
	var words []string
	for name, n := range counts {
		words = append(words, fmt.Sprintf("%s %d", name, n))
	}
	sort.Strings(words)
	return strings.Join(words, ", ")
}

// cleanUp stops the cluster and checks that its processes and files are gone.
func (d *demo) cleanUp(_ context.Context, f *figures) error {
	if d.webhook != nil {
		defer d.webhook.Close()
	}
	if d.cluster == nil {
		return nil // a failed cluster.Start leaves nothing behind
	}
	pids := d.cluster.PIDs()
	if err := d.cluster.Close(); err != nil {
		return err
	}
	f.add("%d processes stopped, %s removed", len(pids), d.cluster.Dir())
	if left := d.cluster.PIDs(); len(left) > 0 {
		return fmt.Errorf("processes %v are still running", left)
	}
	return errors.Join(checkRemoved(d.cluster.Dir()), checkExited(pids))
}
