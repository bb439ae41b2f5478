package testbed

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/measure/baseline"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/receiver"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

// A turn is the unit of a conversation: a phone writes a text, the account replies, and the phone confirms the delivery of the reply and
// then reads it. The product's caller gets the text and both receipts at a webhook, and replies with POST /send. The rival replies from
// its event handler.

// readDelay is the time from a reply until the phone reads it. The product would merge receipts that arrive at the same moment.
const readDelay = 300 * time.Millisecond

// replier waits until the i-th account has received a message, has it reply in the chat, and returns the reply's ID.
type replier func(ctx context.Context, i int, chat Chat, questionID string) (string, error)

// Converse has the product's accounts take turns at a steady rate, and adds a round to into.
func (a *Accounts) Converse(ctx context.Context, perSecond int, d time.Duration, into *Samples) error {
	client := a.Client()
	load := workload.New(workload.Config{Client: func() *cluster.Client { return client }})
	return a.WithWebhook(ctx, receiver.Behavior{}, func(hook *receiver.Receiver) error {
		// An account's first delivery to a new webhook costs more.
		if err := a.ConverseThrough(ctx, hook, load, a.Count, time.Second, new(Samples)); err != nil {
			return err
		}
		return a.ConverseThrough(ctx, hook, load, perSecond, d, into)
	})
}

// ConverseThrough is like Converse, with a webhook that exists already and a load that records the replies.
func (a *Accounts) ConverseThrough(
	ctx context.Context, hook *receiver.Receiver, load *workload.Load, perSecond int, d time.Duration, into *Samples,
) error {
	return a.converse(ctx, a.ProductSide(), perSecond, d, into, func(ctx context.Context, i int, chat Chat, id string) (string, error) {
		if len(hook.Await(ctx, []string{id})) > 0 {
			return "", errors.New("it didn't reach the webhook")
		}

		reply := load.Send(ctx, workload.Message{
			Account: ownership.Cliente(i + 1), Phone: chat.Phone, To: chat.Group, Text: withWords("reply to "+id, i, 0),
		})
		return reply.ID, reply.Err
	})
}

// ConverseRival is like Converse, for the rival's accounts.
func (a *Accounts) ConverseRival(ctx context.Context, perSecond int, d time.Duration, into *Samples) error {
	return a.converse(ctx, a.RivalSide(), perSecond, d, into, func(_ context.Context, _ int, _ Chat, id string) (string, error) {
		return baseline.ReplyID(id), nil
	})
}

// converse starts turns at a steady rate, without waiting for earlier ones. The CPU includes the work that follows the last receipt.
func (a *Accounts) converse(ctx context.Context, side Side, perSecond int, d time.Duration, into *Samples, reply replier) error {
	total := int(d.Seconds() * float64(perSecond))
	chats, err := a.plan(ctx, side, a.Count, total/a.Count+1, a.writerTo)
	if err != nil {
		return err
	}

	start := time.Now()
	cpu, store, err := CPUDuring([]int{side.PID()}, a.PostgresPIDs(), func() error {
		turns, turnCtx := errgroup.WithContext(ctx)
		for n := range total {
			if testkit.Sleep(turnCtx, time.Until(start.Add(time.Duration(n)*workload.Every(perSecond)))) != nil {
				break
			}
			i := n % a.Count
			turns.Go(func() error { return a.takeTurn(turnCtx, side, i, n, chats[i][n/a.Count], reply) })
		}
		return errors.Join(turns.Wait(), a.AwaitQuiet(ctx))
	})
	if err != nil {
		return err
	}

	into.Add(make([]float64, total), time.Since(start).Seconds(), cpu, store)
	return nil
}

// takeTurn runs the n-th turn of a round, which is the i-th account's.
func (a *Accounts) takeTurn(ctx context.Context, side Side, i, n int, chat Chat, reply replier) error {
	ctx, cancel := context.WithTimeout(ctx, EventTimeout)
	defer cancel()

	question, err := a.writeIn(ctx, chat, side.Number(i), withWords(baseline.Question, i, n))
	if err != nil {
		return err
	}
	id, err := reply(ctx, i, chat, question)
	if err != nil {
		return fmt.Errorf("replying to message %s for %s: %w", question, side.Number(i), err)
	}

	for {
		if err := testkit.Sleep(ctx, readDelay); err != nil {
			return fmt.Errorf("reply %s didn't reach phone %s: %w", id, chat.Phone, err)
		}
		if err := a.Emulator.Read(ctx, chat.Phone, phone.ReadRequest{IDs: []string{id}}); !errors.Is(err, server.ErrNotFound) {
			return err
		}
	}
}
