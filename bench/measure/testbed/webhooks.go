package testbed

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"session-manager/bench/measure/report"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/receiver"
	"session-manager/node/ownership"
)

// EventTimeout is how long the last events may take to arrive.
const EventTimeout = 60 * time.Second

// NewReceivers seeds and connects n accounts of the product, each of which receives from a single phone. It warms them up with a message,
// because the first consumes a prekey.
func (tb *Testbed) NewReceivers(ctx context.Context, n int) (*Accounts, error) {
	a, err := tb.connectAccounts(ctx, n, false)
	if err != nil {
		return nil, err
	}
	return a, a.Receive(ctx, tb.ProductSide(), n, 1, new(Samples))
}

// ProductOf returns the phone number of the product's i-th account, counting from 0.
func ProductOf(i int) string { return ProductNumber(ownership.Cliente(i + 1)) }

// WithWebhook runs work while a webhook for all accounts delivers to a local receiver with the given behavior.
func (tb *Testbed) WithWebhook(ctx context.Context, c receiver.Behavior, work func(*receiver.Receiver) error) (err error) {
	hook, err := receiver.Start(tb.Env.Seed)
	if err != nil {
		return err
	}
	defer hook.Close()
	hook.SetBehavior(c)
	webhook, err := tb.Client().AddReceiver(ctx, 0, cluster.Webhook{}, hook)
	if err != nil {
		return err
	}
	err = work(hook)
	return errors.Join(err, tb.Client().DeleteWebhook(ctx, 0, webhook.ID))
}

// ReceiveAtWebhook makes phones write to n accounts, and returns how many messages per second a webhook for all of them gets.
func (a *Accounts) ReceiveAtWebhook(ctx context.Context, n, each int, into *Samples) (perSecond float64, err error) {
	err = a.WithWebhook(ctx, receiver.Behavior{}, func(hook *receiver.Receiver) error {
		a.afterAcks = func(since time.Time) error {
			err := a.poll(ctx, "waiting for all events to reach the webhook", func() (bool, string, error) {
				got := hook.Count()
				return got >= n*each, fmt.Sprint(got), nil
			})
			if err == nil {
				perSecond = float64(n*each) / hook.Arrivals(n*each - 1)[0].At.Sub(since).Seconds()
			}
			return err
		}
		defer func() { a.afterAcks = nil }()
		return a.Receive(ctx, a.ProductSide(), n, each, into)
	})
	return perSecond, err
}

// Endpoints gives each of the first accounts a webhook receiver.
type Endpoints struct {
	*Accounts
	Hooks []*receiver.Receiver
	ids   []string // webhook IDs
}

// SharedEndpoint returns Endpoints in which all accounts use the same receiver.
func (a *Accounts) SharedEndpoint(hook *receiver.Receiver) *Endpoints {
	return &Endpoints{Accounts: a, Hooks: slices.Repeat([]*receiver.Receiver{hook}, a.Count)}
}

// NewEndpoints creates a receiver and a webhook for each of the first n accounts. The caller must call CloseReceivers,
// even after an error.
func (a *Accounts) NewEndpoints(ctx context.Context, n int) (*Endpoints, error) {
	e := &Endpoints{Accounts: a}
	for i := range n {
		hook, err := receiver.Start(a.Env.Seed)
		if err != nil {
			return e, err
		}
		e.Hooks = append(e.Hooks, hook)
		webhook, err := a.Client().AddReceiver(ctx, ownership.Cliente(i+1), cluster.Webhook{}, hook)
		if err != nil {
			return e, err
		}
		e.ids = append(e.ids, webhook.ID)
	}
	return e, nil
}

// CloseReceivers stops the endpoints' HTTP servers.
func (e *Endpoints) CloseReceivers() {
	for _, hook := range e.Hooks {
		hook.Close()
	}
}

// Remove deletes the webhooks.
func (e *Endpoints) Remove(ctx context.Context) error {
	for i, id := range e.ids {
		if err := e.Client().DeleteWebhook(ctx, ownership.Cliente(i+1), id); err != nil {
			return err
		}
	}
	return nil
}

// MeasureLatency has the phones write to the accounts in turn at a steady rate, and returns each message's latency to
// its endpoint in ms.
func (e *Endpoints) MeasureLatency(ctx context.Context, perSecond int, d time.Duration) (waits []float64, err error) {
	total := int(d.Seconds() * float64(perSecond))
	chats, err := e.plan(ctx, e.ProductSide(), len(e.Hooks), total/len(e.Hooks)+1, e.writerTo)
	if err != nil {
		return nil, err
	}

	ids := make([][]string, len(e.Hooks)) // message IDs by account
	var mu sync.Mutex                     // guards ids and err
	var wg sync.WaitGroup
	tick := time.NewTicker(time.Second / time.Duration(perSecond))
	defer tick.Stop()
	for n := range total {
		<-tick.C
		i := n % len(e.Hooks)
		wg.Go(func() {
			id, err1 := e.writeIn(ctx, chats[i][n/len(e.Hooks)], ProductOf(i), receiver.Stamp("letter"))
			mu.Lock()
			defer mu.Unlock()
			if err1 != nil {
				err = err1
			}
			ids[i] = append(ids[i], id)
		})
	}
	wg.Wait()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, EventTimeout)
	defer cancel()
	for i, hook := range e.Hooks {
		if missing := hook.Await(ctx, ids[i]); len(missing) > 0 {
			return nil, fmt.Errorf("account %d: %d messages were not delivered, including %s\n%s", i+1, len(missing), missing[0], e.Tails())
		}
		for _, id := range ids[i] {
			arrival, _ := hook.Message(id)
			waits = append(waits, Millis(arrival.At.Sub(arrival.Sent)))
		}
	}
	return waits, nil
}

// RecordDeliveries adds the counts of events and of faulty deliveries at the receivers. It returns an error if no event arrived.
func RecordDeliveries(into *report.Scenario, hooks ...*receiver.Receiver) error {
	received, faulty := 0, 0
	for _, hook := range hooks {
		f := hook.Findings()
		received += hook.Count()
		faulty += len(f.OutOfOrder) + len(f.Duplicated) + len(f.Forged)
		into.Notes = append(into.Notes, append(append(f.OutOfOrder, f.Duplicated...), f.Forged...)...)
	}
	into.AtMost(0, "out-of-order, duplicated or incorrectly signed events", "", float64(faulty))
	into.Record("events delivered", "", float64(received))
	if received == 0 {
		return errors.New("no endpoint received an event")
	}
	return nil
}
