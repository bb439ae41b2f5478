package tick

import (
	"testing"
	"time"

	"session-manager/node/lib/bubble"
)

func TestWithin(t *testing.T) {
	const ms = time.Millisecond
	for _, test := range []struct {
		schedule    Schedule
		at, d, want time.Duration // at is the offset from a whole second
	}{
		{Schedule{}, 3 * ms, time.Second, time.Second},
		{Second(), 0, time.Second, time.Second},
		{Second(), 3 * ms, time.Second, 997 * ms},
		{Second(), 999 * ms, time.Second, ms},
		{Second(), 30 * ms, 5 * time.Second, 4970 * ms},
		{Second(), 30 * ms, 2500 * ms, 1970 * ms},
		{Second(), 3 * ms, 500 * ms, 497 * ms},
		{Second(), 503 * ms, 500 * ms, 497 * ms},
		{Second(), 3 * ms, 0, 0},
		{Schedule{Every: time.Second, Phase: 200 * ms}, 100 * ms, 3 * time.Second, 2100 * ms},
		{Schedule{Every: 250 * ms, Phase: 900 * ms}, 0, time.Second, 900 * ms},
	} {
		bubble.Test(t, func(t *testing.T) {
			time.Sleep(test.at)
			if got := test.schedule.Within(test.d); got != test.want {
				t.Errorf("%+v at %v: Within(%v) = %v, want %v", test.schedule, test.at, test.d, got, test.want)
			}
		})
	}
}
