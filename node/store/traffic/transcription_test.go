package traffic_test

import (
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

// wantCharges charges account 5 concurrently with 8 notes of 20 seconds, under a limit of a minute, and checks how many fit.
func (f *fixture) wantCharges(at time.Time, want int32) {
	f.t.Helper()
	var charged atomic.Int32
	var charges sync.WaitGroup
	for range 8 {
		charges.Go(func() {
			if err := f.Traffic.ChargeTranscription(f.t.Context(), 5, at, 20, 60); err == nil {
				charged.Add(1)
			} else if !errors.Is(err, account.ErrTranscriptionLimit) {
				f.t.Error(err)
			}
		})
	}
	charges.Wait()

	if got := charged.Load(); got != want {
		f.t.Errorf("%d notes were charged, want %d", got, want)
	}
}

func TestTranscriptionIsLimitedByDay(t *testing.T) {
	onBoth(t, func(f *fixture) {
		yesterday := f.today.Add(-time.Second)
		f.wantCharges(yesterday, 0) // the account doesn't exist

		storetest.Acquire(f.t, f.Store, 5, 10)
		f.wantCharges(yesterday, 3)
		f.wantCharges(f.today, 3)

		storetest.Must(f.t, f.Traffic.RefundTranscription(f.t.Context(), 5, yesterday, 20))
		f.wantCharges(f.today, 0)
		f.wantCharges(yesterday, 1)

		storetest.Exec(f.t, f.Store, "UPDATE usage_days SET deleted_at = 1")
		f.wantCharges(f.today, 0)
	})
}
