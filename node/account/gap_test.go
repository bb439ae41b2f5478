package account

import (
	"testing"
	"time"
)

func gapDay(n int) time.Time { return time.Date(2026, 1, 1+n, 0, 0, 0, 0, time.UTC) }

func TestWhichDaysTheNextGapCovers(t *testing.T) {
	day := gapDay
	earlier := func(state GapState) Gap {
		return Gap{From: day(1), To: day(3), Since: day(0), OptOutsSince: day(0), State: state}
	}
	withLogout := earlier(GapIncomplete)
	withLogout.Until = day(2)
	retried := earlier(GapIncomplete)
	retried.FirstTo = day(1)

	unlink := Unlinking{LinkedAt: day(3), ReceivedUntil: day(4), At: day(5)}
	logout := unlink
	logout.IsLogout = true
	repair := logout
	repair.LoggedOutAt = day(6)

	for name, c := range map[string]struct {
		previous       Gap
		end            Unlinking
		keptSince, now int
		want           string // one character for each day
	}{
		"messages in flight":             {Gap{}, unlink, 0, 7, "----xxx"},
		"nothing before the last link":   {Gap{}, Unlinking{LinkedAt: day(3), ReceivedUntil: day(1), At: day(5)}, 0, 7, "---xxxx"},
		"a short logout":                 {Gap{}, logout, 0, 6, "----xx"},
		"a short logout after an outage": {Gap{}, repair, 0, 7, "----xxx"},
		"a long logout":                  {Gap{}, logout, 0, 7, "-------"},
		"after a recovered gap":          {earlier(GapRecovered), unlink, 0, 7, "----xxx"},
		"an unlink during the recovery":  {earlier(GapRecovering), unlink, 0, 7, "xxxxxxx"},
		"a logout during the recovery":   {earlier(GapRecovering), logout, 0, 7, "xxxxx--"},
		"after an incomplete gap":        {earlier(GapIncomplete), unlink, 0, 7, "xxxxxxx"},
		"a long logout stays out":        {withLogout, unlink, 0, 7, "xx--xxx"},
		"two long logouts":               {withLogout, logout, 0, 7, "xx-----"},
		"events before the gap expired":  {earlier(GapIncomplete), unlink, 2, 7, "-xxxxxx"},
		"recovered messages expired":     {earlier(GapIncomplete), unlink, 4, 7, "----xxx"},
		"the first attempt expired":      {retried, unlink, 2, 7, "--xxxxx"},
		"everything expired":             {earlier(GapIncomplete), unlink, 7, 7, "-----xx"},
		"a known loss gets too old":      {earlier(GapIncomplete), unlink, 0, 9, "--xxxxxxx"},
	} {
		gap := c.previous.Next(c.end, day(c.keptSince), day(c.now), Settings{})
		for n, mark := range c.want {
			if got := gap.Covers(day(n)); got != (mark == 'x') {
				t.Errorf("%s, day %d: got %v", name, n, got)
			}
		}
	}
}

func TestGapThatExpiresIsReportedOnce(t *testing.T) {
	for state, want := range map[GapState]bool{GapRecovering: true, GapIncomplete: false} {
		open := Gap{From: gapDay(1), To: gapDay(2), Since: gapDay(1), State: state}
		if got := open.Next(Unlinking{At: gapDay(4)}, gapDay(3), gapDay(5), Settings{}).HasLoss; got != want {
			t.Errorf("after a gap that was %s, HasLoss is %v", state, got)
		}
	}
}
