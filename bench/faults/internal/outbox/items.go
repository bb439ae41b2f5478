package outbox

import (
	"context"
	"fmt"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// item is what a caller knows about a message that it has added to the outbox.
type item struct {
	account  ownership.Cliente
	phone    string
	text     string // unique; also the idempotency key
	sendAt   time.Time
	id       string
	accepted time.Time // when the response arrived
	canceled bool      // a cancellation got 200
}

func (it *item) String() string {
	return fmt.Sprintf("%s (%q to %s, send_at %s)", it.id, it.text, it.phone, it.sendAt.Format("15:04:05.000"))
}

// enqueue adds an item to the outbox. It retries with the same key, because the balancer may still offer a node that has just stopped.
func enqueue(ctx context.Context, fx *harness.Fixture, it *item) error {
	ctx, cancel := withTimeout(ctx, harness.SendTimeout)
	defer cancel()
	m := cluster.OutboxMessage{To: it.phone, Text: it.text, SendAt: it.sendAt, Key: it.text}
	return testkit.AwaitEvery(ctx, harness.RetryDelay, "adding "+it.text, func(ctx context.Context) (bool, string, error) {
		stored, err := fx.Balancer.Client().Enqueue(ctx, it.account, m)
		if err != nil {
			return false, err.Error(), nil
		}
		it.id, it.accepted = stored.ID, time.Now()
		return true, "", nil
	})
}

// removePace lets all accounts send their items as fast as they can.
func removePace(ctx context.Context, fx *harness.Fixture) error {
	for _, c := range fx.Accounts {
		if err := fx.Balancer.Client().PatchSettings(ctx, c, map[string]any{"outbox_pace_ms": 0}); err != nil {
			return err
		}
	}
	return nil
}

// watchInterval is the time between two looks at the database while a scenario waits for an item to be sent. A send takes a few
// milliseconds.
const watchInterval = 2 * time.Millisecond

// after returns the time d from now, rounded so that the API stores it unchanged.
func after(d time.Duration) time.Time { return time.Now().Add(d).Round(time.Millisecond) }

func withTimeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, d, fmt.Errorf("timed out after %v", d))
}
