package demo

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"session-manager/bench/testkit/cluster"
)

// failover kills an account's owner while messages are in flight in both directions. It checks that all of the node's
// accounts recover without a QR code, that every message arrives once, and that accounts on other nodes are unaffected.
func (d *demo) failover(ctx context.Context, f *figures) error {
	a := d.paired[0]
	client := d.cluster.Client()
	owner, err := client.Owner(ctx, a.cliente)
	if err != nil {
		return err
	}
	victim := d.cluster.Node(owner.Owner)
	if victim == nil {
		return fmt.Errorf("account %s is owned by unknown node %q", a.cliente, owner.Owner)
	}
	owned, others, err := d.byOwner(ctx, victim.Name())
	if err != nil {
		return err
	}
	before, err := d.logins(ctx, others)
	if err != nil {
		return err
	}

	sends := d.newSends(a)
	first, err := client.Send(ctx, a.cliente, sends.before)
	if err != nil {
		return err
	}
	// Use only the surviving nodes, as a load balancer would after its health check fails.
	survivors := d.cluster.Client(victim)
	inFlight := async(func() (cluster.Sent, error) {
		sent, _, err := survivors.SendUntil(ctx, a.cliente, sends.during)
		return sent, err
	})
	killed := time.Now()
	pid := victim.PID()
	victim.Kill()
	f.add("account %s: its owner %s (pid %d) was killed with SIGKILL while running %s", a.cliente, victim.Name(), pid,
		count(len(owned), "account"))
	incoming, err := d.cluster.Emulator.SendMessage(ctx, friend, a.number, "Are you there?")
	if err != nil {
		return err
	}
	repeated := async(func() (cluster.Sent, error) {
		sent, _, err := survivors.SendUntil(ctx, a.cliente, sends.before)
		return sent, err
	})

	moveCtx, cancel := context.WithDeadlineCause(ctx, killed.Add(moveTimeout), fmt.Errorf("waited %v since the kill", moveTimeout))
	defer cancel()
	if err := d.waitFailover(moveCtx, f, survivors, owned, victim.Name(), killed); err != nil {
		return err
	}
	receipt, err := d.cluster.WaitAcknowledged(moveCtx, a.number, incoming, 0)
	if err != nil {
		return err
	}
	called, err := d.waitWebhook(moveCtx, incoming)
	if err != nil {
		return err
	}
	f.add("incoming message during the failover: acknowledged after %s, delivered to the webhook after %s",
		ms(receipt.At.Sub(killed)), ms(called.Sub(killed)))

	during, err := inFlight()
	if err != nil {
		return err
	}
	retried, err := repeated()
	if err != nil {
		return err
	}
	if retried.MessageID != first.MessageID {
		return fmt.Errorf("one Idempotency-Key produced two messages: %s before the kill, %s during it", first.MessageID, retried.MessageID)
	}
	if err := d.checkAfterFailover(ctx, survivors, a, sends, first, during); err != nil {
		return err
	}
	f.add("messages sent with an Idempotency-Key before, during and after the kill each arrived once")

	after, err := d.logins(ctx, others)
	if err != nil {
		return err
	}
	for device, n := range after {
		if n != before[device] {
			return fmt.Errorf("device %s on another node reconnected: %d logins, %d before the kill", device, n, before[device])
		}
	}
	f.add("%s on other nodes stayed connected", count(len(others), "account"))
	return nil
}

// waitFailover waits concurrently until all accounts of a dead node are READY on other nodes.
func (d *demo) waitFailover(ctx context.Context, f *figures, survivors *cluster.Client, owned []account, dead string,
	killed time.Time) error {
	took, owners, errs := make([]time.Duration, len(owned)), make([]string, len(owned)), make([]error, len(owned))
	var wg sync.WaitGroup
	for i, a := range owned {
		wg.Go(func() {
			var s cluster.Status
			s, errs[i] = survivors.WaitFailover(ctx, a.cliente, dead)
			took[i], owners[i] = time.Since(killed), s.Owner
		})
	}
	wg.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	counts := make(map[string]int)
	for _, o := range owners {
		counts[o]++
	}
	f.add("failover time, with no new QR scan: %s (accounts per new owner: %s)", summarize(took), tally(counts))
	return nil
}

// sends holds the messages of the failover step. Each has its own idempotency key, which retries reuse.
type sends struct{ before, during, after cluster.Message }

func (d *demo) newSends(a account) sends {
	message := func(when string) cluster.Message {
		return cluster.Message{To: friend, Text: when + " the kill", Key: fmt.Sprintf("demo-%s-%s", a.cliente, when)}
	}
	return sends{before: message("before"), during: message("during"), after: message("after")}
}

// checkAfterFailover retries the earlier sends, sends a new message, and checks that the phone shows each once.
func (d *demo) checkAfterFailover(ctx context.Context, client *cluster.Client, a account, s sends, first, during cluster.Sent) error {
	for _, repeat := range []struct {
		message cluster.Message
		id      string
	}{{s.before, first.MessageID}, {s.during, during.MessageID}} {
		sent, err := client.Send(ctx, a.cliente, repeat.message)
		if err != nil {
			return err
		}
		if sent.MessageID != repeat.id {
			return fmt.Errorf("one Idempotency-Key produced two messages: %s, and %s after the kill", repeat.id, sent.MessageID)
		}
	}
	after, err := client.Send(ctx, a.cliente, s.after)
	if err != nil {
		return err
	}
	return errors.Join(d.expectOnce(ctx, a.cliente, s.before.Text, first), d.expectOnce(ctx, a.cliente, s.during.Text, during),
		d.expectOnce(ctx, a.cliente, s.after.Text, after))
}

// byOwner splits the paired accounts into those that the node owns and the others.
func (d *demo) byOwner(ctx context.Context, node string) (owned, others []account, err error) {
	for _, a := range d.paired {
		o, err := d.cluster.Client().Owner(ctx, a.cliente)
		if err != nil {
			return nil, nil, err
		}
		if o.Owner == node {
			owned = append(owned, a)
		} else {
			others = append(others, a)
		}
	}
	return owned, others, nil
}

// logins returns the login count of each of the accounts' devices.
func (d *demo) logins(ctx context.Context, accounts []account) (map[string]int, error) {
	devices, err := d.cluster.Emulator.Devices(ctx)
	if err != nil {
		return nil, err
	}
	out := make(map[string]int)
	for _, a := range accounts {
		for _, device := range devices {
			if numberOf(device.Device) == a.number {
				out[device.Device] = device.Logins
			}
		}
	}
	return out, nil
}
