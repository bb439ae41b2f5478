package demo

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

// send sends a message from every account through a node that doesn't own it, and checks the recipient's phone.
func (d *demo) send(ctx context.Context, f *figures) error {
	var took []time.Duration
	for _, a := range d.paired {
		owner, err := d.cluster.Client().Owner(ctx, a.cliente)
		if err != nil {
			return err
		}
		other := d.notOwner(owner.Owner)
		text := fmt.Sprintf("Hello from %s", a.cliente)
		start := time.Now()
		sent, err := other.Client().Send(ctx, a.cliente, cluster.Message{To: friend, Text: text})
		if err != nil {
			return fmt.Errorf("through %s, owner %s: %w", other.Name(), owner.Owner, err)
		}
		took = append(took, time.Since(start))
		if sent.Owner != owner.Owner {
			return fmt.Errorf("account %s: response came from %s, want the owner %s", a.cliente, sent.Owner, owner.Owner)
		}
		if err := d.expectOnce(ctx, a.cliente, text, sent); err != nil {
			return err
		}
	}
	f.add("send latency: %s", summarize(took))
	f.add("the phone shows %s", count(len(d.paired), "message"))
	return nil
}

// expectOnce records a text that the cluster has accepted, and checks that the phone shows it and all earlier ones exactly once.
func (d *demo) expectOnce(ctx context.Context, c ownership.Cliente, text string, sent cluster.Sent) error {
	if sent.MessageID == "" {
		return fmt.Errorf("sending %q: 200 without a message_id", text)
	}
	d.sent = append(d.sent, workload.Message{Account: c, Phone: friend, Text: text, ID: sent.MessageID, Started: time.Now()})
	_, err := d.checkPhone(ctx)
	return err
}

// checkPhone returns an error if a recorded text is lost or duplicated.
func (d *demo) checkPhone(ctx context.Context) (workload.Findings, error) {
	f, err := workload.CheckPhones(ctx, d.cluster.Emulator, []string{friend}, d.sent, arrivalTimeout)
	return f, errors.Join(err, f.Err())
}

// notOwner returns a running node other than the owner.
func (d *demo) notOwner(owner string) *cluster.Node {
	for _, n := range d.cluster.Nodes() {
		if n.Name() != owner && n.Running() {
			return n
		}
	}
	return d.cluster.Nodes()[0]
}

// receive has a phone send a message to every account. A node acknowledges a message after storing its event, which the
// emulator sees as a receipt. The node then calls the webhook.
func (d *demo) receive(ctx context.Context, f *figures) error {
	var took, webhookDelays []time.Duration
	for _, a := range d.paired {
		start := time.Now()
		id, err := d.cluster.Emulator.SendMessage(ctx, friend, a.number, fmt.Sprintf("Hello, %s", a.cliente))
		if err != nil {
			return err
		}
		receipt, err := d.cluster.WaitAcknowledged(ctx, a.number, id, 0)
		if err != nil {
			return err
		}
		took = append(took, receipt.At.Sub(start))
		called, err := d.waitWebhook(ctx, id)
		if err != nil {
			return err
		}
		webhookDelays = append(webhookDelays, called.Sub(start))
	}
	f.add("time to acknowledgement: %s", summarize(took))
	f.add("time to webhook delivery: %s", summarize(webhookDelays))
	return nil
}

// waitWebhook waits until the webhook has received a message, and returns the arrival time.
func (d *demo) waitWebhook(ctx context.Context, message string) (time.Time, error) {
	if missing := d.webhook.Await(ctx, []string{message}); len(missing) > 0 {
		return time.Time{}, fmt.Errorf("the webhook was not called for message %s: %w", message, context.Cause(ctx))
	}
	arrival, _ := d.webhook.Message(message)
	return arrival.At, nil
}

// checkReferee checks the referee's counts, the phone and the webhook for violations during the whole run.
func (d *demo) checkReferee(ctx context.Context, f *figures) error {
	stats, err := d.cluster.CheckReferee(ctx)
	if err != nil {
		return err
	}
	f.add("ratchet forks %d, overlapping connections %d, replaced connections %d, undecryptable messages %d, without recipient devices %d",
		stats.RatchetForks, stats.Overlaps, stats.Conflicts, stats.Undecryptable, stats.Empty)
	f.add("the emulator saw %s and %s; resent with the same ID: %d", count(int(stats.Messages), "message"), count(int(stats.Logins), "login"),
		stats.Duplicates)
	onPhone, err := d.checkPhone(ctx)
	if err != nil {
		return err
	}
	for text, copies := range onPhone.Copies { // includes the spreadsheet, which has no text
		if copies > 1 {
			return fmt.Errorf("phone %s shows %q %d times", friend, text, copies)
		}
	}
	f.add("the phone shows %s, none duplicated", count(len(onPhone.Copies), "message"))
	found := d.webhook.Findings()
	if wrong := slices.Concat(found.Forged, found.OutOfOrder, found.Duplicated); len(wrong) > 0 {
		return fmt.Errorf("the webhook was called with a bad signature, out of order, or twice for one message: %s", strings.Join(wrong, "; "))
	}
	f.add("the webhook received %s, signed and in order; redeliveries ignored by ID: %d",
		count(d.webhook.Count(), "message"), found.Repeated)
	return nil
}

// addNode adds a node and pairs an account that the ring places on it.
func (d *demo) addNode(ctx context.Context, f *figures) error {
	start := time.Now()
	added, err := d.cluster.AddNode(ctx)
	if err != nil {
		return err
	}
	for _, n := range d.cluster.Nodes() {
		if n.Running() {
			if err := n.Client().WaitMember(ctx, added.Name(), true); err != nil {
				return fmt.Errorf("seen by %s: %w", n.Name(), err)
			}
		}
	}
	f.add("%s %s pid %d, known to all nodes after %s", added.Name(), added.URL(), added.PID(), ms(time.Since(start)))
	client := d.cluster.Client()
	const candidates = 200 // about a quarter should be placed on the new node
	for c := firstAccount + 1000; c < firstAccount+1000+candidates; c++ {
		o, err := client.Owner(ctx, c)
		if err != nil {
			return err
		}
		if o.Placement != added.Name() {
			continue
		}
		return d.pairAt(ctx, f, c, added)
	}
	return fmt.Errorf("none of %d new accounts is placed on %s", candidates, added.Name())
}

// pairAt pairs a new account and checks that n owns it.
func (d *demo) pairAt(ctx context.Context, f *figures, c ownership.Cliente, n *cluster.Node) error {
	start := time.Now()
	a := accountOf(c)
	s, err := d.cluster.Pair(ctx, a.cliente, a.number)
	if err != nil {
		return err
	}
	if s.Owner != n.Name() {
		return fmt.Errorf("account %s is placed on %s but owned by %s", c, n.Name(), s.Owner)
	}
	d.paired = append(d.paired, a)
	f.add("account %s paired on the new node in %s", c, ms(time.Since(start)))
	text := fmt.Sprintf("Hello from %s", c)
	sent, err := d.notOwner(n.Name()).Client().Send(ctx, c, cluster.Message{To: friend, Text: text})
	if err != nil {
		return err
	}
	return d.expectOnce(ctx, c, text, sent)
}
