package faults

import (
	"testing"
	"time"

	"session-manager/bench/testkit/workload"
)

// A wait counts where its cliente had a session, and each moment once.
func TestWaitWithoutAbsence(t *testing.T) {
	base := time.Now().Add(-time.Hour)
	at := func(second int) time.Time { return base.Add(time.Duration(second) * time.Second) }
	wait := span{at(10), at(20)}
	for name, test := range map[string]struct {
		others []span
		want   int
	}{
		"nothing beside":       {nil, 10},
		"before and after":     {[]span{{at(1), at(9)}, {at(21), at(30)}}, 10},
		"at its beginning":     {[]span{{at(5), at(13)}}, 7},
		"at its end":           {[]span{{at(18), at(30)}}, 8},
		"within":               {[]span{{at(12), at(13)}, {at(15), at(17)}}, 7},
		"overlapping, mixed":   {[]span{{at(14), at(18)}, {at(12), at(15)}}, 4},
		"one within the other": {[]span{{at(11), at(19)}, {at(12), at(13)}}, 2},
		"all of it":            {[]span{{at(1), at(30)}}, 0},
	} {
		if got := wait.without(test.others); got != time.Duration(test.want)*time.Second {
			t.Errorf("%s: %v, want %d s", name, got, test.want)
		}
	}
	events := []workload.SocketEvent{
		{At: at(0), Login: true}, {At: at(12)}, {At: at(13), Login: true}, {At: at(14), Login: true},
		{At: at(15)}, // another socket stays
		{At: at(17)},
	}
	if got := wait.without(offlineSpans(events)); got != 6*time.Second {
		t.Errorf("%v of the wait with a session, want 6 s", got)
	}
}
