package jsonbody

import (
	"testing"
	"time"
)

func TestFutureTimes(t *testing.T) {
	now := time.Date(2027, 1, 15, 8, 0, 0, 0, time.UTC) // 1800000000
	for value, want := range map[string]bool{
		`"2027-01-15T08:01:00Z"`: true, `"2027-01-15T05:01:00.250-03:00"`: true, `"2027-01-15 08:01:00+00"`: true, `"2027-01-15T08:01Z"`: true,
		`"2027-01-16 09:00:00"`: true, `"2027-01-17"`: true, `1800000060`: true, `"1800000060"`: true, `1800000060000`: true,
		`"2027-01-15T08:00:02Z"`: false, `"2027-01-15T10:00:00+03:00"`: false, `"2027-01-15 17:00:00"`: false, `"2027-01-15"`: false,
		`1799999000`: false, `1799999000000`: false, `0`: false, `null`: false, `""`: false, `"whenever you like"`: false, `{}`: false, ``: false,
	} {
		if got := IsFutureTime([]byte(value), now); got != want {
			t.Errorf("%s: %v", value, got)
		}
	}
}
