package testbed

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/measure/baseline"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/quantile"
	"session-manager/node/ownership"
)

// Accounts is a set of connected accounts on both sides, and the phones that they chat with.
type Accounts struct {
	*Testbed
	Count        int
	Friends      []string
	Strangers    []string // the phones that the standard workload has added since
	Batch        int      // counter that keeps idempotency keys unique
	PhonesOnline bool     // let phones decrypt while texts are timed

	chats map[string]*chatList // by the account's number; nil outside the standard workload
	// afterAcks, if not nil, is an additional condition to wait for after the acknowledgements. It gets the time at
	// which the messages were released.
	afterAcks func(since time.Time) error
	// afterRelease, if set, is called when the emulator has released the messages that it held back.
	afterRelease func()
}

const friends = 20 // the phones that the accounts chat with

// NewAccounts seeds and connects count accounts on each side, each of which sends to a single phone. It warms them up with two texts, so
// that the extra cost of a first text isn't measured.
func (tb *Testbed) NewAccounts(ctx context.Context, count int) (*Accounts, error) {
	a, err := tb.connectAccounts(ctx, count, tb.Rival != nil)
	if err != nil {
		return nil, err
	}

	for _, side := range tb.Sides() {
		if err := a.sendTexts(ctx, side, count, 2, new(Samples)); err != nil {
			return nil, err
		}
	}
	return a, nil
}

// connectAccounts adds the friends, and seeds and connects count accounts of the product, and with withRival as many of the rival.
func (tb *Testbed) connectAccounts(ctx context.Context, count int, withRival bool) (*Accounts, error) {
	numbers, err := tb.AddFriends(ctx)
	if err != nil {
		return nil, err
	}
	if err := tb.SeedAccounts(ctx, 1, count); err != nil {
		return nil, err
	}
	if withRival {
		if err := tb.SeedRival(ctx, 1, count); err != nil {
			return nil, err
		}
		if err := tb.Rival.Connect(ctx); err != nil {
			return nil, err
		}
	}
	return &Accounts{Testbed: tb, Count: count, Friends: numbers}, tb.AwaitReady(ctx, count)
}

// SendTexts has the product's first accounts send texts concurrently, and adds a round to into.
func (a *Accounts) SendTexts(ctx context.Context, accounts, each int, into *Samples) error {
	return a.sendTexts(ctx, a.ProductSide(), accounts, each, into)
}

// SendRivalTexts is like SendTexts, for the rival's accounts.
func (a *Accounts) SendRivalTexts(ctx context.Context, accounts, each int, into *Samples) error {
	return a.sendTexts(ctx, a.RivalSide(), accounts, each, into)
}

func (a *Accounts) sendTexts(ctx context.Context, side Side, accounts, each int, into *Samples) error {
	chats, err := a.plan(ctx, side, accounts, each, a.recipientOf)
	if err != nil {
		return err
	}
	return side.send(ctx, a, chats, into)
}

// recipientOf returns a friend that the i-th account has sent to.
func (a *Accounts) recipientOf(i int) string { return a.Friends[i%len(a.Friends)] }

func sendProduct(ctx context.Context, a *Accounts, chats [][]Chat, into *Samples) error {
	a.Batch++
	return a.SendConcurrently(ctx, len(chats), len(chats[0]), into, func(ctx context.Context, i, n int) (time.Duration, error) {
		return a.sendTo(ctx, a.FirstClient(), chats[i][n].To(), i, n)
	})
}

// SendConcurrently has accounts send concurrently, each its messages in sequence, and adds a round to into. send sends
// the n-th message of the i-th account and returns its latency.
func (a *Accounts) SendConcurrently(
	ctx context.Context, accounts, each int, into *Samples, send func(ctx context.Context, i, n int) (time.Duration, error),
) error {
	waits := make([]float64, accounts*each)
	var took, clientCPU time.Duration
	cpu, store, err := a.MeasureCPU(ctx, a.FirstNode().PID(), func() error {
		start, before := time.Now(), ownCPU()
		defer func() { took, clientCPU = time.Since(start), ownCPU()-before }()
		g, ctx := errgroup.WithContext(ctx)
		for i := range accounts {
			g.Go(func() error {
				for n := range each {
					wait, err := send(ctx, i, n)
					if err != nil {
						return err
					}
					waits[i*each+n] = Millis(wait)
				}
				return nil
			})
		}
		return g.Wait()
	})
	if err != nil {
		return err
	}
	into.Add(waits, took.Seconds(), cpu, store)
	into.ClientCPU = append(into.ClientCPU, Millis(clientCPU)/float64(len(waits)))
	return nil
}

