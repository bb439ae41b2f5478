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

// A send waits in the queue only while it could still be sent afterwards.
func TestFaultA9QueueEndsInTime(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newTestSender(t)
		s.turn <- struct{}{} // a send that WhatsApp doesn't answer
		const limit = 25 * time.Second
		ctx, cancel := context.WithTimeout(context.Background(), limit)
		defer cancel()
		begun := time.Now()
		if err := s.AcquireTurn(ctx); !errors.Is(err, account.ErrBusy) || time.Since(begun) != limit-conn.MinAttempt-conn.ResponseTime {
			t.Errorf("%v after %v", err, time.Since(begun))
		}
	})
}

// newTestSender returns a Sender without a store or a client.
func newTestSender(t *testing.T) *Sender {
	lease := ownership.NewLease(1, time.Now(), time.Hour, time.Second)
	hold := ownership.NewHold(t.Context(), 51, ownership.Token{Generation: 1, Revision: 1}, lease)
	return New(conn.New(new(conn.Node), hold, nil, slog.Default()), Config{})
}
