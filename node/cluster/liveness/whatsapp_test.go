package liveness

import (
	"slices"
	"testing"
	"time"
)

func TestProbesOfWhatsAppBecomeRare(t *testing.T) {
	settling := []int{0, 5, 10, 15, 20, 25, 30, 35, 40, 100, 160}
	for name, test := range map[string]struct {
		lacking          []string
		fails, isSuspect bool
		want             []int // seconds
	}{
		"healthy cluster":       {want: []int{0}},
		"a tenant's webhook":    {isSuspect: true, want: []int{0, 5, 15, 35, 75, 135, 195}},
		"this node gets 403":    {lacking: []string{"self"}, fails: true, isSuspect: true, want: settling},
		"another node gets 403": {lacking: []string{"other"}, want: settling},
	} {
		var schedule probeSchedule
		var got []int
		for second := 0; second < 200; second += 5 {
			if now := time.Unix(int64(second), 0); schedule.isDue(now, test.lacking, test.fails, test.isSuspect) {
				schedule.record(now, test.fails)
				got = append(got, second)
			}
		}

		if !slices.Equal(got, test.want) {
			t.Errorf("%s: probes at %v, want %v", name, got, test.want)
		}
		if !schedule.isDue(time.Unix(200, 0), test.lacking, !test.fails, false) {
			t.Errorf("%s: a session's different result starts no probe", name)
		}
	}
}
