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

// EventTimeout is what the last events get to arrive.
const EventTimeout = 60 * time.Second

// NewReceivers seeds and connects n accounts of the product alone, and has each be written to once: a first letter costs a prekey.
func (a *Testbed) NewReceivers(ctx context.Context, n int) (*Accounts, error) {
	numbers, err := a.addFriends(ctx, friends)
	if err != nil {
		return nil, err
	}
	if err := a.SeedAccounts(ctx, 1, n); err != nil {
		return nil, err
	}
	if err := a.AwaitReady(ctx, n); err != nil {
		return nil, err
	}
	w := &Accounts{Testbed: a, Count: n, Friends: numbers}
	var none Samples
	return w, w.Receive(ctx, n, 1, ProductOf, a.FirstNode().PID(), &none)
}

// ProductOf returns the number of the i-th cliente, from 0 on.
func ProductOf(i int) string { return ProductNumber(ownership.Cliente(i + 1)) }

// WithWebhook runs work while a webhook of every cliente has its endpoint here, which behaves as told.
func (a *Testbed) WithWebhook(ctx context.Context, c receiver.Conduct, work func(*receiver.Receiver) error) (err error) {
	hook, err := receiver.Start(a.Env.Seed)
	if err != nil {
		return err
	}
	defer hook.Close()
	hook.Behave(c)
	made, err := a.Client().Deliver(ctx, 0, cluster.Webhook{}, hook)
	if err != nil {
		return err
	}
	err = work(hook)
	return errors.Join(err, a.Client().DeleteWebhook(ctx, 0, made.ID))
}

// ReceiveAtWebhook makes phones write to n accounts, and returns how many messages per second a webhook for all of them gets.
func (w *Accounts) ReceiveAtWebhook(ctx context.Context, n, each int, into *Samples) (perSecond float64, err error) {
	err = w.WithWebhook(ctx, receiver.Conduct{}, func(hook *receiver.Receiver) error {
		w.also = func(since time.Time) error {
			err := w.until(ctx, "all events", func() (bool, string, error) {
				got := hook.Count()
				return got >= n*each, fmt.Sprint(got), nil
			})
			if err == nil {
				perSecond = float64(n*each) / hook.Arrivals(n*each - 1)[0].At.Sub(since).Seconds()
			}
			return err
		}
		defer func() { w.also = nil }()
		return w.Receive(ctx, n, each, ProductOf, w.FirstNode().PID(), into)
	})
	return perSecond, err
}

// Endpoints are webhooks of the first clientes, one each.
type Endpoints struct {
	*Accounts
	Hooks []*receiver.Receiver
	ids   []string // of the webhooks
}

// SharedEndpoint returns a single endpoint for all clientes, with its webhook.
func (w *Accounts) SharedEndpoint(hook *receiver.Receiver) *Endpoints {
	return &Endpoints{Accounts: w, Hooks: slices.Repeat([]*receiver.Receiver{hook}, w.Count)}
}

// NewEndpoints makes n of them. The caller closes what is returned, in any case.
func (w *Accounts) NewEndpoints(ctx context.Context, n int) (*Endpoints, error) {
	e := &Endpoints{Accounts: w}
	for i := range n {
		hook, err := receiver.Start(w.Env.Seed)
		if err != nil {
			return e, err
		}
		e.Hooks = append(e.Hooks, hook)
		made, err := w.Client().Deliver(ctx, ownership.Cliente(i+1), cluster.Webhook{}, hook)
		if err != nil {
			return e, err
		}
		e.ids = append(e.ids, made.ID)
	}
	return e, nil
}

// CloseReceivers stops the endpoints' HTTP servers.
func (e *Endpoints) CloseReceivers() {
	for _, hook := range e.Hooks {
		hook.Close()
	}
}

// Remove ends the webhooks.
func (e *Endpoints) Remove(ctx context.Context) error {
	for i, id := range e.ids {
		if err := e.Client().DeleteWebhook(ctx, ownership.Cliente(i+1), id); err != nil {
			return err
		}
	}
	return nil
}

// MeasureLatency has friends write to the clientes in turn, at a steady pace, and returns how long each message took to its endpoint,
// in ms.
func (e *Endpoints) MeasureLatency(ctx context.Context, perSecond int, d time.Duration) (waits []float64, err error) {
	ids := make([][]string, len(e.Hooks)) // of messages, by cliente
	var mu sync.Mutex                     // guards ids and err
	var under sync.WaitGroup
	tick := time.NewTicker(time.Second / time.Duration(perSecond))
	defer tick.Stop()
	for n := range int(d.Seconds() * float64(perSecond)) {
		<-tick.C
		i := n % len(e.Hooks)
		under.Go(func() {
			id, err1 := e.Emulator.SendMessage(ctx, e.Friends[(i+1)%len(e.Friends)], ProductOf(i), receiver.Stamp("letter"))
			mu.Lock()
			defer mu.Unlock()
			if err1 != nil {
				err = err1
			}
			ids[i] = append(ids[i], id)
		})
	}
	under.Wait()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, EventTimeout)
	defer cancel()
	for i, hook := range e.Hooks {
		if missing := hook.Await(ctx, ids[i]); len(missing) > 0 {
			return nil, fmt.Errorf("cliente %d: %d messages have no event, such as %s\n%s", i+1, len(missing), missing[0], e.Tails())
		}
		for _, id := range ids[i] {
			a, _ := hook.Message(id)
			waits = append(waits, Millis(a.At.Sub(a.Sent)))
		}
	}
	return waits, nil
}

// Record tells what was wrong with the events, and returns an error where there were none.
func (e *Endpoints) Record(into *report.Scenario) error {
	taken, wrong := 0, 0
	for _, hook := range e.Hooks {
		f := hook.Findings()
		taken += hook.Count()
		wrong += len(f.Disordered) + len(f.Doubled) + len(f.Forged)
		into.Notes = append(into.Notes, append(append(f.Disordered, f.Doubled...), f.Forged...)...)
	}
	into.AtMost(0, "events out of order, twice under two IDs, or not signed", "", float64(wrong))
	into.Tell("events", "", float64(taken))
	if taken == 0 {
		return errors.New("no endpoint has got anything")
	}
	return nil
}
