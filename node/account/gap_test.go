package account

import (
	"testing"
	"time"
)

func TestWhichHoursTheNextGapCovers(t *testing.T) {
	hour := func(n int) time.Time { return time.Date(2026, 1, 1, n, 0, 0, 0, time.UTC) }
	unfinished := Gap{}.Next(Unlinking{At: hour(1)}, time.Time{}, hour(2), Settings{})

	for name, c := range map[string]struct {
		previous Gap
		received int
		isLogout bool
		want     string // one character for each hour
	}{
		"messages in flight":            {Gap{}, 3, false, "---xxx"},
		"nothing before the last link":  {Gap{}, 0, false, "--xxxx"},
		"a logout":                      {Gap{}, 3, true, "------"},
		"an unlink during the recovery": {unfinished, 3, false, "-xxxxx"},
		"a logout during the recovery":  {unfinished, 3, true, "-xxx--"},
	} {
		gap := c.previous.Next(Unlinking{LinkedAt: hour(2), At: hour(4), IsLogout: c.isLogout}, hour(c.received), hour(6), Settings{})
		for n, mark := range c.want {
			if got := gap.Covers(hour(n)); got != (mark == 'x') {
				t.Errorf("%s, hour %d: got %v", name, n, got)
			}
		}
	}
}
