package send

import (
	"errors"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
)

// contend simulates senders that always have another message and retry after the returned delay, a direct one a little late. It returns
// who sent, as "d" for direct and "o" for the outbox.
func contend(t *testing.T, interval, maxWait time.Duration, directSenders int) string {
	t.Helper()
	type contender struct {
		returnsAt time.Time
		turn      *turn
	}
	contenders := make([]contender, 1+directSenders) // the first is the outbox

	var p pacer
	var order string
	var lastSend time.Time
	for now := time.Unix(1e9, 0); len(order) < 60; now = now.Add(interval / 20) {
		for i := range contenders {
			c := &contenders[i]
			if c.turn == nil && !now.Before(c.returnsAt) {
				var err error
				c.turn, err = p.take(turnRequest{now: now, interval: interval, fromOutbox: i == 0, maxWait: maxWait, timeLeft: 22 * time.Second})
				if paced, ok := errors.AsType[*account.PacedError](err); ok {
					c.returnsAt = now.Add(paced.Remaining + time.Duration(min(i, 1))*2*time.Second)
				}
			}
			if c.turn == nil {
				continue
			}

			if at, isFirst := p.due(c.turn); isFirst && !now.Before(at) {
				if gap := now.Sub(lastSend); gap < interval {
					t.Fatalf("after %s, a message followed within %v", order, gap)
				}
				p.end(c.turn, now)
				c.turn = nil
				lastSend = now
				order += string("od"[min(i, 1)])
			}
		}
	}
	return order
}

func TestDirectSendsAndTheOutboxShareThePace(t *testing.T) {
	t.Parallel()
	for name, order := range map[string]string{
		"a caller who retries":  contend(t, 30*time.Second, 0, 1),
		"callers who retry":     contend(t, 30*time.Second, 0, 3),
		"a caller who waits":    contend(t, 2*time.Second, time.Minute, 1),
		"many callers who wait": contend(t, 2*time.Second, time.Minute, 4),
	} {
		if strings.Contains(order, "oo") || strings.Contains(order, strings.Repeat("d", 16)) {
			t.Errorf("%s: one side starves in %s", name, order)
		}
	}
}
