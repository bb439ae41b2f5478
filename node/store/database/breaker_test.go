package database

import (
	"context"
	"io"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
)

// While the breaker is open, one write at a time keeps the full limit, in case the database is back but slow.
func TestBreakerFailsFastAfterLongOutage(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var b Breaker
		want := func(step string, limit time.Duration, wantTrial bool) bool {
			t.Helper()
			got, trial := b.Begin(StatementTimeout)
			if got != limit || trial != wantTrial {
				t.Errorf("%s: got limit %v, trial %v; want %v, %v", step, got, trial, limit, wantTrial)
			}
			return trial
		}
		b.End(nil, want("healthy", StatementTimeout, false))
		b.End(context.DeadlineExceeded, want("first failure", StatementTimeout, false))
		time.Sleep(StatementTimeout / 2)
		b.End(io.ErrUnexpectedEOF, want("short outage", StatementTimeout, false))
		time.Sleep(StatementTimeout / 2)
		trial := want("long outage", StatementTimeout, true)
		b.End(context.DeadlineExceeded, want("during the trial", openTimeout, false))
		b.End(context.DeadlineExceeded, trial)
		trial = want("the next trial", StatementTimeout, true)
		b.End(nil, trial)
		b.End(nil, want("back", StatementTimeout, false))
		// A cancelled call says nothing about the database.
		b.End(context.Canceled, want("canceled write", StatementTimeout, false))
		time.Sleep(time.Hour)
		b.End(nil, want("an hour later", StatementTimeout, false))
	})
}