// MeasureCPU runs work and returns the CPU that a process and Postgres used meanwhile. Unless PhonesOnline is set, it
// takes the phones offline during work, and waits for them to catch up afterwards.
func (a *Accounts) MeasureCPU(ctx context.Context, pid int, work func() error) (ownMS, storeMS float64, err error) {
	if a.PhonesOnline {
		return CPUDuring([]int{pid}, a.PostgresPIDs(), work)
	}
	if err := a.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Away, Number: "*"}); err != nil {
		return 0, 0, err
	}
	ownMS, storeMS, err = CPUDuring([]int{pid}, a.PostgresPIDs(), work)
	return ownMS, storeMS, errors.Join(err, a.Emulator.ClearFaults(ctx), a.AwaitQuiet(ctx))
}

// SendText has the i-th account send the n-th text of the current batch to a friend, through a node.
func (a *Accounts) SendText(ctx context.Context, client *Client, i, n int) (time.Duration, error) {
	return a.sendTo(ctx, client, a.recipientOf(i), i, n)
}

func (a *Accounts) sendTo(ctx context.Context, client *Client, to string, i, n int) (time.Duration, error) {
	if err := ctx.Err(); err != nil {
		return 0, err
	}
	key := fmt.Sprintf("%d-%d-%d", a.Batch, i, n)
	return client.Send(ownership.Cliente(i+1), to, withWords("text "+key, i, n), key)
}

func sendRival(ctx context.Context, a *Accounts, chats [][]Chat, into *Samples) error {
	a.Batch++
	t := baseline.Texts{Texts: make([][]baseline.Text, len(chats))}
	for i := range chats {
		t.From = append(t.From, RivalNumber(i+1))
		for n, chat := range chats[i] {
			t.Texts[i] = append(t.Texts[i], baseline.Text{To: chat.To(), Text: withWords(fmt.Sprintf("text %d-%d-%d", a.Batch, i, n), i, n)})
		}
	}

	var sent baseline.Sent
	cpu, store, err := a.MeasureCPU(ctx, a.Testbed.Rival.PID(), func() (err error) {
		sent, err = a.Testbed.Rival.Send(ctx, t)
		return err
	})
	if err != nil {
		return err
	}
	into.Add(sent.Waits, sent.Seconds, cpu, store)
	return nil
}

// Latencies holds the latencies of paced texts in ms, with one value per round.
type Latencies struct {
	Median, P99 []float64
	LaterP99    []float64 // p99 without the first second
}

// SendPaced sends rate texts per second for the given duration. sender returns the index of the account that sends the
// n-th.
func (a *Accounts) SendPaced(ctx context.Context, rate int, duration time.Duration, sender func(n int) int, into *Latencies) error {
	a.Batch++
	interval, start := time.Second/time.Duration(rate), time.Now()
	waits := make([]float64, max(rate+1, int(duration/interval)))
	for n := range waits {
		due := start.Add(time.Duration(n) * interval)
		if err := testkit.Sleep(ctx, time.Until(due)); err != nil {
			return err
		}
		if _, err := a.SendText(ctx, a.FirstClient(), sender(n), n); err != nil {
			return err
		}
		waits[n] = Millis(time.Since(due))
	}
	into.Median, into.P99 = append(into.Median, quantile.Of(waits, 0.5)), append(into.P99, quantile.Of(waits, 0.99))
	into.LaterP99 = append(into.LaterP99, quantile.Of(waits[rate:], 0.99))
	return nil
}
