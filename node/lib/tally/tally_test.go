package tally_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
	"session-manager/node/lib/tally"
)

func TestOnlyLastingFailuresAreReported(t *testing.T) {
	const never = -1
	for name, test := range map[string]struct {
		every       int // seconds between attempts
		fails       func(second int) bool
		accounts    []int64
		first, last int // the seconds with a report
	}{
		"outage":                  {1, func(s int) bool { return s >= 100 && s < 200 }, []int64{tally.NoAccount}, 160, 210},
		"two accounts":            {1, func(int) bool { return true }, []int64{51, 52}, 60, 299},
		"two in five":             {1, func(s int) bool { return s%5 < 2 }, []int64{51, 52}, 60, 299},
		"failover":                {1, func(s int) bool { return s < 40 }, []int64{51, 52}, never, never},
		"one in four":             {1, func(s int) bool { return s%4 == 0 }, []int64{tally.NoAccount}, never, never},
		"failover among strays":   {1, func(s int) bool { return s%20 == 0 || s > 200 && s < 240 }, []int64{51, 52, 53}, never, never},
		"one account":             {1, func(int) bool { return true }, []int64{51}, never, never},
		"three attempts a minute": {20, func(int) bool { return true }, []int64{tally.NoAccount}, never, never},
	} {
		bubble.Test(t, func(t *testing.T) {
			work := tally.New()
			first := never
			last := never
			for second := range 300 {
				var failure error
				if test.fails(second) {
					failure = errors.New("failed")
				}
				if second%test.every == 0 {
					work.Record(tally.Sends, test.accounts[second%len(test.accounts)], failure)
				}
				work.Record(tally.Writes, 51, nil)

				if _, err := work.Check(); err != nil {
					last = second
				}
				if first == never {
					first = last
				}
				time.Sleep(time.Second)
			}

			if first != test.first || last != test.last {
				t.Errorf("%s: reported from second %d to %d, want %d to %d", name, first, last, test.first, test.last)
			}
		})
	}
}

func TestReportNamesTheMostCommonErrorWithoutPhoneNumbers(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		work := tally.New()
		start := time.Now()
		for port := range 7 {
			time.Sleep(time.Until(start.Add(time.Duration(port) * 10 * time.Second)))
			work.Record(tally.Files, tally.NoAccount, errors.New("rare"))
			work.Record(tally.Files, tally.NoAccount, nil)
			for range 2 {
				work.Record(tally.Files, tally.NoAccount, fmt.Errorf("port %d for 5491100000001", port))
			}
		}

		const want = "21 of 28 file transfers in the last minute, mostly: port 0 for …"
		if since, err := work.Check(); fmt.Sprint(err) != want || !since.Equal(start) {
			t.Errorf("got %v since %v, want %s", err, since, want)
		}
	})
}
