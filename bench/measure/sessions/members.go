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
	phonesAtOnce = 16
	answers      = 5 // texts that the group answers
)

func memberNumber(n int) string { return fmt.Sprintf("54944%08d", n) }

// groupReceipts has the first cliente write to a group whose members get and read that, so that it has two receipts of each, and measures
// how long the next message takes that is behind all of them. The node stands still while the phones decrypt, or it would be their work
// that is measured.
func groupReceipts(ctx context.Context, w *testbed.Accounts, members int, into *report.Scenario) error {
	e, err := w.NewEndpoints(ctx, 1)
	defer e.CloseReceivers()
	if err != nil {
		return err
	}
	numbers := make([]string, members)
	var phones errgroup.Group
	phones.SetLimit(phonesAtOnce)
	for i := range numbers {
		numbers[i] = memberNumber(i)
		phones.Go(func() error {
			_, err := w.Emulator.AddPhone(ctx, numbers[i], fmt.Sprintf("Member %d", i))
			return err
		})
	}
	if err := phones.Wait(); err != nil {
		return err
	}
	group, err := w.Emulator.AddGroup(ctx, "Everybody", append([]string{testbed.ProductOf(0)}, numbers...))
	if err != nil {
		return err
	}
	first, err := w.Caller().Send(1, group, "hola", "group")
	if err := errors.Join(err, w.AwaitQuiet(ctx)); err != nil {
		return err
	}
	var alone, behind []float64
	for range answers {
		wait, err := afterPause(ctx, e, func() error { return nil })
		if err != nil {
			return err
		}
		alone = append(alone, wait)
		if err := w.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Away, Number: fault.Everyone}); err != nil {
			return err
		}
		sent, err := w.FirstNode().Client().Send(ctx, 1, cluster.Message{To: group, Text: "¿quién viene?"})
		if err != nil {
			return err
		}
		wait, err = afterPause(ctx, e, func() error {
			return errors.Join(w.Emulator.ClearFaults(ctx), markRead(ctx, w, numbers, sent.MessageID))
		})
		if err != nil {
			return err
		}
		behind = append(behind, wait)
	}
	prefix := fmt.Sprintf("a group of %d answers with %d receipts: ", members, 2*members)
	into.AtMost(barReceipts, prefix+"the next message waits", "ms", less(behind, alone)...)
	into.Tell(prefix+"from the node's return to the webhook", "ms", behind...)
	into.Tell(prefix+"the same without receipts", "ms", alone...)
	into.Tell(prefix+"first text to it", "ms", testbed.Millis(first))
	return e.Remove(ctx)
}

// afterPause has the node stand still while others work and then somebody writes to the first cliente. It returns how long that message
// takes from then on to its webhook, in ms.
func afterPause(ctx context.Context, e *testbed.Endpoints, work func() error) (float64, error) {
	if err := e.FirstNode().Pause(); err != nil {
		return 0, err
	}
	err := work()
	id, err1 := e.Emulator.SendMessage(ctx, e.Friends[0], testbed.ProductOf(0), receiver.Stamp("next"))
	begun := time.Now()
	if err := errors.Join(err, err1, e.FirstNode().Resume()); err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, testbed.EventTimeout)
	defer cancel()
	if missing := e.Hooks[0].Await(ctx, []string{id}); len(missing) > 0 {
		return 0, fmt.Errorf("a message has no event\n%s", e.Tails())
	}
	a, _ := e.Hooks[0].Message(id)
	return testbed.Millis(a.At.Sub(begun)), e.AwaitQuiet(ctx)
}

// less returns the differences of what was measured in the same round.
func less(values, other []float64) []float64 {
	differences := make([]float64, len(values))
	for i := range values {
		differences[i] = values[i] - other[i]
	}
	return differences
}

// markRead has all phones show a message to their owners, once they have it.
func markRead(ctx context.Context, w *testbed.Accounts, numbers []string, id string) error {
	var readers errgroup.Group
	readers.SetLimit(phonesAtOnce)
	for _, number := range numbers {
		readers.Go(func() error {
			return testkit.Await(ctx, number+" to read", func(ctx context.Context) (bool, string, error) {
				err := w.Emulator.Read(ctx, number, phone.Reading{IDs: []string{id}})
				return err == nil, fmt.Sprint(err), nil
			})
		})
	}
	return readers.Wait()
}
