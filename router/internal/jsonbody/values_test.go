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

func TestNumberIsTextOnlyIfItHasAllItsDigits(t *testing.T) {
	for value, want := range map[string]string{
		`5491100000001`: "5491100000001", `5491100000001.0`: "5491100000001", `5.491100000001E12`: "5491100000001",
		`5.49110000001e12`: "5491100000010", `12345678901234567890123`: "12345678901234567890123", `"1.50"`: "1.50",
		`5.4911E+12`: "", `5491100000001.5`: "", `-1`: "", `true`: "", `false`: "", `null`: "", `["1"]`: "", ``: "",
	} {
		if got, ok := Text([]byte(value)); got != want || ok != (want != "") {
			t.Errorf("%s is %q, %v; want %q", value, got, ok, want)
		}
	}
}
