package sessions

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/receiver"
)

const (
	phoneConcurrency = 16
	receiptRounds    = 5 // texts sent to the group
)

func memberNumber(n int) string { return fmt.Sprintf("54944%08d", n) }

// groupReceipts has the first account write to a group whose members each return a delivery and a read receipt. It
// measures the latency of the next incoming message, which queues behind them. The node is paused while the phones
// decrypt, so that their work isn't measured.
func groupReceipts(ctx context.Context, a *testbed.Accounts, members int, into *report.Scenario) error {
	e, err := a.NewEndpoints(ctx, 1)
	defer e.CloseReceivers()
	if err != nil {
		return err
	}
	numbers := make([]string, members)
	var phones errgroup.Group
	phones.SetLimit(phoneConcurrency)
	for i := range numbers {
		numbers[i] = memberNumber(i)
		phones.Go(func() error {
			_, err := a.Emulator.AddPhone(ctx, numbers[i], fmt.Sprintf("Member %d", i))
			return err
		})
	}
	if err := phones.Wait(); err != nil {
		return err
	}
	group, err := a.Emulator.AddGroup(ctx, "Everybody", append([]string{testbed.ProductOf(0)}, numbers...))
	if err != nil {
		return err
	}
	first, err := a.FirstClient().Send(1, group, "hola", "group")
	if err := errors.Join(err, a.AwaitQuiet(ctx)); err != nil {
		return err
	}
	var withoutReceipts, withReceipts []float64
	for range receiptRounds {
		wait, err := afterPause(ctx, e, func() error { return nil })
		if err != nil {
			return err
		}
		withoutReceipts = append(withoutReceipts, wait)
		if err := a.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Away, Number: fault.Everyone}); err != nil {
			return err
		}
		sent, err := a.FirstNode().Client().Send(ctx, 1, cluster.Message{To: group, Text: "¿quién viene?"})
		if err != nil {
			return err
		}
		wait, err = afterPause(ctx, e, func() error {
			return errors.Join(a.Emulator.ClearFaults(ctx), markRead(ctx, a, numbers, sent.MessageID))
		})
		if err != nil {
			return err
		}
		withReceipts = append(withReceipts, wait)
	}
	prefix := fmt.Sprintf("%d receipts from a group of %d: ", 2*members, members)
	into.AtMost(maxReceiptDelay, prefix+"latency added to the next message", "ms", differences(withReceipts, withoutReceipts)...)
	into.Record(prefix+"latency of the next message, from node resume to webhook", "ms", withReceipts...)
	into.Record(prefix+"baseline latency without receipts, from node resume to webhook", "ms", withoutReceipts...)
	into.Record(prefix+"latency of the first send to the group", "ms", testbed.Millis(first))
	return e.Remove(ctx)
}

// afterPause pauses the node, runs work, and sends a message to the first account. It then resumes the node, and
// returns the milliseconds until the message reaches the webhook.
func afterPause(ctx context.Context, e *testbed.Endpoints, work func() error) (float64, error) {
	if err := e.FirstNode().Pause(); err != nil {
		return 0, err
	}
	err := work()
	id, err1 := e.Emulator.SendMessage(ctx, e.Friends[0], testbed.ProductOf(0), receiver.Stamp("next"))
	start := time.Now()
	if err := errors.Join(err, err1, e.FirstNode().Resume()); err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, testbed.EventTimeout)
	defer cancel()
	if missing := e.Hooks[0].Await(ctx, []string{id}); len(missing) > 0 {
		return 0, fmt.Errorf("a message did not reach the webhook\n%s", e.Tails())
	}
	arrival, _ := e.Hooks[0].Message(id)
	return testbed.Millis(arrival.At.Sub(start)), e.AwaitQuiet(ctx)
}

// differences subtracts other from values, round by round.
func differences(values, other []float64) []float64 {
	diffs := make([]float64, len(values))
	for i := range values {
		diffs[i] = values[i] - other[i]
	}
	return diffs
}

// markRead has each phone mark a message as read, once it has arrived.
func markRead(ctx context.Context, a *testbed.Accounts, numbers []string, id string) error {
	var readers errgroup.Group
	readers.SetLimit(phoneConcurrency)
	for _, number := range numbers {
		readers.Go(func() error {
			return testkit.Await(ctx, "waiting for "+number+" to read the message", func(ctx context.Context) (bool, string, error) {
				err := a.Emulator.Read(ctx, number, phone.ReadRequest{IDs: []string{id}})
				return err == nil, fmt.Sprint(err), nil
			})
		})
	}
	return readers.Wait()
}
