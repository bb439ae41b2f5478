package send

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/conn"
)

func TestQueueWaitLeavesTimeForAnAttempt(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newTestSender(t)
		s.lock <- struct{}{} // a send that WhatsApp never acknowledges
		const limit = 25 * time.Second
		ctx, cancel := context.WithTimeout(context.Background(), limit)
		defer cancel()
		start := time.Now()
		if err := s.Lock(ctx); !errors.Is(err, account.ErrBusy) || time.Since(start) != limit-conn.MinAttempt-conn.ResponseTime {
			t.Errorf("got %v after %v, want ErrBusy when no time is left for an attempt", err, time.Since(start))
		}
	})
}

// newTestSender returns a Sender without a store or a client.
func newTestSender(t *testing.T) *Sender {
	lease := ownership.NewLease(1, time.Now(), time.Hour, time.Second)
	hold := ownership.NewHold(t.Context(), 51, ownership.Token{Generation: 1, Revision: 1}, lease)
	return New(conn.New(new(conn.Node), hold, nil, slog.Default()), Config{})
}
