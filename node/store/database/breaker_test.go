package database

import (
	"context"
	"io"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
)

// TestFaultB5Breaker checks that writes fail fast after the database has been down for a while, except for one at a
// time that keeps the full limit, in case the database is back but slow.
func TestFaultB5Breaker(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var p Breaker
		want := func(what string, limit time.Duration, trials bool) bool {
			t.Helper()
			got, trial := p.Begin(AnswerTime)
			if got != limit || trial != trials {
				t.Errorf("%s: %v, trial %v; want %v, %v", what, got, trial, limit, trials)
			}
			return trial
		}
		p.End(nil, want("at first", AnswerTime, false))
		p.End(context.DeadlineExceeded, want("the first that fails", AnswerTime, false))
		time.Sleep(AnswerTime / 2)
		p.End(io.ErrUnexpectedEOF, want("it may be back", AnswerTime, false))
		time.Sleep(AnswerTime / 2)
		trial := want("away for long", AnswerTime, true)
		p.End(context.DeadlineExceeded, want("beside the trial", openTime, false))
		p.End(context.DeadlineExceeded, trial)
		trial = want("the next trial", AnswerTime, true)
		p.End(nil, trial)
		p.End(nil, want("back", AnswerTime, false))
		// A cancelled call says nothing about the database.
		p.End(context.Canceled, want("a caller who goes", AnswerTime, false))
		time.Sleep(time.Hour)
		p.End(nil, want("an hour later", AnswerTime, false))
	})
}
