package conn

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"go.mau.fi/whatsmeow"

	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
)

// The session's tests override the query timeout, so this test covers its default.
func TestUnansweredQueryEndsAfterQueryTimeout(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		lease := ownership.NewLease(1, time.Now(), time.Hour, time.Second)
		hold := ownership.NewHold(t.Context(), 51, ownership.Token{Generation: 1, Revision: 1}, lease)
		c := New(&Node{}, hold, nil, slog.New(slog.DiscardHandler))
		c.current.Client = &whatsmeow.Client{}
		start := time.Now()
		err := c.RunQuery(t.Context(), func(ctx context.Context, _ *whatsmeow.Client) error {
			<-ctx.Done()
			return ctx.Err()
		})
		if took := time.Since(start); !errors.Is(err, context.DeadlineExceeded) || took != QueryTimeout {
			t.Errorf("got %v after %v, want a timeout after %v", err, took, QueryTimeout)
		}
	})
}
